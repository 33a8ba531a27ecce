"""The methods that applications call."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Any, Literal

from ._accounts import GENESIS, Key, parse_account, parse_key
from ._errors import NotFoundError, NotYetError, RejectedError
from ._node import Node, describe_progress, retry
from ._pages import read_events, read_history
from ._records import MAX_INTEGER
from ._results import JSON, Block, Delegation, Event, Record, parse_block, parse_delegation, parse_event, parse_record
from ._submission import OnPending, Submission

# Seconds, as in the other clients: enough for the restart of a node.
DEFAULT_TIMEOUT = 60


class Client:
    """A client of one node. All methods block, and threads can share it.

    The default address is POSNET_URL, or else 127.0.0.1:9000. The node must respond now. Later, each call retries
    for `timeout` seconds. With `network_id`, a node of any other chain is a ResetError.
    """

    def __init__(self, address: str | Node = "", *, network_id: str = "", timeout: float = DEFAULT_TIMEOUT) -> None:
        address = address or os.environ.get("POSNET_URL") or "127.0.0.1:9000"

        self.timeout = timeout
        self._node = address if isinstance(address, Node) else Node(address, network_id)
        self.network_id: str = self._node.status()["networkId"]

    # Sending

    def transfer(
        self,
        key: Key | str,
        receiver: Key | str,
        amount: int,
        data: str | bytes = b"",
        *,
        on_pending: OnPending | None = None,
    ) -> Record:
        """Pays at most once, and returns the record when it is final.

        After UnknownOutcomeError, call resolve. After any other PosnetError, nothing was paid. To survive a crash,
        store the argument of `on_pending` for resolve: it runs before the record or a replacement is sent.
        """
        if not isinstance(data, (str, bytes, bytearray)):
            raise TypeError(f"data is {data!r}: it must be a string or bytes")

        minimum = 0 if data else 1
        record: JSON = {"receiver": parse_account(receiver), "amount": check_integer("amount", amount, minimum)}
        if data:
            record["data"] = (data.encode() if isinstance(data, str) else data).hex()

        return self._send(parse_key(key), record, on_pending)

    def mint(self, receiver: Key | str, amount: int, *, on_pending: OnPending | None = None) -> Record:
        """Requests tokens from the faucet, and waits as transfer does."""
        record = {"receiver": parse_account(receiver), "amount": check_integer("amount", amount)}
        return self._send(None, record, on_pending)

    def delegate(self, key: Key | str, validator: str, amount: int, *, on_pending: OnPending | None = None) -> Record:
        """Bonds tokens to the validator with this name or key at the end of the epoch. It waits as transfer does."""
        record = {"type": "delegate", "amount": check_integer("amount", amount)}
        record["validator"] = self.validator(validator)["key"]

        return self._send(parse_key(key), record, on_pending)

    def undelegate(
        self, key: Key | str, validator: str, amount: int | Literal["all"], *, on_pending: OnPending | None = None
    ) -> Record:
        """Starts to unbond tokens. It waits for the record as transfer does, but not for the payout."""
        share = {"all": True} if amount == "all" else {"amount": check_integer("amount", amount)}
        record = {"type": "undelegate", "validator": self.validator(validator)["key"], **share}

        return self._send(parse_key(key), record, on_pending)

    def resolve(self, pending: JSON, key: Key | str | None = None) -> Record:
        """Continues to wait for a record with an unknown outcome, and sends it if the node lacks it.

        It is safe to repeat. It needs the sender's key only to cancel a record that the node has dropped.
        """
        if not isinstance(pending, dict) or not pending.keys() >= {"networkId", "height", "record"}:
            raise TypeError("nothing to resolve: pass UnknownOutcomeError.pending, or the argument of on_pending")

        return Submission(self._node, parse_key(key) if key else None).resolve(pending, self.timeout)

    def _send(self, key: Key | None, record: JSON, on_pending: OnPending | None) -> Record:
        sender = key.account if key else GENESIS
        return Submission(self._node, key, on_pending).send({"sender": sender, **record}, self.timeout)

    # Reading

    def call(self, op: str, /, **args: Any) -> JSON:
        """Returns the response of an operation of docs/api.md that only reads."""
        if op == "merge":
            raise ValueError("call repeats its request, so a merge could pay twice: use transfer or mint")

        def attempt() -> JSON:
            self._node.status()
            return self._node.request(op, **args)

        return retry(attempt, self.timeout)

    def status(self) -> JSON:
        """Returns the state of the node and its chain."""
        return retry(self._node.status, self.timeout)

    def height(self) -> int:
        """Returns the height of the newest block, which is 0 on a new chain."""
        self.status()
        return self._node.height

    def balance(self, account: Key | str) -> int:
        """Returns the tokens that an account can spend."""
        return int(self.call("balance", account=parse_account(account))["balance"])

    def block(self, height: int) -> Block:
        """Returns a block, or raises NotYetError. The first has height 1."""
        self._require_height(check_integer("height", height), self.status())
        return parse_block(self.call("block", height=height, ids=True, times=True))

    def record(self, record_id: str) -> Record:
        """Returns a final record. No error of this method makes it safe to pay again: only resolve decides that."""
        try:
            found = self.call("record", id=record_id, times=True)
        except NotFoundError as error:
            if self.status()["oldest"] > 1:
                raise RejectedError("Pruned", str(error)) from None
            raise

        if found["state"] == "pooled":
            raise NotYetError("NotYet", f"record {record_id} waits for a block")
        if found["state"] == "dropped":
            raise NotFoundError("NotFound", f"this node has dropped record {record_id}: {found['reason']}")

        return parse_record(found)

    def history(self, account: Key | str, *, start: int = 1, limit: int | None = None) -> list[Record]:
        """Returns the records of an account since the height `start`, the newest first."""
        self._require_height(check_integer("start", start) - 1, self.status())
        return list(islice(read_history(self.call, parse_account(account), start), limit))

    def validator(self, name_or_key: str) -> JSON:
        """Returns a validator's entry in the operation staking, or without staking in validators."""
        op = "staking" if "staking" in self.status()["params"] else "validators"
        validators: list[JSON] = self.call(op)["validators"]

        matches = [v for v in validators if v["name"] == name_or_key or v["key"] == name_or_key.lower()]
        if not matches:
            names = ", ".join(sorted(v["name"] for v in validators))
            raise NotFoundError("NotFound", f"there is no validator {name_or_key!r}: the network has {names}")

        return min(matches, key=lambda v: v.get("state") == "removed")  # a new validator can reuse a name

    def delegations(self, account: Key | str) -> list[Delegation]:
        """Returns an entry for each validator with which the account has tokens."""
        response = self.call("delegations", account=parse_account(account))
        return [parse_delegation(entry) for entry in response["delegations"]]

    def events(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: int = 1,
        end: int | None = None,
    ) -> list[Event]:
        """Returns the matching events from the height `start` up to and including `end`, the oldest first."""
        query = {**self._event_query(kinds, validator, account), "from": check_integer("start", start), "to": end}
        self._require_height(start - 1 if end is None else check_integer("end", end, start), self.status())

        return list(read_events(self.call, query))

    def _event_query(self, kinds: str | Sequence[str] | None, validator: str | None, account: Key | str | None) -> JSON:
        query: JSON = {"validator": validator}
        if validator is not None:
            try:
                self.validator(validator)
            except NotFoundError:
                if not any(read_events(self.call, query)):  # a former validator has events
                    raise

        if kinds is not None:
            query["kinds"] = [kinds] if isinstance(kinds, str) else list(kinds)
        if account is not None:
            query["account"] = parse_account(account)

        return query

    def _require_height(self, height: int, status: JSON) -> None:
        if height > self._node.height:
            raise NotYetError("NotYet", f"there is no block {height} yet: {describe_progress(status)}")

    # Following

    def wait_height(self, height: int, *, timeout: float = DEFAULT_TIMEOUT) -> None:
        """Waits until the chain has this block."""
        check_integer("height", height, 0)
        retry(lambda: self._require_height(height, self._node.status()), timeout)

    def follow_blocks(self, *, start: int = 1, timeout: float | None = None) -> Iterator[Block]:
        """Yields each block since the height `start`, once and in order, also across lost connections.

        It waits for new blocks forever, or raises an error after `timeout` seconds without one.
        """
        return map(parse_block, self._follow("blocks", {}, start, None, timeout))

    def follow_records(
        self,
        account: Key | str | None = None,
        *,
        start: int = 1,
        after: tuple[int, int] | None = None,
        timeout: float | None = None,
    ) -> Iterator[Record]:
        """Yields records as follow_blocks does. To resume, pass height and index of the last one as `after`."""
        query = {} if account is None else {"account": parse_account(account)}
        return map(parse_record, self._follow("records", query, start, after, timeout))

    def follow_events(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: int = 1,
        after: tuple[int, int] | None = None,
        timeout: float | None = None,
    ) -> Iterator[Event]:
        """Yields the matching events as follow_records does."""
        query = self._event_query(kinds, validator, account)
        return map(parse_event, self._follow("events", query, start, after, timeout))

    def _follow(
        self, topic: str, query: JSON, start: int, after: tuple[int, int] | None, timeout: float | None
    ) -> Iterator[JSON]:
        from ._stream import Stream  # only now, so that examples/python/send.py runs without websockets

        if timeout is not None and timeout <= 0:
            raise ValueError(f"timeout is {timeout}: it must be above 0, or None")

        position = (check_integer("start", start), 0)
        if after is not None:
            height, index = after
            self._require_height(height, self.status())  # a position from before a reset would skip items
            position = max(position, (height, index + 1))

        return Stream(self._node, topic, query, position, timeout).items()


def check_integer(name: str, value: object, minimum: int = 1) -> int:
    if not isinstance(value, int) or isinstance(value, bool):
        raise TypeError(f"{name} is {value!r}: it must be an integer")
    if not minimum <= value <= MAX_INTEGER:
        raise ValueError(f"{name} is {value}: it must be from {minimum} to {MAX_INTEGER}")

    return value
