"""A solution of the second lab in docs/lab2.md, with the extra: the longest chain wins.

pip install "websockets>=13"
python3 solution2.py --port 9000 --id 0 --peers ws://127.0.0.1:9000/ws,ws://127.0.0.1:9001/ws,ws://127.0.0.1:9002/ws

There is one message between servers: "sync", with the sender's whole chain and pool. A server sends it whenever either
has changed, and whenever a connection opens. That wastes bytes, but a lost or late message needs no special case.
"""

import argparse
import asyncio
import contextlib
import hashlib
import json
import logging
import time
from typing import Any

from websockets.asyncio.client import connect
from websockets.asyncio.server import ServerConnection, serve
from websockets.exceptions import ConnectionClosed

ZEROS = "00000000-0000-0000-0000-000000000000"
BLOCK_SIZE = 3
RETRY_SECONDS = 0.2

Json = dict[str, Any]


class Ledger:
    """The pool and the chain. The pool holds only records that the chain lacks, and that their senders can pay."""

    def __init__(self) -> None:
        self.pool: list[Json] = []
        self.chain: list[Json] = []
        self.last_time = 0.0

    def get_pool(self, args: Json) -> Json:
        return {"status": 200, "error": "OK", "response": {"pool": self.pool}}

    def get_blocks(self, args: Json) -> Json:
        start = args.get("start", 0)
        return {"status": 200, "error": "OK", "response": {"blocks": self.chain[start:]}}

    def merge(self, args: Json) -> Json:
        if "pool" not in args:
            return failure(500, 'Operation "merge" requires the following "args": "pool"')

        records = [new_record(fields, self.next_time()) for fields in args["pool"]]
        if not all(can_pay(record, items_of(self.chain)) for record in records):
            return failure(400, "a sender cannot pay its record")

        self.add(records)
        return {"status": 202, "error": "Accepted"}

    def next_time(self) -> float:
        """Never returns a time twice, even with a coarse clock. Two equal payments would then be one record."""
        self.last_time = max(time.time(), self.last_time + 1e-6)
        return self.last_time

    def sync(self, args: Json) -> Json:
        """Takes the chain of a peer if that is better, and the records that wait in its pool."""
        abandoned: list[Json] = []
        if rank(args["chain"]) > rank(self.chain):
            abandoned = items_of(self.chain)
            self.chain = args["chain"]

        self.add(abandoned + args["pool"])
        return {"status": 200, "error": "OK"}

    def add(self, records: list[Json]) -> None:
        self.pool += [{**record, "prev_hash": None} for record in records]
        self.clean_pool()

        if len(self.pool) >= BLOCK_SIZE:
            self.build()

    def clean_pool(self) -> None:
        history = items_of(self.chain)
        known = {identity(item) for item in history}

        kept: list[Json] = []
        for record in self.pool:
            if identity(record) not in known and can_pay(record, history):
                kept.append(record)
                known.add(identity(record))
        self.pool = kept

    def build(self) -> None:
        history = items_of(self.chain)
        items: list[Json] = []
        for record in self.pool:
            earlier = history + items
            if can_pay(record, earlier):
                items.append({**record, "prev_hash": digest(earlier[-1]) if earlier else None})

        self.chain.append({"items": items})
        self.pool = []


def new_record(fields: Json, arrival: float) -> Json:
    amount = fields["amount"]
    if type(amount) is not int or amount <= 0:
        raise ValueError(f"amount is {amount!r}: it must be a positive integer")

    return {"sender": fields["sender"], "receiver": fields["receiver"], "amount": amount, "t": arrival}


def identity(record: Json) -> tuple[str, str, int, float]:
    return record["sender"], record["receiver"], record["amount"], record["t"]


def items_of(chain: list[Json]) -> list[Json]:
    return [item for block in chain for item in block["items"]]


def rank(chain: list[Json]) -> tuple[int, str]:
    """Orders all chains in the same way on each server: by their length, and then by their hash."""
    return len(chain), digest(chain)


def can_pay(record: Json, earlier: list[Json]) -> bool:
    sender = record["sender"]
    if sender == ZEROS:
        return True

    received = sum(item["amount"] for item in earlier if item["receiver"] == sender)
    sent = sum(item["amount"] for item in earlier if item["sender"] == sender)
    return bool(record["amount"] <= received - sent)


def digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def failure(status: int, error: str) -> Json:
    return {"status": status, "error": error, "response": None}


def respond(ledger: Ledger, request: Json) -> Json:
    operations = {"pool": ledger.get_pool, "blocks": ledger.get_blocks, "merge": ledger.merge, "sync": ledger.sync}
    if request.get("op") not in operations:
        return failure(400, '"op" must be "pool", "blocks" or "merge"')

    return operations[request["op"]](request.get("args") or {})


async def inform(ledger: Ledger, peer: str) -> None:
    """Sends each new state to a peer, until the connection ends."""
    async with connect(peer, max_size=None) as connection:
        sent = ""
        while connection.close_code is None:
            message = json.dumps({"op": "sync", "args": {"chain": ledger.chain, "pool": ledger.pool}})
            if message != sent:
                await connection.send(message)
                await connection.recv()
                sent = message

            await asyncio.sleep(0.05)


async def stay_connected(ledger: Ledger, peer: str) -> None:
    while True:
        with contextlib.suppress(Exception):  # a peer that is down can cause many kinds
            await inform(ledger, peer)

        await asyncio.sleep(RETRY_SECONDS)


async def run(ledger: Ledger, port: int, peers: list[str]) -> None:
    async def handle(connection: ServerConnection) -> None:
        with contextlib.suppress(ConnectionClosed):
            async for message in connection:
                try:
                    response = json.dumps(respond(ledger, json.loads(message)))
                except Exception as error:
                    logging.exception("request failed")
                    response = json.dumps(failure(500, repr(error)))
                await connection.send(response)

    async with serve(handle, "127.0.0.1", port, max_size=None) as server:
        print(f"listening on ws://127.0.0.1:{port}/ws", flush=True)
        await asyncio.gather(server.serve_forever(), *(stay_connected(ledger, peer) for peer in peers))


def main() -> None:
    parser = argparse.ArgumentParser(description="One of several servers that keep a ledger.")
    parser.add_argument("--port", type=int, default=9000)
    parser.add_argument("--id", type=int, default=0, help="the position of this server in --peers")
    parser.add_argument("--peers", default="", help="the URLs of all servers, separated by commas")
    parser.add_argument("--data", help="unused, because a restarted server gets the chain from its peers")
    options = parser.parse_args()

    peers = [url for i, url in enumerate(options.peers.split(",")) if i != options.id]

    # The library would log each connection that ends during its handshake as an error.
    logging.getLogger("websockets").setLevel(logging.CRITICAL)

    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(run(Ledger(), options.port, peers))


if __name__ == "__main__":
    main()
