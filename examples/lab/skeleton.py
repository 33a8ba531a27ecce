"""The starting point of the lab in docs/lab.md. Fill in the six steps in the class Ledger.

Name this file server.py, because your work is marked under that name.

pip install "websockets>=13"
python3 server.py [--port 9000] [--span SECONDS]
"""

import argparse
import asyncio
import contextlib
import json
import logging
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
        # Step 1: return the chain as "blocks". If args has "start", skip that many blocks.
        return failure(501, "step 1: write Ledger.get_blocks")

    def merge(self, args: Json) -> Json:
        # Step 2: add "t" and "prev_hash" to each record in args["pool"], and append it to the pool.
        # Then call build_if_due, and respond with status 202. If "pool" is missing, the status is 500.
        return failure(501, "step 2: write Ledger.merge")

    def is_due(self) -> bool:
        # Step 3: a block is due when the pool holds at least three records.
        # Homework: if self.span is set, it is due when the oldest and the newest record are that far apart.
        return False

    def build_if_due(self) -> None:
        if not self.is_due():
            return

        # Step 4: move the records from the pool into a new block, {"items": [...]}.
        # Step 5: set "prev_hash" of each item to a hash of the record before it. See the module hashlib.
        # Step 6: drop each record that its sender cannot pay. ZEROS can always pay.


# The rest is the server. You do not need to change it.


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
