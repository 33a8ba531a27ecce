"""Tells the pytest plugin who writes to a network from this process, and lets it stop the threads of a past test."""

from __future__ import annotations

import sys
import threading
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from types import FrameType

from ._errors import ResetError


@dataclass(frozen=True)
class _Leftover:
    """A function that was still running at the end of its test."""

    frame: FrameType
    network_id: str
    test: str


# The requests that could change a chain, by the id of its network.
writes: Counter[str] = Counter()

_leftovers: dict[threading.Thread, _Leftover] = {}


def admit_write(network_id: str) -> None:
    """Precedes each request that changes a chain."""
    check_thread(network_id)
    writes[network_id] += 1


def check_thread(network_id: str) -> None:
    """Fails within a function that a past test has left running."""
    leftover = _leftovers.get(threading.current_thread()) if _leftovers else None
    if leftover and leftover.network_id == network_id and leftover.frame in _walk(sys._getframe()):
        message = f"{leftover.test} has ended, so its thread cannot change the network: join the thread in the test"
        raise ResetError("Reverted", message)


def abandon_threads(threads: Iterable[threading.Thread], network_id: str, test: str, file: str) -> None:
    """Bars the timers among a test's threads from the network, and the functions of its file that they are running.

    A whole thread cannot be barred. Pools and servers start their workers on demand, and later tests use them again.
    """
    for ended in [thread for thread in _leftovers if not thread.is_alive()]:
        del _leftovers[ended]

    for thread in threads:
        stack = _walk(sys._current_frames().get(thread.ident or 0))
        frames = [f for f in stack if isinstance(thread, threading.Timer) or f.f_globals.get("__file__") == file]
        if frames:
            _leftovers[thread] = _Leftover(frames[-1], network_id, test)


def _walk(frame: FrameType | None) -> Iterator[FrameType]:
    """Yields a frame and its callers."""
    while frame:
        yield frame
        frame = frame.f_back
