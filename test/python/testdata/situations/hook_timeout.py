import signal

import pytest
from checks import test_check  # noqa: F401


@pytest.fixture
def endless(pay_forever):
    signal.setitimer(signal.ITIMER_REAL, 1)  # shortens the timeout, which also covers the start of the network
    pay_forever()


@pytest.mark.timeout(120)
def test_timeout(endless, reverting_network):
    pass
