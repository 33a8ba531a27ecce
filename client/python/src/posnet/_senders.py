"""What the threads of a process share about an account that sends records."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._connections import close_shared
from ._errors import NotYetError
from ._node import REQUEST_TIMEOUT, Node
from ._process_local import ProcessLocal
from ._results import JSON

# Above this number, all senders are forgotten. That costs at most a nonce conflict, or a later report of an overdraft.
_MAX_SENDERS = 10_000


class Sender:
    def __init__(self) -> None:
        self.lock = threading.RLock()  # on_pending can send with the same key
        self.pooled_costs: dict[int, int] = {}  # by nonce: the tokens of each record that was sent without waiting

    def reserved_tokens(self, account: JSON) -> int:
        """Returns what the pooled records will spend, given the response of the operation balance."""
        pooled = range(account["nonce"], account["pendingNonce"])
        costs = self.pooled_costs

        # A long loop would copy all its costs for each record.
        if costs and not (min(costs) in pooled and max(costs) in pooled):
            self.pooled_costs = {nonce: cost for nonce, cost in costs.items() if nonce in pooled}

        return sum(self.pooled_costs.values())


_senders: ProcessLocal[dict[tuple[str, str, str], Sender]] = ProcessLocal(dict)


@contextmanager
def lock_sender(node: Node, account: str, after_wait: Callable[[], None]) -> Iterator[Sender]:
    """Lets one thread at a time read the next nonce from a node and use it, also with different clients."""
    senders = _senders.get()
    if len(senders) > _MAX_SENDERS:
        senders.clear()

    sender = senders.setdefault((node.address.http_url, node.network_id, account), Sender())
    is_queued = not sender.lock.acquire(blocking=False)
    if is_queued:
        close_shared()
        if not sender.lock.acquire(timeout=REQUEST_TIMEOUT):
            raise NotYetError("NotYet", f"other threads are still sending records of the account {account}")

    try:
        if is_queued:
            after_wait()
        yield sender
    finally:
        sender.lock.release()
