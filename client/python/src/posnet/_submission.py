"""Sends a record so that it takes effect at most once."""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeVar

from ._accounts import Key
from ._arguments import check_callback
from ._clock import has_expired, monotonic, signed_time, unsigned_time
from ._connections import outside_call
from ._errors import DroppedError, NotFoundError, NotYetError, PosnetError, RejectedError, UnknownOutcomeError
from ._funds import check_funds
from ._node import describe_progress, retry
from ._origin import Origin
from ._pages import read_history
from ._records import is_signed_by_sender, record_id, sign
from ._results import JSON, Record, parse_record
from ._senders import lock_sender

# Seconds that a record waits for a lower nonce, which may be on its way from another node.
_GAP_TIMEOUT = 1

# How often a mint is repeated with another time. The refused time may be from a node with another clock.
_MAX_TIME_REFUSALS = 3

OnPending = Callable[[JSON], object]

T = TypeVar("T")


class Submission:
    """One call that sends or resolves a record.

    Invariant: of all versions of the record that it has signed, only the pending one can be in a block. It signs
    another only if the node has refused the first attempt, or a block has another record with the same nonce.
    """

    def __init__(self, origin: Origin, key: Key | None, on_pending: OnPending | None = None) -> None:
        check_callback("on_pending", on_pending)

        self._origin = origin
        self._node = origin.node
        self._key = key
        self._on_pending = on_pending

        self._template: JSON = {}  # empty in resolve, which never signs the record again
        self._pending: JSON = {}  # empty while no node can have the record
        self._drop: DroppedError | None = None  # why the node has dropped it; it is being canceled
        self._gap_since: float | None = None
        self._status: JSON = {}  # of the node, at the start of this step
        self._time_refusals = 0

    def send(self, template: JSON, timeout: float) -> Record:
        """Returns the record when it is final."""
        self._template = template
        return self._run(self._step_to_block, timeout)

    def submit(self, template: JSON, timeout: float) -> JSON:
        """Returns the pending record when the node has it."""
        self._template = template
        return self._run(self._step_to_pool, timeout)

    def resolve(self, pending: JSON, timeout: float) -> Record:
        self._pending = pending
        if self._key and self._key.account != self._record["sender"]:
            raise ValueError(f"the key of {self._key.account} has not signed this record: use that of its sender")
        if pending["networkId"] != self._node.network_id:
            message = f"it belongs to the network {pending['networkId']}, not {self._node.network_id}"
            raise UnknownOutcomeError("Reset", message, record_id(self._record), pending)

        # The original may be in a block, so a changed copy must not count as dropped.
        if "nonce" in self._record and not is_signed_by_sender(self._record, pending["networkId"]):
            raise ValueError("the pending record is damaged: its signature is wrong")

        return self._run(self._step_to_block, timeout)

    @property
    def _record(self) -> JSON:
        record: JSON = self._pending["record"]
        return record

    def _run(self, step: Callable[[], T], timeout: float) -> T:
        try:
            return retry(step, timeout)
        except PosnetError as error:
            if not self._pending:
                raise
            raise UnknownOutcomeError(error.reason, str(error), record_id(self._record), self._pending) from error

    def _step_to_block(self) -> Record:
        self._status = self._origin.status()
        if self._pending:
            found = self._look_up()
        else:
            self._submit(reserves_tokens=False)
            found = self._await_block()

        if found["state"] == "committed":
            return parse_record(found)

        if found["state"] == "pooled":
            self._drop = None
            if found.get("reasonCode") == "NonceGap":
                self._close_gap()
        else:
            self._recover(found)

        raise NotYetError("NotYet", found.get("reason") or f"it waits for a block: {describe_progress(self._status)}")

    def _step_to_pool(self) -> JSON:
        self._status = self._origin.status()
        if not self._pending:
            self._submit(reserves_tokens=True)
            return self._pending

        found = self._look_up()
        if found["state"] in ("pooled", "committed"):
            return self._pending

        self._recover(found)
        raise NotYetError("NotYet", found.get("reason") or "the node has not confirmed it")

    def _confirm_history(self) -> None:
        """Follows a wait of any length. With HTTP, no closed connection reveals a revert."""
        self._status = self._origin.status()
        self._origin.check()

    def _submit(self, *, reserves_tokens: bool) -> None:
        self._origin.check()
        if self._key:
            self._submit_signed(self._key, reserves_tokens)
        else:
            self._submit_unsigned()

    def _submit_signed(self, key: Key, reserves_tokens: bool) -> None:
        cost = 0 if self._template.get("type") == "undelegate" else self._template["amount"]

        with lock_sender(self._node, key.account, self._confirm_history) as sender:
            height = self._node.height  # before the nonce is read, so no block up to it has used that nonce
            account = check_funds(self._node, sender, key.account, cost, counts_income=reserves_tokens)

            nonce = account["pendingNonce"]
            if reserves_tokens:
                sender.pooled_costs[nonce] = 0 if self._template.get("receiver") == key.account else cost

            record = {**self._template, "t": signed_time(self._status), "nonce": nonce}
            self._merge_new(sign(record, key, self._node.network_id), height)

    def _submit_unsigned(self) -> None:
        while True:
            record = {**self._template, "t": unsigned_time(self._status)}
            try:
                self._merge_new(record, self._node.height)
                return
            except RejectedError as error:
                if error.reason != "TimeOutOfRange" or self._time_refusals == _MAX_TIME_REFUSALS:
                    raise

            self._time_refusals += 1
            self._status = self._origin.status()

    def _merge_new(self, record: JSON, height: int) -> None:
        """Sends a record for the first time. No block up to the height can have its nonce."""
        pending = {"networkId": self._node.network_id, "height": height, "record": record}
        if self._node.reverts:
            pending["reverts"] = self._node.reverts
        if self._on_pending:
            with outside_call():
                self._on_pending(copy.deepcopy(pending))
            self._confirm_history()

        with self._writing():
            self._expose(pending)

    @contextmanager
    def _writing(self) -> Iterator[None]:
        """Surrounds a merge, and reports the reset or revert for which the node has refused it."""
        try:
            with self._origin.writing():
                yield
        except RejectedError as error:
            if error.reason == "Forbidden":
                self._confirm_history()
            raise

    def _expose(self, pending: JSON) -> None:
        # Only a refusal shows that no node has the record. A node that stops can forward it and then report an error.
        self._pending = pending
        try:
            self._node.merge(pending["record"], pending.get("reverts", 0))
        except PosnetError as error:
            if isinstance(error, RejectedError) or error.reason in ("TooManyRequests", "LineFull"):
                self._pending = {}
            if error.reason == "NonceConflict":
                raise NotYetError(error.reason, str(error)) from None
            raise

    def _merge(self, record: JSON) -> None:
        """Sends the pending record again, or another on its behalf."""
        self._node.check_history(self._pending.get("reverts", 0))
        with self._writing():
            self._node.merge(record, self._pending.get("reverts", 0))

    def _await_block(self) -> JSON:
        with suppress(PosnetError):
            return self._node.request_after_block("record", id=record_id(self._record), times=True)

        raise NotYetError("NotYet", f"it waits for a block: {describe_progress(self._status)}")

    def _look_up(self) -> JSON:
        try:
            return self._node.request("record", id=record_id(self._record), times=True)
        except NotFoundError:
            return {"state": "missing"}

    def _recover(self, found: JSON) -> None:
        # To send a record from before a revert would repeat a part of the discarded history. The node can have
        # restarted since the beginning of this step.
        status = self._origin.status()
        self._node.check_history(self._pending.get("reverts", 0))

        if "nonce" in self._record:
            self._recover_signed(found)
        elif has_expired(self._record, status):
            self._settle_expired(status)
        else:
            self._resend(found)

    def _settle_expired(self, status: JSON) -> None:
        """Gives up an unsigned record that no block after the status can include, unless an earlier one may have it."""
        # In this order: since the last lookup, a block or backfill can have brought the record. And the node can prune
        # that block before it responds to this one.
        if self._look_up()["state"] in ("pooled", "committed"):
            return
        latest = self._origin.status()
        self._node.check_history(self._pending.get("reverts", 0))

        first, oldest = self._pending["height"] + 1, max(status["oldest"], latest["oldest"])
        if oldest <= first:
            self._pending = {}
            raise DroppedError("Expired", "the record has expired without a block: send a new one")

        blocks = f"it may be in the blocks {first} to {oldest - 1}"
        if self._node.prefer_block(first) or latest["oldest"] <= first:
            return  # the next step looks it up in all of them
        if latest.get("backfill", {}).get("active"):
            raise NotYetError("Backfilling", f"{blocks}, which the node is still fetching")
        raise RejectedError("Pruned", f"{blocks}, which the node has pruned: only a node that has kept them can tell")

    def _resend(self, found: JSON) -> None:
        """Sends the same bytes again, which count once. It raises DroppedError if this node does not want them."""
        if found["state"] == "dropped":
            raise DroppedError(found.get("reasonCode", "Rejected"), found["reason"])

        try:
            self._merge(self._record)
        except RejectedError as error:
            if error.reason != "NonceConflict":
                raise DroppedError(error.reason, str(error)) from None

    def _recover_signed(self, found: JSON) -> None:
        """Handles a record that this node lacks. Others can have it, so only a block with its nonce settles it."""
        account = self._node.request("balance", account=self._record["sender"])
        if account["nonce"] > self._record["nonce"]:
            self._settle()
        elif account["pendingNonce"] <= self._record["nonce"]:
            try:
                self._resend(found)
            except DroppedError as error:
                if not self._key:
                    raise DroppedError(error.reason, f"{error}; resolve needs the key to cancel it") from None
                self._drop = error
                self._use_nonce(self._key, account["pendingNonce"])

    def _settle(self) -> None:
        """Gives the record up if another has its nonce. Its mere absence proves nothing: nodes lag and prune."""
        sender, nonce = self._record["sender"], self._record["nonce"]
        history = read_history(self._node.request, sender, self._pending["height"] + 1)
        owner = next((r for r in history if r.sender == sender and r.nonce == nonce), None)
        if not owner or owner.id == record_id(self._record):
            return

        self._pending = {}
        self._gap_since = None
        if self._drop:
            raise self._drop

        message = f"another record has used the nonce {nonce}, in block {owner.height}"
        if self._template:
            raise NotYetError("NonceConflict", message)  # the next step signs it again
        raise DroppedError("NonceConflict", message)

    def _close_gap(self) -> None:
        """Replaces a lost record with a lower nonce. To sign this one again with that nonce would pay twice."""
        self._gap_since = self._gap_since or monotonic()
        if not self._key or monotonic() - self._gap_since < _GAP_TIMEOUT:
            return

        missing = self._node.request("balance", account=self._key.account)["pendingNonce"]
        if missing < self._record["nonce"]:
            self._use_nonce(self._key, missing)

    def _use_nonce(self, key: Key, nonce: int) -> None:
        """Sends a record without an effect. A reading is valid on every network, and needs no tokens."""
        reading = {
            "type": "reading",
            "author": key.account,
            "bpm": 0,
            "nonce": nonce,
            "t": signed_time(self._status),
        }
        try:
            self._merge(sign(reading, key, self._node.network_id))
        except RejectedError as error:
            if error.reason != "NonceConflict":  # another record serves the purpose
                raise
