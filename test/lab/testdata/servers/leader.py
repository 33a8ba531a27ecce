"""A ledger server with a fixed leader.

Server 0 builds every block. A follower stamps the records of a merge, forwards them and waits for the response.
Whenever the leader's state changes, it sends all of it to the followers. After a start, the leader first recovers
that state from both of them. Nothing is stored on disk.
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


async def call(url, request, on_connect=lambda: None):
    """Repeat a request until it gets a response other than 503."""
    while True:
        with suppress(Exception):
            async with connect(url, **LINK) as socket:
                on_connect()
                await socket.send(json.dumps(request))
                answer = json.loads(await socket.recv())
                if answer["status"] != 503:
                    return answer

        await asyncio.sleep(0.2)


class Server:
    def __init__(self, number, peers):
        self.leads = number == 0
        self.peers = peers
        self.blocks = []
        self.pool = []
        self.recovered = asyncio.Event()
        self.forwards = set()

    def state(self):
        return {"blocks": self.blocks, "pool": self.pool}

    def add(self, records):
        known = {identity(record) for record in records_of(self.blocks) + self.pool}
        self.pool = self.pool + [record for record in records if identity(record) not in known]

        if len(self.pool) >= 3:
            kept = payable(self.blocks, self.pool)
            self.pool = []
            if kept:
                self.blocks = [*self.blocks, make_block(kept)]

    async def recover(self):
        answers = await asyncio.gather(*(call(url, {"op": "state"}) for url in self.peers[1:]))
        states = [answer["response"] for answer in answers]
        newest = max(states, key=lambda state: (len(state["blocks"]), len(state["pool"])))
        self.blocks, self.pool = newest["blocks"], newest["pool"]
        self.recovered.set()

    async def follow(self):
        while True:
            with suppress(Exception):
                async with connect(self.peers[0], **LINK) as socket:
                    await socket.send(json.dumps({"op": "follow"}))
                    async for message in socket:
                        state = json.loads(message)
                        self.blocks, self.pool = state["blocks"], state["pool"]

            await asyncio.sleep(0.2)

    async def feed(self, socket):
        await self.recovered.wait()
        sent = None
        while socket.close_code is None:
            if self.state() != sent:
                sent = self.state()
                await socket.send(json.dumps(sent))

            await asyncio.sleep(0.05)

    async def accept(self, records):
        try:
            await asyncio.wait_for(self.recovered.wait(), 3)
        except asyncio.TimeoutError:
            return reply(503)

        self.add(records)
        return reply(202)

    async def forward(self, records):
        connected = asyncio.Event()
        task = asyncio.create_task(call(self.peers[0], {"op": "forward", "args": {"pool": records}}, connected.set))
        self.forwards.add(task)
        task.add_done_callback(self.forwards.discard)

        await asyncio.wait([task], timeout=3)
        if task.done():
            return task.result()

        # The leader may have the records already, so 503 could be a lie. The task goes on until they arrive.
        if connected.is_set():
            return reply(202)

        task.cancel()
        return reply(503)

    async def respond(self, op, args):
        if op == "merge" and "pool" not in args:
            return {**reply(500), "error": 'Operation "merge" requires the following "args": "pool"'}
        if op == "merge":
            return await (self.accept if self.leads else self.forward)(stamp(args["pool"]))
        if op == "forward" and self.leads:
            return await self.accept(args["pool"])
        if op == "pool":
            return reply(200, {"pool": self.pool})
        if op == "blocks":
            return reply(200, {"blocks": self.blocks[args.get("start", 0) :]})

        return reply(200, self.state()) if op == "state" else reply(404)

    async def handle(self, socket):
        with suppress(ConnectionClosed):
            async for message in socket:
                try:
                    request = json.loads(message)
                    if request["op"] == "follow":
                        await self.feed(socket)
                        return

                    answer = await self.respond(request["op"], request.get("args") or {})
                except (AttributeError, KeyError, TypeError, ValueError):
                    answer = reply(400)

                await socket.send(json.dumps(answer))


async def main(options):
    server = Server(options.id, options.peers.split(","))
    async with serve(server.handle, "127.0.0.1", options.port) as listener:
        await (server.recover() if server.leads else server.follow())
        await listener.serve_forever()


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--id", type=int, required=True)
    parser.add_argument("--peers", required=True)
    parser.add_argument("--data")
    asyncio.run(main(parser.parse_args()))
