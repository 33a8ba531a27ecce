from checks import test_check  # noqa: F401


def test_network_is_that_of_posnet_up(reverting_network):
    assert reverting_network.is_attached
