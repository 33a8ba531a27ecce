"""Makes the calls of ../adapter_test.go with the Python client."""

from __future__ import annotations

import json
import os
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from threading import Barrier
from typing import Any
from unittest.mock import patch

from posnet import Client, Key, PosnetError, UnknownOutcomeError

JSON = dict[str, Any]


class HeightReportedError(Exception):
    """Ends a loop. Its argument is the bookmark."""


def end_loop(_height: int, bookmark: str) -> None:
    raise HeightReportedError(bookmark)


class Adapter:
    client: Client
    records: Any

    def first(self, request: JSON) -> JSON:
        options = {name: request[name] for name in ("bookmark", "validator") if name in request}
        if "from" in request:
            options["start"] = request["from"]
        if request.get("emptyBookmark"):
            options["bookmark"] = ""
        if request.get("nulls"):
            options = dict.fromkeys(["account", "start", "after", "bookmark", "on_height", "timeout"])
        if request.get("endsAtHeight"):
            options["on_height"] = end_loop

        try:
            item = next(getattr(self.client, "follow_" + request["topic"])(**options))
        except HeightReportedError as report:
            return {"state": "committed", "bookmark": report.args[0]}

        return {"state": "committed", "height": item.height, "index": item.index, "bookmark": item.bookmark}

    def block(self, _request: JSON) -> JSON:
        return {"state": "committed", "height": self.client.block(1).height}

    def history(self, request: JSON) -> JSON:
        records = self.client.history(request["receiver"], start=request.get("from"))
        return {"state": "committed", "height": records[-1].height}

    def record(self, request: JSON) -> JSON:
        try:
            return {"state": "committed", "height": self.client.record(request["id"]).height}
        except PosnetError as error:
            return {"state": "failed", "text": f"{type(error).__name__} {error.reason}: {error}"}

    def print(self, request: JSON) -> JSON:
        key = Key(request["secret"])
        text = f"{key} {key!r}"
        misuses: list[Any] = [
            (key.secret, "dev1", 1),
            ("dev0", json.dumps(vars(key)), 1),
            ("dev0", "dev1", key.secret),
            ("dev0", "dev1", 1, vars(key)),
        ]

        for arguments in misuses:
            try:
                self.client.transfer(*arguments)
            except (TypeError, ValueError):
                text += traceback.format_exc()

        return {"state": "failed", "text": text}

    def call(self, request: JSON) -> JSON:
        op = request["op"]
        options: JSON = {"wait": False} if request.get("noWait") else {}
        if "data" in request or request.get("nulls"):
            options.update(data=request.get("data"), on_pending=None)

        if op == "open":
            os.environ.update(request.get("env", {}))
            addresses = request.get("addresses", [""])
            address = addresses[0] if len(addresses) == 1 else addresses
            if request.get("nulls"):
                self.client = Client(address, network_id=None, timeout=None)
            else:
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

        if request.get("noWait"):
            return {"state": "pooled", "pending": sent}
        return {"state": "committed", "id": sent.id, "height": sent.height}

    def result_of(self, request: JSON) -> JSON:
        methods = {"first": self.first, "print": self.print, "block": self.block, "history": self.history}
        methods["record"] = self.record
        try:
            return methods.get(request["op"], self.call)(request)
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
        calls = request.get("calls") or [request] * (1 + request["copies"])

        with ExitStack() as stack:
            if "frozenAt" in request:
                stack.enter_context(patch("time.time", return_value=request["frozenAt"]))
                stack.enter_context(patch("time.time_ns", return_value=request["frozenAt"] * 10**9))

            # No call begins until all threads exist. Otherwise, a late one could begin after a revert.
            threads = stack.enter_context(ThreadPoolExecutor(len(calls), initializer=Barrier(len(calls)).wait))
            print(json.dumps(list(threads.map(adapter.result_of, calls))), flush=True)


if __name__ == "__main__":
    main()
