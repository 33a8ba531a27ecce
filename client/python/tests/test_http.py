"""The reader of responses agrees with that of the standard library."""

import io
from http.client import HTTPException, HTTPResponse
from types import SimpleNamespace

import pytest

from posnet._http import read_response

DELIMITED = [
    b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 5\r\n\r\nab\r\nc",
    b"HTTP/1.1 404\ncontent-length:2\nConnection: Close\n\nab",
    b"HTTP/1.0 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n",
    b"HTTP/1.1 204 No Content\r\n\r\n",
    b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 202 Accepted\r\nContent-Length: 1\r\n\r\na",
    b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nA;x=y\r\n01234\r\n789\r\n1\r\n \r\n0\r\nA: b\r\n\r\n",
]


@pytest.mark.parametrize("text", [*DELIMITED, b"HTTP/1.1 200 OK\r\n\r\nuntil the end"])
def test_a_response(text):
    with HTTPResponse(SimpleNamespace(makefile=lambda mode: io.BytesIO(text))) as expected:
        expected.begin()
        assert read_response(io.BytesIO(text)) == (expected.status, expected.read(), not expected.will_close)


@pytest.mark.parametrize("text", DELIMITED)
def test_a_response_ends_at_its_last_byte(text):
    reader = io.BytesIO(text + b"next")
    read_response(reader)
    assert reader.read() == b"next"

    for length in range(len(text)):
        with pytest.raises(HTTPException):
            read_response(io.BytesIO(text[:length]))


@pytest.mark.parametrize(
    "text",
    [
        b"Enter a new BPM:\n",
        b"HTTP/1.1 200 OK\r\nContent-Length: many\r\n\r\n",
        b"HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n",
        b"HTTP/1.1 200 OK\r\n" + b"A: b\r\n" * 101 + b"\r\n",
    ],
)
def test_an_invalid_response(text):
    with pytest.raises(HTTPException):
        read_response(io.BytesIO(text))
