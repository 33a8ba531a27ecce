"""Limits the size and the duration of an HTTP response. The timeout of a socket only limits each pause in it."""

from __future__ import annotations

import io
import socket
from collections.abc import Callable
from dataclasses import dataclass, field
from email.message import Message
from http.client import HTTPConnection, HTTPResponse
from typing import Any
from urllib.request import AbstractHTTPHandler, HTTPHandler, HTTPSHandler, OpenerDirector, ProxyHandler, build_opener

from ._clock import monotonic
from ._responses import MAX_RESPONSE_SIZE

# Bytes of a response that extend its timeout by a second, so that a large block also arrives over a slow link.
_MIN_RATE = 50_000

_TOO_LARGE = f"the response has more than {MAX_RESPONSE_SIZE} bytes"

# The request names a chain in this header. A node repeats it in the response if it has that chain.
CHAIN_HEADER = "Posnet-Chain"


@dataclass
class Reply:
    status: int
    text: bytes = field(repr=False)  # a gateway can repeat a password in it
    headers: Message = field(repr=False)

    def header(self, name: str) -> str:
        """Returns an empty string for a missing header."""
        return str(self.headers.get(name, ""))


class _Meter(io.RawIOBase):
    """Reads from a socket until a limit is reached."""

    def __init__(self, source: io.RawIOBase, timeout: float) -> None:
        self._source = source
        self._deadline = monotonic() + timeout
        self._size = 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if self._size > MAX_RESPONSE_SIZE:
            raise OSError(_TOO_LARGE)
        if self._size and monotonic() > self._deadline + self._size / _MIN_RATE:
            raise TimeoutError("the response arrives too slowly")

        count = self._source.readinto(buffer) or 0
        self._size += count
        return count

    def close(self) -> None:
        self._source.close()
        super().close()


class _Reader(io.BufferedReader):
    def read(self, size: int | None = -1, /) -> bytes:
        """Refuses to allocate whatever size a server announces for its body or a chunk."""
        if size is not None and not -1 <= size <= MAX_RESPONSE_SIZE:
            raise OSError(_TOO_LARGE)

        return super().read(size)


class LimitedResponse(HTTPResponse):
    """The limits also cover the head, and a redirect that urllib reads by itself."""

    def __init__(self, sock: socket.socket, *args: Any, **options: Any) -> None:
        super().__init__(sock, *args, **options)
        self.fp = _Reader(_Meter(self.fp.detach(), sock.gettimeout() or 0))

    def read(self, amt: int | None = None) -> bytes:
        try:
            return super().read(amt)
        except OSError:
            self.close()  # urllib leaves a redirect open
            raise


class _LimitingHandler(AbstractHTTPHandler):
    def do_open(self, http_class: Callable[..., HTTPConnection], *args: Any, **options: Any) -> HTTPResponse:
        def connect(*args: Any, **options: Any) -> HTTPConnection:
            connection = http_class(*args, **options)
            connection.response_class = LimitedResponse
            return connection

        return super().do_open(connect, *args, **options)


class _PlainHandler(_LimitingHandler, HTTPHandler):
    pass


class _SecureHandler(_LimitingHandler, HTTPSHandler):
    pass


def create_opener(*, uses_proxy: bool) -> OpenerDirector:
    return build_opener(ProxyHandler(None if uses_proxy else {}), _PlainHandler, _SecureHandler)
