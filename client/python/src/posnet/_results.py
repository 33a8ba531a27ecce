"""The results of the client. Each has the node's whole JSON in `raw`, which docs/api.md explains.

The fields after `raw` are details. They have defaults and are not compared, so that a result which a test
constructs without them still equals the real one.
"""

from __future__ import annotations

from dataclasses import dataclass, field, fields
from typing import Any, TypeVar

JSON = dict[str, Any]

T = TypeVar("T")


def _detail(default: T, *, is_shown: bool = True) -> T:
    return field(default=default, compare=False, repr=is_shown)


def _describe(result: Any) -> str:
    """Omits the fields that have their default, because most apply only to some kinds of results."""
    values = [(f, getattr(result, f.name)) for f in fields(result) if f.repr]
    shown = ", ".join(f"{f.name}={value!r}" for f, value in values if value != f.default)

    return f"{type(result).__name__}({shown})"


class _Bookmarked:
    """The follow methods of Client set `bookmark`, which resumes a loop after this item.

    It is not a field, so that asdict and astuple return the same for an item from any method.
    """

    bookmark: str = ""


@dataclass(frozen=True)
class Record(_Bookmarked):
    """A record in a block. Fields that its type lacks are empty or 0. The `sender` of a reading is its author."""

    id: str
    height: int
    index: int
    type: str
    sender: str
    receiver: str
    amount: int
    data: bytes
    raw: JSON = field(repr=False, compare=False)

    time: str = _detail("")  # of the block, in the format of RFC 3339
    t: str = _detail("", is_shown=False)  # the sender's time, in seconds since 1970
    nonce: int | None = _detail(None)  # None in an unsigned record, such as a mint
    signature: str = _detail("", is_shown=False)

    validator_key: str = _detail("")
    all: bool = _detail(False)  # undelegate: the whole delegation leaves, and `amount` is 0

    # Readings, and the entries of guests
    bpm: int = _detail(0)
    session: str = _detail("")
    balance: int = _detail(0)

    # Stake records
    name: str = _detail("")
    vrf_key: str = _detail("", is_shown=False)
    stake: int = _detail(0)
    commission_percent: int = _detail(0)
    maintenance: bool = _detail(False)

    double_sign: JSON | None = field(default=None, compare=False, repr=False)  # evidence

    __repr__ = _describe


@dataclass(frozen=True)
class Block(_Bookmarked):
    """A final block. `winner` is a name, and `time` is in the format of RFC 3339."""

    height: int
    hash: str
    previous_hash: str
    time: str
    winner: str
    records: list[Record]
    raw: JSON = field(repr=False, compare=False)

    round: int = _detail(0)
    bpm: int = _detail(0)  # the winner's reading
    guest: bool = _detail(False)  # a guest has won, and `winner` names its host
    winner_key: str = _detail("", is_shown=False)  # of the validator, or the session of the guest
    proposer_key: str = _detail("", is_shown=False)  # of the validator, or of the guest's host

    __repr__ = _describe


@dataclass(frozen=True)
class WeightChange:
    """The new weight of the validator with the name `validator`."""

    validator: str
    validator_key: str = field(repr=False)
    previous: int
    weight: int


@dataclass(frozen=True)
class Event(_Bookmarked):
    """What a block did to a validator or a delegation. Fields that its kind lacks are empty or 0.

    In a slash, `amount` is what the validator's whole pool has lost, and `loss` is the part of one account. Only a
    query with `account=` reports that part. In a deposit, bond, refund, exit or payout, `amount` belongs to `account`.
    """

    height: int
    index: int
    kind: str
    reason: str
    validator: str  # a name
    account: str
    amount: int
    raw: JSON = field(repr=False, compare=False)

    loss: int = _detail(0)
    percent: int = _detail(0)  # the penalty of a slash, or a commission
    due: int = _detail(0)  # the first height of new weights, or for a return from jail
    offense: int = _detail(0)  # the height of a double signing
    weights: tuple[WeightChange, ...] = _detail(())
    time: str = _detail("")  # of the block, in the format of RFC 3339
    validator_key: str = _detail("", is_shown=False)

    __repr__ = _describe


@dataclass(frozen=True)
class Unbonding:
    """Tokens that have left a pool. The chain pays them from the height `due` on."""

    amount: int
    due: int


@dataclass(frozen=True)
class Delegation:
    """An account's tokens with one validator. They are `pending`, then bonded `tokens`, and finally `unbonding`."""

    validator: str  # a name
    pending: int
    tokens: int
    unbonding: int
    raw: JSON = field(repr=False, compare=False)

    exiting: int = _detail(0)  # the part of `tokens` that starts to unbond when the epoch ends
    unbondings: tuple[Unbonding, ...] = _detail(())  # the parts of `unbonding`
    state: str = _detail("")  # of the validator
    shares: int = _detail(0, is_shown=False)  # of the validator's pool
    validator_key: str = _detail("", is_shown=False)

    __repr__ = _describe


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
        time=entry.get("time", ""),
        t=raw.get("time", ""),
        nonce=raw.get("nonce"),
        signature=raw.get("signature", ""),
        validator_key=raw.get("validator", ""),
        all=raw.get("all", False),
        bpm=raw.get("bpm", 0),
        session=raw.get("session", ""),
        balance=raw.get("balance", 0),
        name=raw.get("name", ""),
        vrf_key=raw.get("vrfKey", ""),
        stake=raw.get("stake", 0),
        commission_percent=raw.get("commissionPercent", 0),
        maintenance=raw.get("maintenance", False),
        double_sign=raw.get("doubleSign"),
    )


def parse_block(raw: JSON) -> Block:
    height, time = raw["index"], raw["timestamp"]
    records = [
        parse_record({"id": item["id"], "height": height, "index": index, "time": time, "record": item})
        for index, item in enumerate(raw.get("items", []))
        if item.get("type") != "signers"  # as in the node's counts, and its stream of records
    ]

    return Block(
        height=height,
        hash=raw["hash"],
        previous_hash=raw["prevHash"],
        time=time,
        winner=raw["name"],
        records=records,
        raw=raw,
        round=raw.get("round", 0),
        bpm=raw.get("bpm", 0),
        guest=raw.get("guest", False),
        winner_key=raw.get("validator", ""),
        proposer_key=raw.get("proposer", ""),
    )


def parse_event(raw: JSON) -> Event:
    weights = [WeightChange(w["name"], w["validator"], w["previous"], w["weight"]) for w in raw.get("weights", [])]

    return Event(
        height=raw["height"],
        index=raw["index"],
        kind=raw["kind"],
        reason=raw["reason"],
        validator=raw.get("name", ""),
        account=raw.get("account", ""),
        amount=raw["amount"],
        raw=raw,
        loss=raw.get("loss", 0),
        percent=raw.get("percent", 0),
        due=raw.get("due", 0),
        offense=raw.get("offense", 0),
        weights=tuple(weights),
        time=raw.get("time", ""),
        validator_key=raw.get("validator", ""),
    )


def parse_delegation(raw: JSON) -> Delegation:
    unbondings = tuple(Unbonding(entry["amount"], entry["due"]) for entry in raw["unbonding"])

    return Delegation(
        validator=raw["name"],
        pending=raw["pending"],
        tokens=raw["tokens"],
        unbonding=sum(entry.amount for entry in unbondings),
        raw=raw,
        exiting=raw["exiting"],
        unbondings=unbondings,
        state=raw["state"],
        shares=int(raw["shares"]),
        validator_key=raw["validator"],
    )
