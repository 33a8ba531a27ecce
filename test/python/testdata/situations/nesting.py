import pytest
from checks import test_check  # noqa: F401


@pytest.fixture(scope="class")
def group(prepared_network):
    prepared_network.client.mint("label:group", 70)


@pytest.mark.usefixtures("group")
class TestGroup:
    @pytest.mark.parametrize("amount", [1, 2])
    def test_member(self, reverting_network, amount):
        client = reverting_network.client
        client.mint("label:group", amount)
        assert (client.balance("label:till"), client.balance("label:group")) == (500, 70 + amount)
