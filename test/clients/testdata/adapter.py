"""Makes the calls of ../adapter_test.go with the Python client."""

from __future__ import annotations

import json
import os
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import Any
from unittest.mock import patch

from posnet import Client, PosnetError, UnknownOutcomeError

JSON = dict[str, Any]


class Adapter:
    client: Client
    records: Any

    def call(self, request: JSON) -> JSON:
        op = request["op"]
        options = {"wait": False} if request.get("noWait") else {}

        if op == "open":
            os.environ.update(request.get("env", {}))
            addresses = request.get("addresses", [""])
            address = addresses[0] if len(addresses) == 1 else addresses
            self.client = Client(address, timeout=request["timeoutMillis"] / 1000)
            self.records = None
            return {"state": "opened"}

        if op == "follow":
            self.records = self.client.follow_records(request["receiver"])
            return {"state": "opened"}

        if op == "next":
            self.records = self.records or self.client.follow_records(request["receiver"], start=1)
            return {"state": "committed", "id": next(self.records).id}

        if op == "transfer":
            sent = self.client.transfer(request["key"], request["receiver"], request["amount"], **options)
        elif op == "mint":
            sent = self.client.mint(request["receiver"], request["amount"], **options)
        else:
            sent = self.client.resolve(request["pending"], request.get("key"))

        if options:
            return {"state": "pooled", "pending": sent}
        return {"state": "committed", "id": sent.id, "height": sent.height}

    def result_of(self, request: JSON) -> JSON:
        try:
            return self.call(request)
        except UnknownOutcomeError as error:
            return {"state": "unknown", "id": error.id, "pending": error.pending, "text": traceback.format_exc()}
        except (PosnetError, ValueError):
            return {"state": "failed", "text": traceback.format_exc()}
        except Exception:
            return {"state": "crashed", "text": traceback.format_exc()}


def main() -> None:
    adapter = Adapter()

    for line in sys.stdin:
        request = json.loads(line)
        calls = 1 + request["copies"]

        with ExitStack() as stack:
            if "frozenAt" in request:
                stack.enter_context(patch("time.time", return_value=request["frozenAt"]))
                stack.enter_context(patch("time.time_ns", return_value=request["frozenAt"] * 10**9))

            threads = stack.enter_context(ThreadPoolExecutor(calls))
            print(json.dumps(list(threads.map(adapter.result_of, [request] * calls))), flush=True)


if __name__ == "__main__":
    main()
