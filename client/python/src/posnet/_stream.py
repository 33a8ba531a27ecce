"""Follows a topic over a websocket, across lost connections."""

from __future__ import annotations

import logging
import math
import os
import sys
import time
from collections.abc import Callable, Generator, Iterator
from contextlib import closing
from email.message import Message
from functools import partial
from typing import Any, TypeVar, Union

from websockets.exceptions import InvalidStatus, WebSocketException
from websockets.sync.client import connect
from websockets.sync.connection import Connection

from ._address import Address
from ._arguments import check_callback, check_timeout
from ._bookmark import HASH_DIGITS, Bookmark, OnHeight, hears_all_validators, parse_bookmark
from ._clock import monotonic
from ._errors import TEMPORARY, NotYetError, RejectedError, ResetError, UnreachableError
from ._http import Reply
from ._node import MAX_DELAY, REQUEST_TIMEOUT, Node, describe_progress, encode_request
from ._pages import Request
from ._responses import MAX_RESPONSE_SIZE, parse_frame, parse_response
from ._results import JSON, Block, Event, Record
from ._retry_after import Pauses

# Seconds without a frame after which the stream checks the node and its own timeout.
_CHECK_INTERVAL = 1

# Seconds to wait for the node's confirmation of a close, which can be behind many unread frames.
_CLOSE_TIMEOUT = 0.1

_KINDS_WITHOUT_STAKING = {"join", "removal", "weights"}

# The library would log the password, and a traceback for a lost connection that the stream then restores.
_SILENT_LOGGER = logging.Logger("posnet.websocket", logging.CRITICAL)

# An item, or a height whose items are complete.
_Step = Union[JSON, int]

Item = TypeVar("Item", Block, Event, Record)


class Stream:
    """Yields each item of a topic once and in order."""

    def __init__(self, node: Node, topic: str, query: JSON, timeout: float | None, on_height: OnHeight | None) -> None:
        check_callback("on_height", on_height)
        self._timeout = check_timeout(timeout, math.inf)
        if self._timeout <= 0:
            raise ValueError(f"timeout is {timeout}: it must be above 0, or None")

        self._node = node
        self._topic = topic
        self._query = query
        self._on_height = on_height

        self._bookmark = Bookmark(topic, (1, 0), 0, node.network_id)
        self._is_resumed = False  # from a bookmark
        self._deadline = math.inf
        self._pauses = Pauses()
        self._reverts: int | None = None  # of the network at the first connection, or of a bookmark without a hash

    def items(self, parse: Callable[[JSON], Item], first: str | tuple[int, int]) -> Iterator[Item]:
        """Begins at a bookmark or a position."""
        if isinstance(first, str):
            self._bookmark = parse_bookmark(self._topic, first)
            self._is_resumed = True
            if not self._bookmark.hash:  # any revert may have removed its block
                self._reverts = self._bookmark.reverts
        else:
            self._bookmark = self._bookmark._replace(position=first)

        return self._deliver(parse)

    def _deliver(self, parse: Callable[[JSON], Item]) -> Iterator[Item]:
        """Calls on_height outside the retries, which would take its errors for those of the connection."""
        with closing(self._steps()) as steps:
            for step in steps:
                bookmark = str(self._bookmark)
                if not isinstance(step, int):
                    item = parse(step)
                    object.__setattr__(item, "bookmark", bookmark)  # the item is frozen
                    yield item
                elif self._on_height:
                    self._on_height(step, bookmark)

    def _steps(self) -> Generator[_Step, None, None]:
        if self._bookmark.network_id != self._node.network_id:
            ids = f"the bookmark is of network {self._bookmark.network_id}, not {self._node.network_id}"
            raise ResetError("Reset", f"the network was reset, or the node belongs to another: {ids}")

        self._deadline = monotonic() + self._timeout

        while True:
            try:
                yield from self._subscribe()
            except TEMPORARY as error:
                if monotonic() >= self._deadline:
                    raise
                if error.reason == "Backfilling":
                    self._node.prefer_block(self._bookmark.position[0])
            except RejectedError as error:
                if error.reason != "Pruned" or not self._is_resumed:
                    raise
                # The node advises a later start, which a bookmark would override.
                raise RejectedError("Pruned", f"{error}; to skip the missing blocks, omit the bookmark") from None

            time.sleep(MAX_DELAY)

    def _subscribe(self) -> Iterator[_Step]:
        with self._pauses.applied():
            self._node.status()
        if self._reverts is None:
            self._reverts = self._node.reverts
        self._node.check_history(self._reverts)

        address, pid = self._node.address, os.getpid()
        args = {"topics": [self._topic], "from": self._bookmark.position[0], **self._query}
        socket = None

        try:
            socket = _connect(address)
            request = partial(_request, address, socket)  # behind a load balancer, HTTP could reach another node
            if self._bookmark.hash:
                self._check_last_block(request)

            subscription = request("subscribe", **args)
            self._node.check_network(subscription["networkId"])
            if subscription.get("reverts", 0) > self._reverts:
                return  # the next attempt reports it

            # The client can select another node, and a forked child needs a connection of its own.
            while self._node.address is address and os.getpid() == pid:
                yield from self._receive(socket)
        except (OSError, EOFError, WebSocketException) as error:
            if isinstance(error, InvalidStatus):
                self._pauses.note(address, _handshake_reply(error))
            raise UnreachableError("Unreachable", f"the websocket to {address} failed: {_explain(error)}") from None
        finally:
            if socket and os.getpid() != pid:
                socket.socket.close()  # only the child's descriptor: the parent keeps its connection
            elif socket and not sys.is_finalizing():  # close would wait for a thread that no longer runs
                socket.close()

    def _check_last_block(self, request: Request) -> None:
        """Fails if the last block that was read is no longer in the chain."""
        height = self._bookmark.last_height
        status = self._await_last_block(request)

        found = status["headHash"]
        if status["height"] > height:  # the block may be pruned, but the loop needs the next one anyway
            if self._topic == "events":  # backfill does not bring them, so the loop must not wait for their blocks
                request("events", limit=1, **{"from": self._bookmark.position[0]})
            found = request("block", height=height + 1, items=False)["prevHash"]

        if not found.startswith(self._bookmark.hash):
            raise self._bookmark.gone_error(status)

    def _await_last_block(self, request: Request) -> JSON:
        """Returns a status of the node that includes the last block. It gives up a node that may merely lag."""
        height, began = self._bookmark.last_height, monotonic()
        first = status = request("status")
        self._node.check_network(status["networkId"])

        while status["height"] < height:
            may_lag = status["height"] != first["height"] or not hears_all_validators(status)
            if self._bookmark.is_beyond_chain(status, 0 if may_lag else monotonic() - began):
                raise self._bookmark.gone_error(status)
            if may_lag or monotonic() >= self._deadline:
                raise NotYetError("NotYet", f"the loop needs block {height}: {describe_progress(status)}")

            time.sleep(MAX_DELAY)
            status = request("status")

        return status

    def _receive(self, socket: Connection) -> Iterator[_Step]:
        try:
            frame = parse_frame(self._node.address, self._topic, socket.recv(min(_CHECK_INTERVAL, self._timeout)))
        except TimeoutError:
            self._node.status()
        else:
            yield from self._advance(frame)

        if monotonic() >= self._deadline:
            progress = self._explain_timeout(self._node.status())
            raise NotYetError("NotYet", f"no matching {self._topic} within {self._timeout:g} s: {progress}")

    def _explain_timeout(self, status: JSON) -> str:
        """Advises mining only if a block can end the wait."""
        if self._topic != "events":
            return describe_progress(status)

        account, kinds = self._query.get("account"), self._query.get("kinds")
        note = "; payments are no events: use follow_records or history" if account else ""
        needs_staking = account or (kinds and _KINDS_WITHOUT_STAKING.isdisjoint(kinds))
        if needs_staking and "staking" not in status["params"]:
            return f"such events need a network with staking{note}"

        return describe_progress(status) + note

    def _advance(self, frame: JSON) -> Iterator[_Step]:
        if self._topic == "blocks":
            body = frame["block"]
            height, items = body["index"], {0: body}
        else:
            body = frame[self._topic]
            height, items = body["height"], {item["index"]: item for item in body[self._topic]}

        self._node.observe_after(self._reverts or 0, height)
        for index, item in items.items():
            if (height, index) >= self._bookmark.position:
                self._move((height, index + 1), body)
                yield item
                self._deadline = monotonic() + self._timeout

        # Empty frames count, too, so that pruning does not overtake a quiet stream.
        if not body.get("more"):
            self._move((height + 1, 0), body)
            yield height

    def _move(self, position: tuple[int, int], body: JSON) -> None:
        """Advances the bookmark within or past the block of a frame."""
        if position > self._bookmark.position:
            block_hash = body.get("hash", "")[:HASH_DIGITS]
            self._bookmark = self._bookmark._replace(position=position, reverts=self._reverts or 0, hash=block_hash)


def _request(address: Address, socket: Connection, op: str, /, **args: Any) -> JSON:
    """Needs a websocket without a subscription, whose next frame is the response."""
    socket.send(encode_request(op, args))
    return parse_response(address, op, args, socket.recv(REQUEST_TIMEOUT))


def _handshake_reply(error: InvalidStatus) -> Reply:
    headers = Message()
    for name, value in error.response.headers.raw_items():
        headers[name] = value

    return Reply(error.response.status_code, b"", headers)


def _explain(error: Exception) -> str:
    if isinstance(error, InvalidStatus) and error.response.status_code == 400:
        return f"{error}; a proxy has probably dropped the header Upgrade: let it forward websockets"

    return str(error)


def _connect(address: Address) -> Connection:
    connection = connect(
        address.websocket_url,
        additional_headers=address.headers,
        proxy=None if address.is_local else True,
        open_timeout=REQUEST_TIMEOUT,
        close_timeout=_CLOSE_TIMEOUT,
        max_size=MAX_RESPONSE_SIZE,
        logger=_SILENT_LOGGER,
    )

    # websockets 17.1 warns unless the connection is entered. A with statement would also close it in a forked child.
    return connection.__enter__()
