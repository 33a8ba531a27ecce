"""The methods that applications call."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import TYPE_CHECKING, Any, Literal, SupportsIndex, overload

from ._accounts import GENESIS, Key, parse_account, parse_key
from ._arguments import (
    DEFAULT_TIMEOUT,
    check_after,
    check_integer,
    check_kinds,
    check_limit,
    check_start,
    check_text,
    check_timeout,
    excerpt,
)
from ._bookmark import OnHeight
from ._connections import sharing_connection
from ._errors import NotFoundError, NotYetError, RejectedError
from ._node import Node, create_node, describe_progress, retry
from ._origin import Origin
from ._pages import read_events, read_history, recent_height
from ._results import JSON, Block, Delegation, Event, Record, parse_block, parse_delegation, parse_event, parse_record
from ._submission import OnPending, Submission

if TYPE_CHECKING:
    from ._stream import Stream

# The height and the index of a record or an event.
Position = tuple[SupportsIndex, SupportsIndex]


class Client:
    """A client of a network. All methods block. Threads can share it, and it can be pickled for other processes.

    The default is POSNET_URLS, or else POSNET_URL, or else 127.0.0.1:9000. With a list of addresses, the client leaves
    a node that stops or is cut off. A node must respond now. Later, each call retries for `timeout` seconds. With
    `network_id`, a node of any other chain is a ResetError.
    """

    def __init__(
        self,
        address: str | Sequence[str] | Node | None = "",
        *,
        network_id: str | None = "",
        timeout: float | None = DEFAULT_TIMEOUT,
    ) -> None:
        __tracebackhide__ = True  # pytest would print the address with its password

        network_id = check_text("network_id", network_id or "")
        self.timeout = check_timeout(timeout)
        self._node = address if isinstance(address, Node) else create_node(address, network_id)
        self.network_id: str = self._node.status()["networkId"]

    def __repr__(self) -> str:
        return f"<Client of {self._node.address}>"

    # Sending

    @overload
    def transfer(
        self,
        key: Key | str,
        receiver: Key | str,
        amount: SupportsIndex,
        data: str | bytes | None = ...,
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[True] = ...,
    ) -> Record: ...
    @overload
    def transfer(
        self,
        key: Key | str,
        receiver: Key | str,
        amount: SupportsIndex,
        data: str | bytes | None = ...,
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[False],
    ) -> JSON: ...
    def transfer(
        self,
        key: Key | str,
        receiver: Key | str,
        amount: SupportsIndex,
        data: str | bytes | None = b"",
        *,
        on_pending: OnPending | None = None,
        wait: bool = True,
    ) -> Record | JSON:
        """Pays at most once, and returns the record when it is final.

        After UnknownOutcomeError, call resolve. After any other PosnetError, nothing was paid. To survive a crash,
        store the argument of `on_pending` for resolve: it runs before the record or a replacement is sent.

        With `wait=False`, it returns the pending record once the node has it. Pass that to resolve to wait later.
        """
        origin = Origin(self._node)
        if data is not None and not isinstance(data, (str, bytes, bytearray)):
            raise TypeError(f"data is {excerpt(data)}: it must be a string or bytes")

        minimum = 0 if data else 1
        record: JSON = {"receiver": parse_account(receiver), "amount": check_integer("amount", amount, minimum)}
        if data:
            record["data"] = (data.encode() if isinstance(data, str) else data).hex()

        return self._send(origin, parse_key(key), record, on_pending, wait)

    @overload
    def mint(
        self,
        receiver: Key | str,
        amount: SupportsIndex,
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[True] = ...,
    ) -> Record: ...
    @overload
    def mint(
        self, receiver: Key | str, amount: SupportsIndex, *, on_pending: OnPending | None = ..., wait: Literal[False]
    ) -> JSON: ...
    def mint(
        self, receiver: Key | str, amount: SupportsIndex, *, on_pending: OnPending | None = None, wait: bool = True
    ) -> Record | JSON:
        """Requests tokens from the faucet, and waits as transfer does."""
        origin = Origin(self._node)
        record = {"receiver": parse_account(receiver), "amount": check_integer("amount", amount)}
        return self._send(origin, None, record, on_pending, wait)

    @overload
    def delegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex,
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[True] = ...,
    ) -> Record: ...
    @overload
    def delegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex,
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[False],
    ) -> JSON: ...
    @sharing_connection()
    def delegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex,
        *,
        on_pending: OnPending | None = None,
        wait: bool = True,
    ) -> Record | JSON:
        """Bonds tokens to the validator with this name or key at the end of the epoch. It waits as transfer does."""
        origin = Origin(self._node)
        record = {"type": "delegate", "amount": check_integer("amount", amount)}
        record["validator"] = self._find_validator(origin, validator)["key"]

        return self._send(origin, parse_key(key), record, on_pending, wait)

    @overload
    def undelegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex | Literal["all"],
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[True] = ...,
    ) -> Record: ...
    @overload
    def undelegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex | Literal["all"],
        *,
        on_pending: OnPending | None = ...,
        wait: Literal[False],
    ) -> JSON: ...
    @sharing_connection()
    def undelegate(
        self,
        key: Key | str,
        validator: str,
        amount: SupportsIndex | Literal["all"],
        *,
        on_pending: OnPending | None = None,
        wait: bool = True,
    ) -> Record | JSON:
        """Starts to unbond tokens. It waits for the record as transfer does, but not for the payout."""
        origin = Origin(self._node)
        is_all = isinstance(amount, str) and amount == "all"  # numpy compares its numbers with strings in other ways
        share = {"all": True} if is_all else {"amount": check_integer("amount", amount)}
        record = {"type": "undelegate", "validator": self._find_validator(origin, validator)["key"], **share}

        return self._send(origin, parse_key(key), record, on_pending, wait)

    def resolve(self, pending: JSON, key: Key | str | None = None) -> Record:
        """Waits until a pending record is final, and sends it if the node lacks it.

        It is safe to repeat. It needs the sender's key only to cancel a record that the node has dropped.
        """
        if not isinstance(pending, dict) or not pending.keys() >= {"networkId", "height", "record"}:
            raise TypeError(
                "nothing to resolve: pass the result of a call with wait=False, "
                "UnknownOutcomeError.pending, or the argument of on_pending"
            )

        return Submission(Origin(self._node), parse_key(key) if key else None).resolve(pending, self.timeout)

    def _send(
        self, origin: Origin, key: Key | None, record: JSON, on_pending: OnPending | None, wait: bool
    ) -> Record | JSON:
        template = {"sender": key.account if key else GENESIS, **record}
        submission = Submission(origin, key, on_pending)

        return submission.send(template, self.timeout) if wait else submission.submit(template, self.timeout)

    # Reading

    def call(self, op: str, /, **args: Any) -> JSON:
        """Returns the response of an operation of docs/api.md that only reads."""
        if op == "merge":
            raise ValueError("call repeats its request, so a merge could pay twice: use transfer or mint")

        return retry(lambda: self._node.read(op, **args), self.timeout)

    def status(self) -> JSON:
        """Returns the state of the node and its chain."""
        return retry(self._node.status, self.timeout)

    def height(self) -> int:
        """Returns the height of the newest block, which is 0 on a new chain."""
        self.status()
        return self._node.height

    @sharing_connection()
    def balance(self, account: Key | str) -> int:
        """Returns the tokens that an account can spend."""
        return int(self.call("balance", account=self._find_account(account))["balance"])

    @sharing_connection()
    def block(self, height: SupportsIndex) -> Block:
        """Returns a block, or raises NotYetError. The first has height 1."""
        height = check_integer("height", height)
        self._require_height(height, self.status())

        return parse_block(self.call("block", height=height, ids=True, times=True))

    @sharing_connection()
    def record(self, record_id: str) -> Record:
        """Returns a final record. No error of this method makes it safe to pay again: only resolve decides that."""
        try:
            found = self.call("record", id=record_id, times=True)
        except NotFoundError as error:
            status = self.status()
            if status["oldest"] > 1 and status.get("backfill", {}).get("active"):
                raise NotYetError("Backfilling", str(error)) from None
            if status["oldest"] > 1:
                raise RejectedError("Pruned", str(error)) from None
            found = self.call("record", id=record_id, times=True)  # backfill can have ended since the first lookup

        if found["state"] == "pooled":
            raise NotYetError("NotYet", f"record {record_id} waits for a block")
        if found["state"] == "dropped":
            raise NotFoundError("NotFound", f"this node has dropped record {record_id}: {found['reason']}")

        return parse_record(found)

    @sharing_connection()
    def history(self, account: Key | str, *, start: SupportsIndex | None = 1, limit: int | None = None) -> list[Record]:
        """Returns the records of an account since the height `start`, the newest first."""
        first = check_start(start)
        self._require_height(first - 1, self.status())
        key = self._find_account(account)

        def attempt() -> list[Record]:
            try:
                return list(islice(read_history(self.call, key, first), check_limit(limit)))
            except NotYetError:  # the node is still fetching or indexing older blocks
                self._node.prefer_block(first)
                raise
            except RejectedError as error:
                if error.reason != "Pruned":
                    raise
                advice = f"start at a recent height, such as start={recent_height(self._node.status())}"
                raise RejectedError("Pruned", f"{error}; {advice}") from None

        return retry(attempt, self.timeout)

    @sharing_connection()
    def validator(self, name_or_key: str) -> JSON:
        """Returns a validator's entry in the operation staking, or without staking in validators."""
        return self._find_validator(self._node, name_or_key)

    def _find_validator(self, source: Node | Origin, name_or_key: str) -> JSON:
        check_text("validator", name_or_key)
        op = "staking" if "staking" in retry(source.status, self.timeout)["params"] else "validators"
        validators: list[JSON] = self.call(op)["validators"]

        matches = [v for v in validators if v["name"] == name_or_key or v["key"] == name_or_key.lower()]
        if not matches:
            names = ", ".join(sorted(v["name"] for v in validators))
            raise NotFoundError("NotFound", f"there is no validator {excerpt(name_or_key)}: the network has {names}")

        return min(matches, key=lambda v: v.get("state") == "removed")  # a new validator can reuse a name

    def _find_account(self, account: Key | str) -> str:
        """Also accepts the name of a validator. Payments do not, because the node could then redirect them."""
        try:
            return parse_account(account)
        except ValueError as error:
            try:
                return str(self.validator(str(account))["key"])
            except NotFoundError:
                raise ValueError(f"{error}; no validator has that name either") from None

    @sharing_connection()
    def delegations(self, account: Key | str) -> list[Delegation]:
        """Returns an entry for each validator with which the account has tokens."""
        response = self.call("delegations", account=self._find_account(account))
        return [parse_delegation(entry) for entry in response["delegations"]]

    @sharing_connection()
    def events(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: SupportsIndex | None = 1,
        end: SupportsIndex | None = None,
    ) -> list[Event]:
        """Returns the matching events from the height `start` up to and including `end`, the oldest first."""
        start = check_start(start)
        end = None if end is None else check_integer("end", end, start)
        query = {**self._event_query(kinds, validator, account), "from": start, "to": end}
        self._require_height(end or start - 1, self.status())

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
            query["kinds"] = check_kinds(kinds)
        if account is not None:
            query["account"] = self._find_account(account)

        return query

    def _require_height(self, height: int, status: JSON) -> None:
        if height > self._node.height:
            raise NotYetError("NotYet", f"there is no block {height} yet: {describe_progress(status)}")

    # Following

    def wait_height(self, height: SupportsIndex, *, timeout: float | None = DEFAULT_TIMEOUT) -> None:
        """Waits until the chain has this block."""
        wanted = check_integer("height", height, 0)
        reverts: int | None = None  # at the first response

        def attempt() -> None:
            nonlocal reverts
            status = self._node.status()
            if reverts is None:
                reverts = self._node.reverts

            self._node.check_history(reverts)
            self._require_height(wanted, status)

        retry(attempt, check_timeout(timeout))

    def follow_blocks(
        self, *, start: SupportsIndex | None = 1, bookmark: str | None = None, timeout: float | None = None
    ) -> Iterator[Block]:
        """Yields each block since the height `start`, once and in order, also across lost connections.

        It waits for new blocks forever, or raises an error after `timeout` seconds without one. To resume, pass the
        `bookmark` of the last item, which overrides `start`. If its block is gone, that raises ResetError.
        """
        return self._stream("blocks", {}, timeout).items(parse_block, self._first_position(bookmark, start, None))

    def follow_records(
        self,
        account: Key | str | None = None,
        *,
        start: SupportsIndex | None = 1,
        after: Position | None = None,
        bookmark: str | None = None,
        on_height: OnHeight | None = None,
        timeout: float | None = None,
    ) -> Iterator[Record]:
        """Yields records as follow_blocks does. `after` is the height and the index of the record before the first.

        `on_height(height, bookmark)` reports progress also without records, so that pruning does not overtake it.
        """
        query = {} if account is None else {"account": self._find_account(account)}
        first = self._first_position(bookmark, start, after)
        return self._stream("records", query, timeout, on_height).items(parse_record, first)

    def follow_events(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: SupportsIndex | None = 1,
        after: Position | None = None,
        bookmark: str | None = None,
        on_height: OnHeight | None = None,
        timeout: float | None = None,
    ) -> Iterator[Event]:
        """Yields the matching events as follow_records does."""
        query = self._event_query(kinds, validator, account)
        first = self._first_position(bookmark, start, after)
        return self._stream("events", query, timeout, on_height).items(parse_event, first)

    def _first_position(self, bookmark: str | None, start: object, after: Position | None) -> str | tuple[int, int]:
        if bookmark:
            return check_text("bookmark", bookmark)
        if after is None:
            return check_start(start), 0

        height, index = check_after(after)
        self._require_height(height, self.status())  # a position from before a reset would skip items
        return max((check_start(start), 0), (height, index + 1))

    def _stream(self, topic: str, query: JSON, timeout: float | None, on_height: OnHeight | None = None) -> Stream:
        from ._stream import Stream  # only now, so that examples/python/send.py runs without websockets

        return Stream(self._node, topic, query, timeout, on_height)
