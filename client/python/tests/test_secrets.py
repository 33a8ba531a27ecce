from __future__ import annotations

import pytest

from posnet import Key, PosnetError
from posnet.testing import Network


def test_nothing_shows_a_private_key(solo: Network) -> None:
    key = Key.generate()
    assert key.secret not in f"{key} {[key, solo, solo.client]}"

    for call in [
        lambda: Key(key.secret + "0"),
        lambda: solo.wait_event(account=key, timeout=0.1),
        lambda: solo.client.transfer(key.secret, "dev1", 1),
        lambda: solo.client.transfer("dev0", vars(key), 1),
        lambda: solo.client.transfer("dev0", "dev1", key),
        lambda: solo.client.call("record", id=key),
    ]:
        with pytest.raises((PosnetError, TypeError, ValueError)) as raised:
            call()
        assert key.secret not in str(raised.getrepr(style="native"))
