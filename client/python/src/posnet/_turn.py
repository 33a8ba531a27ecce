"""The time in which one test of pytest has the shared network."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from ._writers import abandon_threads
from .testing import Checkpoint, Network

# The names of the checkpoints that tests have saved, and that a variable still referred to at their end.
_leftovers: WeakKeyDictionary[Network, set[str]] = WeakKeyDictionary()

# The items whose setup or call has failed in their current run.
failed_tests: WeakSet[Any] = WeakSet()


class Turn:
    """Ends what a test has begun. Create it before the test's fixtures run."""

    def __init__(self, item: Any) -> None:
        self._item = item
        self._other_threads = set(threading.enumerate())
        self._ending: tuple[Network, Callable[[], None]] | None = None
        self._cleanup = ExitStack()

    def begin(self, network: Network, revert: Callable[[], None]) -> None:
        self._ending = network, revert

    def delete_later_checkpoints(self, network: Network) -> None:
        self._cleanup.enter_context(_deleting_checkpoints(network))

    def keep_threads(self, threads: set[threading.Thread]) -> None:
        """Exempts the threads of a fixture that outlasts the test."""
        self._other_threads |= threads

    def end(self) -> None:
        """Does nothing if the turn has not begun, or has ended already."""
        ending, self._ending = self._ending, None
        if not ending:
            return

        network, revert = ending
        file = getattr(getattr(self._item, "module", None), "__file__", "")  # a doctest has no module
        threads = set(threading.enumerate()) - self._other_threads

        with self._cleanup:
            if self._item in failed_tests:  # the threads of a passed test can be the application under test
                abandon_threads(threads, network.client.network_id, self._item.nodeid, file)
            revert()


@contextmanager
def _deleting_checkpoints(network: Network) -> Iterator[None]:
    """Deletes the checkpoints of a test. One without a name stays while a variable refers to it, for a later test."""
    named: set[str] = set()
    unnamed = _leftovers.setdefault(network, set())

    def note(saved: Checkpoint, is_named: bool) -> None:
        (named if is_named else unnamed).add(saved.name)

    network._on_checkpoint = note
    try:
        yield
    finally:
        network._on_checkpoint = None

    unused = named | unnamed.difference(network._checkpoints)
    unnamed -= unused
    for name in unused & network._program.checkpoints():
        network.delete_checkpoint(name)
