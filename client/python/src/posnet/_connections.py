"""Reuses HTTP connections to this host. That makes a transfer a third quicker.

Those to the nodes that the test helper has started stay open. All clients of a process share them, so a client has
nothing to close.

Any other address can be a user's gateway, which may serve one connection at a time. So only consecutive requests of
one call share a connection. It is closed before the call returns, pauses, runs a callback, or waits for another thread.

No lock guards the lists of idle connections, because a fork or a signal handler could find it locked. A thread owns
what it removes from a list.
"""

from __future__ import annotations

import atexit
import http.client
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from urllib.parse import urlsplit

from ._address import Address
from ._clock import monotonic
from ._http import LimitedResponse, Reply

# Seconds for which a connection is reused. This is far below a node's idle timeout, which could cut off a merge.
_MAX_AGE = 1


class _Connection:
    # A node accepts 256 connections, which the processes of a test run share. Beyond this, the oldest is closed.
    max_idle = 8

    def __init__(self, host: str, timeout: float) -> None:
        self.key = (os.getpid(), host)  # a server written in C can fork without running Python's hooks
        self.expiry = monotonic() + _MAX_AGE
        self.http = http.client.HTTPConnection(host, timeout=timeout)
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

    def send(self, address: Address, body: bytes, headers: dict[str, str], timeout: float) -> Reply:
        """An error closes the connection, because a late response must not reach another request."""
        try:
            self.http.sock.settimeout(timeout)
            self.http.sock.sendall(_encode_head(address, headers, len(body)) + body)
            with LimitedResponse(self.http.sock) as response:
                response.begin()
                text = response.read()
        except BaseException:
            self.http.close()
            raise

        if response.will_close:
            self.http.close()
        return Reply(response.status, text, response.headers)


def _encode_head(address: Address, headers: dict[str, str], length: int) -> bytes:
    """http.client would send head and body separately, which wakes the node twice. Address admits no line breaks."""
    url = urlsplit(address.http_url)
    target = (url.path or "/") + (f"?{url.query}" if url.query else "")
    fields = {"Host": url.netloc, "Accept-Encoding": "identity", "Content-Length": length, **headers, **address.headers}

    lines = [f"POST {target} HTTP/1.1", *(f"{name}: {value}" for name, value in fields.items())]
    return ("\r\n".join(lines) + "\r\n\r\n").encode("ascii")


# The connections to started nodes.
_idle: list[_Connection] = []

# The connection of the running call, if it has one. None means that requests share nothing.
_shared: ContextVar[list[_Connection] | None] = ContextVar("connections", default=None)


@contextmanager
def sharing_connection() -> Iterator[None]:
    """Surrounds or decorates a call, whose requests then share a connection. The outermost use closes it."""
    if _shared.get() is not None:
        yield
        return

    token = _shared.set([])
    try:
        yield
    finally:
        close_shared()
        _shared.reset(token)


@contextmanager
def outside_call() -> Iterator[None]:
    """Surrounds a callback, which can take long, and can make calls of its own."""
    close_shared()
    token = _shared.set(None)
    try:
        yield
    finally:
        _shared.reset(token)


def close_shared() -> None:
    """Must precede each wait of a call."""
    _close_surplus(_shared.get() or [], 0)


def is_intercepted() -> bool:
    """Reports whether a tool such as vcrpy has replaced parts of http.client or socket, to see each request."""
    connection = http.client.HTTPConnection
    parts = [(part, "http.client") for part in (connection, connection.request, connection.send)]

    return any(getattr(part, "__module__", "") != home for part, home in [*parts, (socket.socket, "socket")])


def post(
    address: Address, body: bytes, headers: dict[str, str], timeout: float, *, may_repeat: bool, outlasts_call: bool
) -> Reply:
    """Returns the response to a request.

    The node can close an idle connection just as a request arrives. With may_repeat, a new connection then repeats it.
    """
    host = urlsplit(address.http_url).netloc
    idle = _idle if outlasts_call else _shared.get()

    def send(connection: _Connection) -> Reply:
        reply = connection.send(address, body, headers, timeout)
        if idle is not None and connection.http.sock:  # a response can announce the end of its connection
            idle.append(connection)
            _close_surplus(idle, connection.max_idle)
        else:
            connection.http.close()

        return reply

    if connection := _take_idle(idle or [], host):
        try:
            return send(connection)
        except ConnectionError:
            if not may_repeat:
                raise

    close_shared()  # the call has selected another node
    return send(_Connection(host, timeout))


def _take_idle(idle: list[_Connection], host: str) -> _Connection | None:
    key = (os.getpid(), host)

    for connection in [connection for connection in idle[::-1] if connection.key == key]:
        try:
            idle.remove(connection)
        except ValueError:  # another thread was faster
            continue

        if connection.is_usable():
            return connection
        connection.http.close()

    return None


def _close_surplus(idle: list[_Connection], limit: int) -> None:
    with suppress(IndexError):  # another thread was faster
        while len(idle) > limit:
            idle.pop(0).http.close()


@atexit.register
def _stop_reuse() -> None:
    """Prevents a ResourceWarning, also for the requests of exit handlers that run later."""
    _Connection.max_idle = 0
    _close_surplus(_idle, 0)


if hasattr(os, "register_at_fork"):  # this closes only the child's descriptors
    os.register_at_fork(after_in_child=lambda: _close_surplus(_idle, 0))
