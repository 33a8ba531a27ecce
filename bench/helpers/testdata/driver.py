"""Times the operations of ../helpers_test.go with the Python helper."""

import json
import sys
import time
from contextlib import ExitStack

from posnet.testing import Network

saved = []

OPERATIONS = {
    "transfer": lambda network: network.client.transfer("dev0", "dev1", 1),
    "mine1": lambda network: network.mine(1),
    "mine200": lambda network: network.mine(200),
    "checkpoint": lambda network: saved.append(network.checkpoint()),
    "revert": lambda network: (network.revert(saved[-1]), network.client.height()),
}

with ExitStack() as stack:
    for operation in map(str.strip, sys.stdin):
        began = time.perf_counter()
        if operation == "start":
            network = stack.enter_context(Network(program=sys.argv[1], sample=sys.argv[2] or None))
        else:
            OPERATIONS[operation](network)

        millis = 1000 * (time.perf_counter() - began)
        print(json.dumps({"millis": millis, "height": network.client.call("status")["height"]}), flush=True)
