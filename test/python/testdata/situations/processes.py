import pytest


@pytest.mark.parametrize("run", range(3))
def test_check(reverting_network, run):
    assert reverting_network.client.balance("label:till") == 500
