"""Encodes and signs the records that an account can send, as docs/protocol.md specifies."""

import struct
from hashlib import sha256

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from ._accounts import Key
from ._clock import parse_record_time
from ._results import JSON


def sign(record: JSON, key: Key, network_id: str) -> JSON:
    return {**record, "signature": key.sign(_sign_bytes(record, network_id)).hex()}


def is_signed_by_sender(record: JSON, network_id: str) -> bool:
    sender = Ed25519PublicKey.from_public_bytes(bytes.fromhex(record["sender"]))
    try:
        sender.verify(bytes.fromhex(record.get("signature", "")), _sign_bytes(record, network_id))
    except InvalidSignature:
        return False

    return True


def _sign_bytes(record: JSON, network_id: str) -> bytes:
    return b"posnet/record/v1" + bytes.fromhex(network_id) + _encode_body(record)


def record_id(record: JSON) -> str:
    return sha256(encode(record)).hexdigest()


def encode(record: JSON) -> bytes:
    return _encode_body(record) + bytes.fromhex(record.get("signature", ""))


def _encode_body(record: JSON) -> bytes:
    number, fields = _encode_fields(record)
    nonce = struct.pack(">Q", record["nonce"]) if "nonce" in record else b""

    return bytes([number]) + encode_time(record["t"]) + fields + nonce


def _encode_fields(record: JSON) -> tuple[int, bytes]:
    """Returns the number of the record's type, and the fields between time and nonce."""
    kind = record.get("type", "transfer")
    amount = struct.pack(">Q", record.get("amount", 0))

    if kind == "transfer":
        fields = encode_account(record["sender"]) + encode_account(record["receiver"]) + amount
        data = bytes.fromhex(record.get("data", ""))
        return (6, fields + struct.pack(">I", len(data)) + data) if data else (1, fields)

    if kind == "reading":
        return 2, encode_account(record["author"]) + struct.pack(">Q", record["bpm"])

    if kind in ("delegate", "undelegate"):
        fields = encode_account(record["sender"]) + bytes.fromhex(record["validator"]) + amount
        return (8, fields) if kind == "delegate" else (9, fields + struct.pack("?", record.get("all", False)))

    raise ValueError(f"cannot encode a record of the type {kind!r}")


def encode_account(account: str) -> bytes:
    kind = b"\x02" if "-" in account else b"\x01"
    return kind + bytes.fromhex(account.replace("-", ""))


def encode_time(text: str) -> bytes:
    return struct.pack(">Q", parse_record_time(text))
