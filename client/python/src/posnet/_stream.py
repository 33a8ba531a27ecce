"""Follows a topic over a websocket, across lost connections."""

from __future__ import annotations

import json
import math
import sys
import time
from collections.abc import Generator, Iterator
from urllib.parse import urlsplit

from websockets.exceptions import WebSocketException
from websockets.sync.client import ClientConnection, connect

from ._errors import TEMPORARY, NotYetError, UnreachableError
from ._node import MAX_DELAY, REQUEST_TIMEOUT, Node, describe_progress, encode_request, is_local, parse_response
from ._results import JSON

# Bytes of the largest block in JSON, with room for its frame. The library's default is 1 MiB.
_MAX_FRAME_SIZE = 65 << 20

# Seconds without a frame after which the stream checks the node and its own timeout.
_CHECK_INTERVAL = 1

# Seconds to wait for the node's confirmation of a close, which can be behind many unread frames.
_CLOSE_TIMEOUT = 0.1


class Stream:
    """Yields each item of a topic once and in order. The position is height and index of the next possible item."""

    def __init__(self, node: Node, topic: str, query: JSON, position: tuple[int, int], timeout: float | None) -> None:
        self._node = node
        self._topic = topic
        self._query = query
        self._position = position
        self._timeout = math.inf if timeout is None else timeout
        self._deadline = math.inf

    def items(self) -> Generator[JSON, None, None]:
        self._deadline = time.monotonic() + self._timeout

        while True:
            try:
                yield from self._subscribe()
            except TEMPORARY:
                if time.monotonic() >= self._deadline:
                    raise

            time.sleep(MAX_DELAY)

    def _subscribe(self) -> Iterator[JSON]:
        self._node.status()
        url = self._node.url
        args = {"topics": [self._topic], "from": self._position[0], **self._query}
        socket = None

        try:
            socket = _connect(url)
            socket.send(encode_request("subscribe", args))
            self._node.check_network(parse_response(url, socket.recv(REQUEST_TIMEOUT))["networkId"])

            while self._node.url == url:  # the network of a test can select another node
                yield from self._receive(socket)
        except (OSError, EOFError, WebSocketException) as error:
            raise UnreachableError("Unreachable", f"the websocket to {url} failed: {error}") from None
        finally:
            if socket and not sys.is_finalizing():  # close would wait for a thread that no longer runs
                socket.close()

    def _receive(self, socket: ClientConnection) -> Iterator[JSON]:
        try:
            frame = json.loads(socket.recv(min(_CHECK_INTERVAL, self._timeout)))
        except TimeoutError:
            self._node.status()
        else:
            yield from self._advance(frame)

        if time.monotonic() >= self._deadline:
            progress = describe_progress(self._node.status())
            raise NotYetError("NotYet", f"no matching {self._topic} within {self._timeout:g} s: {progress}")

    def _advance(self, frame: JSON) -> Iterator[JSON]:
        if self._topic == "blocks":
            body = frame["block"]
            height, items = body["index"], {0: body}
        else:
            body = frame[self._topic]
            height, items = body["height"], {item["index"]: item for item in body[self._topic]}

        self._node.observe(height)
        for index, item in items.items():
            if (height, index) >= self._position:
                self._position = (height, index + 1)
                yield item
                self._deadline = time.monotonic() + self._timeout

        # Empty frames count, too, so that pruning does not overtake a quiet stream.
        if not body.get("more"):
            self._position = max(self._position, (height + 1, 0))


def _connect(url: str) -> ClientConnection:
    parts = urlsplit(url)
    parts = parts._replace(scheme=parts.scheme.replace("http", "ws"), path=parts.path.rstrip("/") + "/ws", fragment="")

    return connect(
        parts.geturl(),
        proxy=None if is_local(url) else True,
        open_timeout=REQUEST_TIMEOUT,
        close_timeout=_CLOSE_TIMEOUT,
        max_size=_MAX_FRAME_SIZE,
    )
