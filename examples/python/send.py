"""usage: send.py FROM TO AMOUNT [DATA]

Signs a transfer and waits until it is in a block. FROM is a dev account such as dev0, and TO is one or 64 hex digits.
POSNET_URL names the node. The exit code is 0 if the transfer is final, 1 if nothing was paid, and 3 if that is unknown.
"""

import hashlib
import json
import os
import re
import struct
import sys
import time
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.request import urlopen

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

ADDRESS = os.environ.get("POSNET_URL") or "127.0.0.1:9000"
URL = re.sub("^ws", "http", ADDRESS).removesuffix("/ws") if "://" in ADDRESS else "http://" + ADDRESS
TIMEOUT = 60  # seconds


class Rejected(Exception):
    """The node has refused a request, which has no effect."""


def call(op: str, **args: Any) -> Any:
    try:
        with urlopen(URL, json.dumps({"op": op, "args": args}).encode(), timeout=10) as reply:
            return json.load(reply).get("response")
    except HTTPError as error:
        if error.code in (400, 403):
            raise Rejected(json.load(error)["error"]) from None
        raise


def dev_key(name: str) -> Ed25519PrivateKey:
    if not re.fullmatch("dev[1-9]?[0-9]", name):
        raise ValueError(f"{name!r} is not a dev account: use dev0 to dev99")
    return Ed25519PrivateKey.from_private_bytes(hashlib.sha256(b"posnet/dev/" + name[3:].encode()).digest())


def account(name: str) -> bytes:
    if re.fullmatch("[0-9a-fA-F]{64}", name):
        return bytes.fromhex(name)
    return dev_key(name).public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)


def sign(name: str, receiver: bytes, amount: int, data: bytes) -> tuple[str, dict[str, Any]]:
    """Returns the id and the JSON of a transfer. docs/protocol.md specifies the encoding."""
    sender = account(name)
    network = bytes.fromhex(call("status")["networkId"])
    state = call("balance", account=sender.hex())
    if not 0 <= amount <= state["balance"]:
        raise ValueError(f"amount is {amount}: {name} has {state['balance']}")

    now = time.time_ns()
    body = struct.pack(">BQ B32s B32s Q", 6 if data else 1, now, 1, sender, 1, receiver, amount)
    if data:
        body += struct.pack(">I", len(data)) + data
    body += struct.pack(">Q", state["pendingNonce"])
    signature = dev_key(name).sign(b"posnet/record/v1" + network + body)

    return hashlib.sha256(body + signature).hexdigest(), {
        "sender": sender.hex(),
        "receiver": receiver.hex(),
        "amount": amount,
        "data": data.hex() or None,
        "nonce": state["pendingNonce"],
        "t": f"{now // 10**9}.{now % 10**9:09}",  # a string: a float would lose signed digits
        "signature": signature.hex(),
    }


def send(record_id: str, record: dict[str, Any]) -> int:
    """Returns the height of the record's block. It repeats the same record, which counts once."""
    deadline = time.monotonic() + TIMEOUT
    reason: object = None

    while time.monotonic() < deadline:
        try:
            call("merge", pool=[record])
            reason = "it waits for a block"
            found = call("record", id=record_id)
            if found["state"] == "committed":
                return found["height"]
            reason = found.get("reason", reason)
        except Rejected as error:
            if reason is None:  # the first attempt, so no node has the record
                raise
            reason = error
            break
        except (OSError, HTTPException, ValueError) as error:
            reason = error
        time.sleep(0.1)

    print(f"the result of record {record_id} is unknown: {reason}", file=sys.stderr)
    sys.exit(3)


def main(sender: str, receiver: str, amount: str, data: str = "") -> None:
    try:
        record_id, record = sign(sender, account(receiver), int(amount), os.fsencode(data))
        height = send(record_id, record)
    except (Rejected, ValueError, OSError) as error:
        sys.exit(f"nothing was paid: {error}")

    print(f"record {record_id} is in block {height}")


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])
