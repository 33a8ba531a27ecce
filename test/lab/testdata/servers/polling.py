"""A ledger server that follows the longest chain, and never pushes anything.

Twice a second, each server asks each peer for its chain and its pool. The longer chain wins, and the greater hash
breaks a tie. Every server has a builder, which looks at the pool every three seconds. Nothing is stored on disk.
"""

import argparse
import asyncio
import hashlib
import json
import time
from collections import Counter
from contextlib import suppress
from http import HTTPStatus

from websockets.asyncio.client import connect
from websockets.asyncio.server import serve
from websockets.exceptions import ConnectionClosed

MINT = "00000000-0000-0000-0000-000000000000"
LINK = {"open_timeout": 4, "ping_interval": 1, "ping_timeout": 4, "close_timeout": 0.2, "max_size": None}


def reply(status, response=None):
    return {"status": status, "error": HTTPStatus(status).phrase, "response": response}


def digest(value):
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def identity(record):
    return record["sender"], record["receiver"], record["amount"], record["t"]


def records_of(blocks):
    return [record for block in blocks for record in block["items"]]


def stamp(records):
    """Give each record its own time, so that equal payments in one request stay distinct."""
    now = time.time()
    stamped = []
    for index, record in enumerate(records):
        sender, receiver, amount = record["sender"], record["receiver"], record["amount"]
        if not (isinstance(sender, str) and isinstance(receiver, str) and amount >= 0):
            raise ValueError("malformed record")

        t = now + index * 1e-6
        stamped.append({"sender": sender, "receiver": receiver, "amount": amount, "t": t, "prev_hash": None})

    return stamped


def payable(blocks, records):
    """Return the records that can be paid one after the other, oldest first."""
    balances = Counter()
    for record in records_of(blocks):
        balances[record["sender"]] -= record["amount"]
        balances[record["receiver"]] += record["amount"]

    kept = []
    for record in sorted(records, key=lambda record: (record["t"], identity(record))):
        if record["sender"] == MINT or balances[record["sender"]] >= record["amount"]:
            balances[record["sender"]] -= record["amount"]
            balances[record["receiver"]] += record["amount"]
            kept.append(record)

    return kept


def make_block(records):
    items = []
    for record in records:
        items.append({**record, "prev_hash": digest(items[-1]) if items else None})

    return {"items": items}


def rank(blocks):
    return len(blocks), digest(blocks)


class Server:
    def __init__(self):
        self.blocks = []
        self.pool = []

        # What the builder has dropped since the last block. A peer's pool must not bring it back.
        self.dropped = set()

    def add(self, records):
        known = self.dropped | {identity(record) for record in records_of(self.blocks) + self.pool}
        for record in records:
            if identity(record) not in known:
                known.add(identity(record))
                self.pool.append({**record, "prev_hash": None})

        self.pool.sort(key=lambda record: record["t"])

    def adopt(self, blocks, peer_pool=()):
        """Switch to a chain. Every record that it lacks goes to the pool, if its sender can pay."""
        candidates = [*records_of(self.blocks), *self.pool, *peer_pool]
        self.blocks = blocks
        self.pool = []
        self.dropped = set()

        self.add(candidates)
        self.pool = payable(self.blocks, self.pool)

    def learn(self, state):
        if rank(state["blocks"]) > rank(self.blocks):
            self.adopt(state["blocks"], state["pool"])

        # The pool of a peer that is behind can hold records that our last block has ruled out.
        if state["blocks"] == self.blocks:
            self.add(state["pool"])

    async def build(self):
        while True:
            await asyncio.sleep(3)
            if len(self.pool) < 3:
                continue

            kept = payable(self.blocks, self.pool)
            if kept:
                self.adopt([*self.blocks, make_block(kept)])
            else:
                self.dropped.update(identity(record) for record in self.pool)
                self.pool = []

    async def pull(self, url):
        while True:
            with suppress(Exception):
                async with connect(url, **LINK) as socket:
                    while True:
                        await socket.send(json.dumps({"op": "state"}))
                        answer = json.loads(await asyncio.wait_for(socket.recv(), 4))
                        self.learn(answer["response"])
                        await asyncio.sleep(0.5)

            await asyncio.sleep(0.2)

    def respond(self, op, args):
        if op == "merge" and "pool" not in args:
            return {**reply(500), "error": 'Operation "merge" requires the following "args": "pool"'}
        if op == "merge":
            self.add(stamp(args["pool"]))
            return reply(202)
        if op == "pool":
            return reply(200, {"pool": self.pool})
        if op == "blocks":
            return reply(200, {"blocks": self.blocks[args.get("start", 0) :]})
        if op == "state":
            return reply(200, {"blocks": self.blocks, "pool": self.pool})

        return reply(404)

    async def handle(self, socket):
        with suppress(ConnectionClosed):
            async for message in socket:
                try:
                    request = json.loads(message)
                    answer = self.respond(request["op"], request.get("args") or {})
                except (AttributeError, KeyError, TypeError, ValueError):
                    answer = reply(400)

                await socket.send(json.dumps(answer))


async def main(options):
    server = Server()
    others = [url for number, url in enumerate(options.peers.split(",")) if number != options.id]
    async with serve(server.handle, "127.0.0.1", options.port):
        await asyncio.gather(server.build(), *(server.pull(url) for url in others))


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--id", type=int, required=True)
    parser.add_argument("--peers", required=True)
    parser.add_argument("--data")
    asyncio.run(main(parser.parse_args()))
