"""A solution of the lab in docs/lab.md, with the homework and the extra.

pip install "websockets>=13"
python3 solution.py [--port 9000] [--span SECONDS]
"""

import argparse
import asyncio
import contextlib
import hashlib
import json
import logging
import time
from typing import Any

from websockets.asyncio.server import ServerConnection, serve
from websockets.exceptions import ConnectionClosed

ZEROS = "00000000-0000-0000-0000-000000000000"

Json = dict[str, Any]


class Ledger:
    """The records that wait in the pool, and the chain of blocks."""

    def __init__(self, span: float) -> None:
        self.span = span  # in seconds; 0: three records make a block
        self.pool: list[Json] = []
        self.chain: list[Json] = []

    def get_pool(self, args: Json) -> Json:
        return {"status": 200, "error": "OK", "response": {"pool": self.pool}}

    def get_blocks(self, args: Json) -> Json:
        start = args.get("start", 0)
        return {"status": 200, "error": "OK", "response": {"blocks": self.chain[start:]}}

    def merge(self, args: Json) -> Json:
        if "pool" not in args:
            return failure(500, 'Operation "merge" requires the following "args": "pool"')

        records = [new_record(fields) for fields in args["pool"]]
        self.pool.extend(records)
        self.build_if_due()
        return {"status": 202, "error": "Accepted"}

    def is_due(self) -> bool:
        if self.span:
            times: list[float] = [record["t"] for record in self.pool]
            return bool(times) and max(times) - min(times) >= self.span
        return len(self.pool) >= 3

    def build_if_due(self) -> None:
        if not self.is_due():
            return

        history = [item for block in self.chain for item in block["items"]]
        items: list[Json] = []
        for record in self.pool:
            earlier = history + items
            if can_pay(record, earlier):
                items.append({**record, "prev_hash": digest(earlier[-1]) if earlier else None})

        self.pool = []
        if items:
            self.chain.append({"items": items})


def new_record(fields: Json) -> Json:
    amount = fields["amount"]
    if type(amount) is not int or amount <= 0:
        raise ValueError(f"amount is {amount!r}: it must be a positive integer")

    return {
        "sender": fields["sender"],
        "receiver": fields["receiver"],
        "amount": amount,
        "t": time.time(),
        "prev_hash": None,
    }


def can_pay(record: Json, earlier: list[Json]) -> bool:
    sender = record["sender"]
    if sender == ZEROS:
        return True

    received = sum(item["amount"] for item in earlier if item["receiver"] == sender)
    sent = sum(item["amount"] for item in earlier if item["sender"] == sender)
    return bool(record["amount"] <= received - sent)


def digest(record: Json) -> str:
    return hashlib.sha256(json.dumps(record, sort_keys=True).encode()).hexdigest()


def failure(status: int, error: str) -> Json:
    return {"status": status, "error": error, "response": None}


def respond(ledger: Ledger, request: Json) -> Json:
    operations = {"pool": ledger.get_pool, "blocks": ledger.get_blocks, "merge": ledger.merge}
    if request.get("op") not in operations:
        return failure(400, '"op" must be "pool", "blocks" or "merge"')

    return operations[request["op"]](request.get("args") or {})


async def run(ledger: Ledger, port: int) -> None:
    async def handle(connection: ServerConnection) -> None:
        with contextlib.suppress(ConnectionClosed):
            async for message in connection:
                try:
                    response = json.dumps(respond(ledger, json.loads(message)))
                except Exception as error:
                    logging.exception("request failed")
                    response = json.dumps(failure(500, repr(error)))
                await connection.send(response)

    async with serve(handle, "127.0.0.1", port) as server:
        port = next(iter(server.sockets)).getsockname()[1]
        print(f"listening on ws://127.0.0.1:{port}/ws", flush=True)
        await server.serve_forever()


def main() -> None:
    parser = argparse.ArgumentParser(description="A ledger on a websocket.")
    parser.add_argument("--port", type=int, default=9000)
    parser.add_argument("--span", type=float, default=0, help="seconds, for the homework: 180 are three minutes")
    options = parser.parse_args()

    # "posnet call" tries HTTP first, which the library would log as an error.
    logging.getLogger("websockets").setLevel(logging.CRITICAL)

    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(run(Ledger(options.span), options.port))


if __name__ == "__main__":
    main()
