"""Each suite imports test_check, which proves the isolation."""

import time

import pytest


@pytest.mark.parametrize("route", ["orders", "orders/pay", "orders/refund"])
def test_check(reverting_network, route):
    client = reverting_network.client
    assert (client.balance("label:till"), client.balance("label:group")) == (500, 0)

    client.transfer("dev0", "label:till", 50)
    time.sleep(0.2)  # for a payment of an earlier test to arrive
    assert client.balance("label:till") == 550
