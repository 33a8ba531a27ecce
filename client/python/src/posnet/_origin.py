"""Ties a call to the chain on which it began."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from weakref import WeakSet

from ._errors import PosnetError, ResetError
from ._node import Node
from ._process_local import ProcessLocal
from ._results import JSON
from ._writers import admit_write

# The condition guards the set, and what end_calls uses of its members.
_changed = ProcessLocal(threading.Condition)
_origins: ProcessLocal[WeakSet[Origin]] = ProcessLocal(WeakSet)


class Origin:
    """The history of one call: that of its first status. Until then, the client may have missed a revert."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self._reverts: int | None = None
        self._ending: tuple[str, str] | None = None  # the arguments of ResetError
        self._is_writing = False
        self._thread = threading.get_ident()
        self._interrupt: Callable[[], object] | None = None

        with _changed.get():
            _origins.get().add(self)

    def status(self) -> JSON:
        """Is like Node.status. The first response selects the history."""
        self._check_running()
        status = self.node.status()
        if self._reverts is None:
            self._reverts = self.node.reverts

        return status

    def check(self) -> None:
        """Fails if the client knows that the chain was replaced."""
        self._check_running()
        if self._reverts is not None:
            self.node.check_history(self._reverts)

    def _check_running(self) -> None:
        if self._ending:
            raise ResetError(*self._ending)

    @contextmanager
    def writing(self) -> Iterator[None]:
        """Surrounds a request that changes the chain. On a new connection, a slow one could reach the next."""
        with _changed.get():
            self.check()
            admit_write(self.node.network_id)
            self._is_writing = True

        try:
            yield
        except PosnetError:
            self._check_running()
            raise
        finally:
            with _changed.get():
                self._is_writing = False
                self._interrupt = None
                _changed.get().notify_all()

    def on_end(self, interrupt: Callable[[], object]) -> None:
        """Sets how end_calls shortens the current request."""
        with _changed.get():
            self._interrupt = interrupt
            if self._ending:
                interrupt()

    @staticmethod
    def end_calls(node: Node, reason: str, message: str) -> None:
        """Ends the running calls of a client, and returns when none of them can change the chain."""
        with _changed.get():
            running = [origin for origin in _origins.get() if origin.node is node]
            for origin in running:
                origin._ending = (reason, message)
                if origin._interrupt:
                    origin._interrupt()

            # A call of this thread is not writing, but a signal, as of pytest-timeout, can have left it marked so.
            others = [origin for origin in running if origin._thread != threading.get_ident()]
            _changed.get().wait_for(lambda: not any(origin._is_writing for origin in others))
