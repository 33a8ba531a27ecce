import os

import pytest
from checks import test_check  # noqa: F401


@pytest.fixture(scope="class")
def height(prepared_network):
    prepared_network.set("builder: {when: manual}")
    if os.environ["SAMPLE"] == "staking":
        prepared_network.client.delegate("dev0", "alice", 1000, wait=False)

    return prepared_network.mine()


class TestReaders:
    @pytest.mark.parametrize("run", range(10))
    def test_reader(self, reverting_network, height, run):
        assert reverting_network.client.height() == height
