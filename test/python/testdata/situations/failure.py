import pytest
from checks import test_check  # noqa: F401


def test_failure(reverting_network):
    reverting_network.client.transfer("dev1", "label:till", 1)
    reverting_network.set("builder: {when: manual}")
    reverting_network.stop("alice")
    pytest.fail("on purpose")
