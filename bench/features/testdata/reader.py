"""Serves the requests of ../readers_test.go with the Python client."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Sized
from itertools import islice

import posnet

client = posnet.Client(sys.argv[1])

OPERATIONS: dict[str, Callable[[int], Sized]] = {
    "status": lambda _: [client.status()],
    "balance": lambda _: [client.balance("dev0")],
    "history": lambda count: client.history("dev0", limit=count),
    "blocks": lambda count: list(islice(client.follow_blocks(), count)),
    "events": lambda _: client.events("deposit"),
    "follow": lambda count: list(islice(client.follow_records("dev0"), count)),
}

for line in sys.stdin:
    request = json.loads(line)
    print(len(OPERATIONS[request["op"]](request["count"])), flush=True)
