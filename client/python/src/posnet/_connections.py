"""HTTP connections to this host that stay open. All clients of a process share them, so a client has nothing to close.

No lock guards them, because a fork or a signal handler could find it locked. A thread owns what it removes from _idle.
"""

from __future__ import annotations

import atexit
import os
import socket
from contextlib import suppress
from http.client import HTTPConnection
from urllib.parse import urlsplit

from ._clock import monotonic

# Seconds for which a connection is reused. Then a load balancer can select another node, and no idle timeout is near.
_MAX_AGE = 1


class _Connection:
    # A node accepts 256 connections, which the processes of a test run share. Beyond this, the oldest is closed.
    max_idle = 8

    def __init__(self, host: str) -> None:
        self.key = (os.getpid(), host)  # a server written in C can fork without running Python's hooks
        self.expiry = monotonic() + _MAX_AGE
        self.http = HTTPConnection(host)

    def is_usable(self) -> bool:
        """Reports false if it is too old, or if the node has closed it."""
        try:
            self.http.sock.setblocking(False)
            self.http.sock.recv(1, socket.MSG_PEEK)
        except BlockingIOError:
            return monotonic() < self.expiry
        except OSError:
            pass

        return False

    def post(self, target: str, body: bytes, headers: dict[str, str], timeout: float) -> tuple[int, bytes]:
        """Leaves the connection idle. An error closes it, because a late response must not reach another request."""
        try:
            self.http.timeout = timeout
            if self.http.sock:
                self.http.sock.settimeout(timeout)

            self.http.request("POST", target, body, headers)
            with self.http.getresponse() as response:
                result = response.status, response.read()
        except BaseException:
            self.http.close()
            raise

        if self.http.sock:  # otherwise the response has closed it
            _idle.append(self)
            _close_surplus(self.max_idle)

        return result


_idle: list[_Connection] = []


def post(url: str, body: bytes, headers: dict[str, str], timeout: float, *, may_repeat: bool) -> tuple[int, bytes]:
    """Returns the status and the body of the response.

    The node can close an idle connection just as a request arrives. With may_repeat, a new connection then repeats it.
    """
    parts = urlsplit(url)
    target = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")

    if connection := _take_idle(parts.netloc):
        try:
            return connection.post(target, body, headers, timeout)
        except ConnectionError:
            if not may_repeat:
                raise

    return _Connection(parts.netloc).post(target, body, headers, timeout)


def _take_idle(host: str) -> _Connection | None:
    key = (os.getpid(), host)

    for connection in [connection for connection in _idle[::-1] if connection.key == key]:
        try:
            _idle.remove(connection)
        except ValueError:  # another thread was faster
            continue

        if connection.is_usable():
            return connection
        connection.http.close()

    return None


def _close_surplus(limit: int) -> None:
    with suppress(IndexError):  # another thread was faster
        while len(_idle) > limit:
            _idle.pop(0).http.close()


@atexit.register
def _stop_reuse() -> None:
    """Prevents a ResourceWarning, also for the requests of exit handlers that run later."""
    _Connection.max_idle = 0
    _close_surplus(0)


if hasattr(os, "register_at_fork"):  # this closes only the child's descriptors
    os.register_at_fork(after_in_child=lambda: _close_surplus(0))
