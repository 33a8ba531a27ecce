"""One POST in HTTP/1.1. With http.client, the requests of a transfer would take longer than its block."""

from __future__ import annotations

import re
from http.client import HTTPException, RemoteDisconnected
from typing import BinaryIO, NamedTuple

# Bytes of a line, and the number of headers, beyond which the peer is no HTTP server. They are those of http.client.
_MAX_LINE = 1 << 16
_MAX_HEADERS = 100

# Bytes. One read of a wrong length would allocate that much memory.
_READ_SIZE = 1 << 20

_STATUS_LINE = re.compile(rb"HTTP/1\.([01]) +(\d{3})\b")


class Response(NamedTuple):
    status: int
    body: bytes
    keeps_connection: bool


def encode_post(target: str, headers: dict[str, str], body: bytes) -> bytes:
    """Returns the whole request, so that one write sends it."""
    if not all(value.isprintable() for value in headers.values()):
        raise ValueError("a header of the request has a control character")

    lines = [f"POST {target} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
    return "\r\n".join([*lines, f"Content-Length: {len(body)}", "", ""]).encode("ascii") + body


def read_response(reader: BinaryIO) -> Response:
    """Raises HTTPException if the response is invalid or incomplete, without quoting it."""
    match = _STATUS_LINE.match(_read_line(reader))
    if not match:
        raise HTTPException("the response is not HTTP")

    status, headers = int(match[2]), _read_headers(reader)
    keeps_connection = match[1] == b"1" and b"close" not in headers.get(b"connection", b"")

    if status < 200:  # the final response follows
        return read_response(reader)
    if status in (204, 304):
        return Response(status, b"", keeps_connection)
    if headers.get(b"transfer-encoding") == b"chunked":
        return Response(status, _read_chunks(reader), keeps_connection)
    if b"content-length" in headers:
        return Response(status, _read_exactly(reader, _parse_size(headers[b"content-length"], 10)), keeps_connection)

    return Response(status, reader.read(), keeps_connection=False)


def _read_line(reader: BinaryIO) -> bytes:
    line = reader.readline(_MAX_LINE)
    if not line.endswith(b"\n"):
        raise RemoteDisconnected("the connection ended before the response was complete")

    return line.strip()


def _read_headers(reader: BinaryIO) -> dict[bytes, bytes]:
    """Returns names and values in lower case."""
    headers: dict[bytes, bytes] = {}
    for _count in range(_MAX_HEADERS + 1):
        name, _, value = _read_line(reader).lower().partition(b":")
        if not name:
            return headers
        headers[name] = value.strip()

    raise HTTPException(f"the response has more than {_MAX_HEADERS} headers")


def _read_chunks(reader: BinaryIO) -> bytes:
    chunks = []
    while size := _parse_size(_read_line(reader).partition(b";")[0], 16):
        chunks.append(_read_exactly(reader, size))
        _read_line(reader)

    _read_headers(reader)  # the trailer
    return b"".join(chunks)


def _parse_size(text: bytes, base: int) -> int:
    try:
        return int(text, base)
    except ValueError:
        raise HTTPException("the response has an invalid length") from None


def _read_exactly(reader: BinaryIO, size: int) -> bytes:
    parts = []
    while size > 0:
        parts.append(reader.read(min(size, _READ_SIZE)))
        if not parts[-1]:
            raise RemoteDisconnected("the connection ended before the response was complete")
        size -= len(parts[-1])

    return b"".join(parts)
