"""Leaves the network of a surrounding posnet up as the tests have found it."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from ._errors import PosnetError
from .testing import Checkpoint, Network

if sys.platform == "win32":
    import msvcrt
else:
    import fcntl

# The position of the locked byte on Windows. It is beyond the end of the file, which other processes must still read.
_LOCK_OFFSET = 1 << 20


class Attachment:
    """There is one for all overrides of prepared_network, because they can attach to only one network."""

    def __init__(self) -> None:
        self._users = 0  # the fixtures that are set up
        self._found: tuple[Network, Checkpoint] | None = None  # the chain before the first preparation
        self._has_turns = False
        self._lock: ExitStack | None = None

    def add_user(self) -> None:
        self._users += 1

    def save(self, network: Network) -> None:
        """Precedes the preparation. If it fails, begin_turn tries again, and reports the error."""
        if _is_shared(network) and not self._found:
            with suppress(PosnetError):
                self._found = network, network._save(warns=True)[0]

    def lock(self, network: Network) -> None:
        """Fails if the tests of another process take turns on the network."""
        if _is_shared(network) and not self._lock:
            lock = ExitStack()
            lock.enter_context(_locking(network._program.control_file()))
            self._lock = lock

    def begin_turn(self, network: Network) -> None:
        if _is_shared(network):
            self.lock(network)
            self._found = self._found or (network, network._save(warns=True)[0])
            self._has_turns = True

    def remove_user(self) -> None:
        """Follows the teardown of a prepared_network. Without a turn, the chain keeps what the fixtures have seeded."""
        self._users -= 1
        if self._users:
            return

        found, has_turns, lock = self._found, self._has_turns, self._lock
        self._found, self._has_turns, self._lock = None, False, None

        with lock or ExitStack():
            if found:
                _finish(*found, goes_back=has_turns)


def _is_shared(network: Network) -> bool:
    return network.is_attached and network.can_revert


def _finish(network: Network, found: Checkpoint, *, goes_back: bool) -> None:
    """Uses the program directly, because the fixture has usually closed the network."""
    program = network._program
    if found.name not in program.checkpoints():  # a reset has deleted it
        return

    if goes_back:
        network._end_calls("Reverted", "the network was reverted to its state before the tests")
        program.run("revert", "--", found.name, warns=False)
        network._update_nodes()
    program.run("checkpoint", "delete", "--", found.name)


@contextmanager
def _locking(path: Path) -> Iterator[None]:
    """The system releases the lock of a killed process. On a file system without locks, nothing is detected."""
    with path.open("rb") as file:
        try:
            if sys.platform == "win32":
                file.seek(_LOCK_OFFSET)
                msvcrt.locking(file.fileno(), msvcrt.LK_NBLCK, 1)
            else:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError):
            raise PosnetError(
                "Attached",
                "another test process reverts the network of posnet up, which would undo the work of this one: "
                "run pytest without -n, or without posnet up, so that each process starts its own network",
            ) from None
        except OSError:
            pass

        try:
            yield
        finally:
            if sys.platform != "win32":
                with suppress(OSError):
                    fcntl.flock(file, fcntl.LOCK_UN)  # a forked child may keep the file open
