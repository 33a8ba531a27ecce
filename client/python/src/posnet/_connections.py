"""HTTP connections that stay open, to the nodes that the test helper has started. They make a transfer a third quicker.

Any other address can be a user's gateway, which may serve one connection at a time, or wait for its end.

All clients of a process share the connections, so a client has nothing to close.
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
from ._http import CHAIN_HEADER, LimitedResponse, Reply

# Seconds for which a connection is reused. This is far below a node's idle timeout, which could cut off a merge.
_MAX_AGE = 1


class _Connection:
    # A node accepts 256 connections, which the processes of a test run share. Beyond this, the oldest is closed.
    max_idle = 8

    def __init__(self, url: SplitResult, timeout: float) -> None:
        self.key = (os.getpid(), url.netloc)  # a server written in C can fork without running Python's hooks
        self.expiry = monotonic() + _MAX_AGE
        self.http = http.client.HTTPConnection(url.netloc, timeout=timeout)
        self.http.response_class = LimitedResponse
        self.http.connect()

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

    def send(self, path: str, body: bytes, headers: dict[str, str], timeout: float) -> Reply:
        """Leaves the connection idle. An error closes it, because a late response must not reach another request."""
        try:
            self.http.sock.settimeout(timeout)
            self.http.request("POST", path, body, headers)
            with self.http.getresponse() as response:
                text = response.read()
        except BaseException:
            self.http.close()
            raise

        if not response.will_close:  # otherwise getresponse has closed it
            _idle.append(self)
            _close_surplus(self.max_idle)

        return Reply(response.status, text, response.getheader(CHAIN_HEADER))


_idle: list[_Connection] = []


def is_intercepted() -> bool:
    """Reports whether a tool such as vcrpy has replaced parts of http.client or socket, to see each request."""
    connection = http.client.HTTPConnection
    parts = [(part, "http.client") for part in (connection, connection.request, connection.send)]

    return any(getattr(part, "__module__", "") != home for part, home in [*parts, (socket.socket, "socket")])


def post(url: str, body: bytes, headers: dict[str, str], timeout: float, *, may_repeat: bool) -> Reply:
    """Returns the response to a request.

    The node can close an idle connection just as a request arrives. With may_repeat, a new connection then repeats it.
    """
    parts = urlsplit(url)

    if connection := _take_idle(parts.netloc):
        try:
            return connection.send(parts.path, body, headers, timeout)
        except ConnectionError:
            if not may_repeat:
                raise

    return _Connection(parts, timeout).send(parts.path, body, headers, timeout)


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
