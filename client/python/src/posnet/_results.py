"""The results of the client. Each has the node's whole JSON in `raw`, which docs/api.md explains."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

JSON = dict[str, Any]


@dataclass(frozen=True)
class Record:
    """A record in a block. Fields that its type lacks are empty or 0."""

    id: str
    height: int
    index: int
    type: str
    sender: str
    receiver: str
    amount: int
    data: bytes
    raw: JSON = field(repr=False, compare=False)


@dataclass(frozen=True)
class Block:
    """A final block. `winner` is a name, and `time` is in the format of RFC 3339."""

    height: int
    hash: str
    previous_hash: str
    time: str
    winner: str
    records: list[Record]
    raw: JSON = field(repr=False, compare=False)


@dataclass(frozen=True)
class Event:
    """What a block did to a validator or a delegation. `validator` is a name."""

    height: int
    index: int
    kind: str
    reason: str
    validator: str
    account: str
    amount: int
    raw: JSON = field(repr=False, compare=False)


@dataclass(frozen=True)
class Delegation:
    """An account's tokens with one validator. They are `pending`, then bonded `tokens`, and finally `unbonding`."""

    validator: str
    pending: int
    tokens: int
    unbonding: int
    raw: JSON = field(repr=False, compare=False)


def parse_record(entry: JSON) -> Record:
    raw = entry["record"]
    return Record(
        id=entry["id"],
        height=entry["height"],
        index=entry["index"],
        type=raw.get("type", "transfer"),
        sender=raw.get("sender", raw.get("author", "")),
        receiver=raw.get("receiver", ""),
        amount=raw.get("amount", 0),
        data=bytes.fromhex(raw.get("data", "")),
        raw=raw,
    )


def parse_block(raw: JSON) -> Block:
    records = [
        parse_record({"id": item["id"], "height": raw["index"], "index": index, "record": item})
        for index, item in enumerate(raw.get("items", []))
        if item.get("type") != "signers"  # as in the node's counts, and its stream of records
    ]
    return Block(raw["index"], raw["hash"], raw["prevHash"], raw["timestamp"], raw["name"], records, raw)


def parse_event(raw: JSON) -> Event:
    return Event(
        height=raw["height"],
        index=raw["index"],
        kind=raw["kind"],
        reason=raw["reason"],
        validator=raw.get("name", ""),
        account=raw.get("account", ""),
        amount=raw["amount"],
        raw=raw,
    )


def parse_delegation(raw: JSON) -> Delegation:
    unbonding = sum(entry["amount"] for entry in raw["unbonding"])
    return Delegation(raw["name"], raw["pending"], raw["tokens"], unbonding, raw)
