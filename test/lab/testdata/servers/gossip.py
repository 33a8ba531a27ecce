"""A ledger server that agrees with its peers on the longest chain, in the style of Bitcoin.

Every server builds blocks. The longer chain wins, and between equally long chains the greater hash.

Each server connects to each peer and follows its news: single records and single blocks. It relays
those that are new to it. It asks for the peer's whole chain, which comes with the peer's pool, only
when a connection opens or a better block does not fit. Nothing is stored on disk.
"""

import argparse
import asyncio
import hashlib
import json
import logging
import math
import time
from collections import Counter
from contextlib import suppress
from http import HTTPStatus

from websockets.asyncio.client import connect
from websockets.asyncio.server import broadcast, serve
from websockets.exceptions import ConnectionClosed

MINT = "00000000-0000-0000-0000-000000000000"
BLOCK_SIZE = 3
GET_CHAIN = json.dumps({"op": "get_chain"})


def digest(value):
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def rank(chain):
    return [len(chain), digest(chain)]


def key(record):
    return record["sender"], record["receiver"], record["amount"], record["t"]


def records_of(chain):
    return [record for block in chain for record in block["items"]]


def can_pay(balances, record):
    return record["sender"] == MINT or balances[record["sender"]] >= record["amount"]


def pay(balances, record):
    balances[record["sender"]] -= record["amount"]
    balances[record["receiver"]] += record["amount"]


def is_valid(record):
    if not isinstance(record, dict) or type(record.get("amount")) not in (int, float):
        return False

    return 0 <= record["amount"] < math.inf and all(isinstance(record.get(f), str) for f in ("sender", "receiver"))


def reply(status, **fields):
    return {"status": status, "error": HTTPStatus(status).phrase, **fields}


class Node:
    def __init__(self):
        self.chain = []
        self.pool = []
        self.balances = Counter()
        self.seen = set()
        self.followers = set()
        self.last_t = 0.0

    def stamp(self):
        """Return the time, but never the same twice, so that equal payments stay distinct."""
        self.last_t = max(time.time(), self.last_t + 1e-6)
        return self.last_t

    def announce(self, kind, **fields):
        broadcast(self.followers, json.dumps({"kind": kind, "rank": rank(self.chain), **fields}))

    def add_record(self, record, height):
        """Take a record from a server whose chain had `height` blocks."""
        if key(record) in self.seen:
            return

        self.seen.add(key(record))

        # A block overtook this record, so it has missed the cleaning of the pool.
        if height < len(self.chain) and not can_pay(self.balances, record):
            return

        self.pool.append(record)
        self.announce("record", record=record)

    def adopt(self, chain):
        """Switch to a better chain, and keep the payable records that it lacks."""
        confirmed = {key(record) for record in records_of(chain)}
        abandoned = [record for record in records_of(self.chain) if key(record) not in confirmed]

        self.chain = chain
        self.seen |= confirmed
        self.balances = Counter()
        for record in records_of(chain):
            pay(self.balances, record)

        self.pool = [r for r in self.pool if key(r) not in confirmed and can_pay(self.balances, r)]
        self.announce("block", block=chain[-1])

        for record in abandoned:
            if can_pay(self.balances, record):
                self.pool.append({**record, "prev_hash": None})
                self.announce("record", record=self.pool[-1])

    def build(self):
        if len(self.pool) < BLOCK_SIZE:
            return

        balances = self.balances.copy()
        items = []
        for record in self.pool:
            if can_pay(balances, record):
                pay(balances, record)
                items.append({**record, "prev_hash": digest(items[-1]) if items else None})

        self.pool = []
        if items:
            self.adopt([*self.chain, {"items": items}])

    def merge(self, args):
        if "pool" not in args:
            return reply(500, error='Operation "merge" requires the following "args": "pool"', response=None)

        if not isinstance(args["pool"], list) or not all(map(is_valid, args["pool"])):
            return reply(400)

        for given in args["pool"]:
            record = {field: given[field] for field in ("sender", "receiver", "amount")}
            self.add_record({**record, "t": self.stamp(), "prev_hash": None}, len(self.chain))

        self.build()
        return reply(202)

    def respond(self, socket, request):
        op, args = request["op"], request.get("args") or {}

        if op == "merge":
            return self.merge(args)

        if op == "pool":
            return reply(200, response={"pool": self.pool})

        if op == "blocks":
            return reply(200, response={"blocks": self.chain[args.get("start") :]})

        if op == "get_chain":
            self.followers.add(socket)
            return {"kind": "chain", "rank": rank(self.chain), "chain": self.chain, "pool": self.pool}

        return reply(404)

    async def handle(self, socket):
        """Serve a client, or a peer that follows this server."""
        with suppress(ConnectionClosed):
            async for text in socket:
                try:
                    response = self.respond(socket, json.loads(text))
                except (AttributeError, KeyError, TypeError, ValueError):
                    response = reply(400)

                await socket.send(json.dumps(response))

        self.followers.discard(socket)

    async def hear(self, socket, news):
        height = news["rank"][0]
        better = news["rank"] > rank(self.chain)

        if news["kind"] == "record":
            self.add_record(news["record"], height)
        elif news["kind"] == "chain":
            if better:
                self.adopt(news["chain"])

            for record in news["pool"]:
                self.add_record(record, height)
        elif better:
            extended = [*self.chain, news["block"]]
            if rank(extended) == news["rank"]:
                self.adopt(extended)
            else:
                await socket.send(GET_CHAIN)

        self.build()

    async def follow(self, url):
        """Listen to the news of one peer, and reconnect after any failure."""
        while True:
            try:
                async with connect(url, max_size=None, open_timeout=4, ping_interval=1, ping_timeout=4) as socket:
                    await socket.send(GET_CHAIN)
                    async for text in socket:
                        await self.hear(socket, json.loads(text))
            except Exception as error:
                logging.info("lost %s: %r", url, error)

            await asyncio.sleep(0.25)


async def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=9000)
    parser.add_argument("--id", type=int, default=0)
    parser.add_argument("--peers", default="")
    parser.add_argument("--data", help="not used")
    options = parser.parse_args()

    node = Node()
    peers = [url for number, url in enumerate(options.peers.split(",")) if url and number != options.id]

    async with serve(node.handle, "127.0.0.1", options.port) as server:
        await asyncio.gather(server.serve_forever(), *map(node.follow, peers))


if __name__ == "__main__":
    asyncio.run(main())
