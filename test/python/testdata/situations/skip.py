import pytest
from checks import test_check  # noqa: F401


def test_skip(reverting_network):
    reverting_network.client.transfer("dev1", "label:till", 1)
    pytest.skip()
