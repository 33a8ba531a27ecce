"""These tests need the installed package, and posnet in the PATH. "go test -run . ./test/python" provides both."""

import os
import random

import pytest

from posnet import Client, Key
from posnet.testing import Network
from proxy import Proxy

pytest_plugins = ["pytester"]

SOLO = """
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: solo}
spec:
  validators: [{name: alice, stake: 1}]
  builder: {when: "RULE"}
  consensus: {minBlockInterval: 0s}
  ledger: {devAccounts: {count: 2, balance: 1000}}
"""


@pytest.fixture(scope="session")
def shared():
    with Network(spec={"staking": {}}) as network:
        yield network


@pytest.fixture
def client(shared):
    return shared.client


@pytest.fixture
def payer(client):
    key = Key.generate()
    client.transfer("dev0", key, 1000)
    return key


@pytest.fixture
def shop():
    return Key.generate()


@pytest.fixture
def proxy(shared, payer):
    Client(shared.urls[0]).wait_height(shared.client.height())  # the node knows the tokens of the payer
    with Proxy(shared.urls[0]) as proxy:
        yield proxy


@pytest.fixture
def solo(start_network, request):
    """A network of one validator, whose pool is lost when it stops. The parameter is its builder rule."""
    return start_network(manifest=SOLO.replace("RULE", getattr(request, "param", "false")))


@pytest.fixture
def rng():
    seed = int(os.environ.get("POSNET_TEST_SEED") or 1)
    print(f"replay with POSNET_TEST_SEED={seed}")
    return random.Random(seed)
