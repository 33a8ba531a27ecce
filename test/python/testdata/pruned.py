"""usage: pruned.py [PENDING]. The first run pays and prints PENDING. The second expects that block to be pruned."""

import json
import sys

import pytest

from posnet import Client, RejectedError, UnknownOutcomeError

client = Client()
if len(sys.argv) == 1:
    client.transfer("dev0", "dev1", 1, on_pending=lambda pending: print(json.dumps(pending)))
    for _ in range(3):
        client.transfer("dev2", "dev3", 1)
    sys.exit()

with pytest.raises(UnknownOutcomeError) as unknown:
    client.resolve(json.loads(sys.argv[1]), "dev0")
assert unknown.value.reason == "Pruned"

assert client.history("dev1", start=2) == client.events(start=2) == []
for call in [
    lambda: client.history("dev1"),
    lambda: client.record(unknown.value.id),
    lambda: client.block(1),
    client.events,
    lambda: next(client.follow_records("dev1", timeout=60)),
    lambda: next(client.follow_events(timeout=60)),
]:
    with pytest.raises(RejectedError) as caught:
        call()
    assert caught.value.reason == "Pruned"
