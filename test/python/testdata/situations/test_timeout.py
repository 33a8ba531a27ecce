import threading
import time
from contextlib import suppress

import pytest
from checks import test_check  # noqa: F401

from posnet import PosnetError


@pytest.mark.timeout(1, func_only=True)
def test_timeout(reverting_network, pay_forever):
    def pay_despite_errors():
        while True:
            with suppress(PosnetError, ValueError):  # the network closes after the last test
                reverting_network.client.transfer("dev2", "label:till", 1)
            time.sleep(0.02)

    threading.Thread(target=pay_despite_errors, daemon=True).start()
    pay_forever()
