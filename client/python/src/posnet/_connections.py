"""HTTP connections to this host that stay open. All clients of a process share them, so a client has nothing to close.

No lock guards them, because a fork or a signal handler could find it locked. A thread owns what it removes from _idle.
"""

from __future__ import annotations

import atexit
import http.client
import os
import socket
from contextlib import suppress
from urllib.parse import SplitResult, urlsplit

from ._clock import monotonic
from ._http import encode_post, read_response

# Seconds for which a connection is reused. Then a load balancer can select another node, and no idle timeout is near.
_MAX_AGE = 1


class _Connection:
    # A node accepts 256 connections, which the processes of a test run share. Beyond this, the oldest is closed.
    max_idle = 8

    def __init__(self, url: SplitResult, timeout: float) -> None:
        self.key = (os.getpid(), url.netloc)  # a server written in C can fork without running Python's hooks
        self.expiry = monotonic() + _MAX_AGE
        self.socket = socket.create_connection((url.hostname, url.port or 80), timeout)

    def is_usable(self) -> bool:
        """Reports false if it is too old, or if the node has closed it."""
        try:
            self.socket.setblocking(False)
            self.socket.recv(1, socket.MSG_PEEK)
        except BlockingIOError:
            return monotonic() < self.expiry
        except OSError:
            pass

        return False

    def send(self, request: bytes, timeout: float) -> tuple[int, bytes]:
        """Leaves the connection idle. An error closes it, because a late response must not reach another request."""
        try:
            self.socket.settimeout(timeout)
            self.socket.sendall(request)
            with self.socket.makefile("rb") as reader:
                response = read_response(reader)
        except BaseException:
            self.socket.close()
            raise

        if response.keeps_connection:
            _idle.append(self)
            _close_surplus(self.max_idle)
        else:
            self.socket.close()

        return response.status, response.body


_idle: list[_Connection] = []


def is_intercepted() -> bool:
    """Reports whether a tool such as vcrpy has replaced parts of http.client or socket, to see each request."""
    connection = http.client.HTTPConnection
    parts = [(part, "http.client") for part in (connection, connection.request, connection.send)]

    return any(getattr(part, "__module__", "") != home for part, home in [*parts, (socket.socket, "socket")])


def post(url: str, body: bytes, headers: dict[str, str], timeout: float, *, may_repeat: bool) -> tuple[int, bytes]:
    """Returns the status and the body of the response.

    The node can close an idle connection just as a request arrives. With may_repeat, a new connection then repeats it.
    """
    parts = urlsplit(url)
    target = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
    request = encode_post(target, {"Host": parts.netloc, **headers}, body)

    if connection := _take_idle(parts.netloc):
        try:
            return connection.send(request, timeout)
        except ConnectionError:
            if not may_repeat:
                raise

    return _Connection(parts, timeout).send(request, timeout)


def _take_idle(host: str) -> _Connection | None:
    key = (os.getpid(), host)

    for connection in [connection for connection in _idle[::-1] if connection.key == key]:
        try:
            _idle.remove(connection)
        except ValueError:  # another thread was faster
            continue

        if connection.is_usable():
            return connection
        connection.socket.close()

    return None


def _close_surplus(limit: int) -> None:
    with suppress(IndexError):  # another thread was faster
        while len(_idle) > limit:
            _idle.pop(0).socket.close()


@atexit.register
def _stop_reuse() -> None:
    """Prevents a ResourceWarning, also for the requests of exit handlers that run later."""
    _Connection.max_idle = 0
    _close_surplus(0)


if hasattr(os, "register_at_fork"):  # this closes only the child's descriptors
    os.register_at_fork(after_in_child=lambda: _close_surplus(0))
