import pytest

from posnet import PosnetError, ResetError
from posnet.testing import Network


@pytest.fixture(scope="module")
def prepared_network():
    with Network() as network:
        network.client.transfer("dev0", "dev1", 5)
        yield network


@pytest.mark.parametrize("stopped", ["alice", "bob", "carol"])
def test_each_test_begins_with_the_prepared_state(reverting_network, stopped):
    client = reverting_network.client
    assert (client.height(), client.balance("dev1"), client.status()["peers"]) == (1, 1_000_005, 3)

    reverting_network.stop(stopped)
    client.transfer("dev0", "dev1", 7)
    assert reverting_network.mine(3) == 5


def test_inner_checkpoint(reverting_network):
    reverting_network.fault("delay 1ms")
    with pytest.warns(UserWarning, match="lacks the current faults"):
        inner = reverting_network.checkpoint()

    blocks = reverting_network.client.follow_blocks()
    next(blocks)
    reverting_network.revert(inner)
    with pytest.raises(ResetError, match="reverted"):
        next(blocks)

    with pytest.raises(TypeError, match=r"Network\.checkpoint"):
        reverting_network.revert(1)


def test_attached_network_refuses(reverting_network, start_network, monkeypatch):
    saved = reverting_network.checkpoint()
    monkeypatch.setenv("POSNET_URLS", ",".join(reverting_network.urls))
    attached = start_network(attach=True)

    for call in [attached.checkpoint, lambda: attached.revert(saved)]:
        with pytest.raises(PosnetError, match="not the test's own"):
            call()
