"""Requests to a node. They use HTTP, so that threads can share a client, and there is nothing to close."""

from __future__ import annotations

import json
import re
import threading
import time
from collections.abc import Callable
from http.client import HTTPException, responses
from typing import Any, TypeVar
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, build_opener

from ._errors import TEMPORARY, NotFoundError, NotYetError, RejectedError, ResetError, UnreachableError
from ._results import JSON

# Seconds of silence that fail a request. A node may wait five seconds for a block before it responds.
REQUEST_TIMEOUT = 10

# Seconds between attempts. The delay doubles, because most blocks take milliseconds, and an outage takes long.
_MIN_DELAY = 0.005
MAX_DELAY = 0.2

_TAKES_MIN_HEIGHT = {"balance", "block", "blocks", "delegations", "events", "history", "proof", "record", "staking"}

T = TypeVar("T")


class Node:
    """The address of a node, and what the client has seen there: the id of the network, and its highest block."""

    def __init__(self, address: str, network_id: str = "") -> None:
        self.url = http_url(address)
        self.network_id = network_id.lower()
        self.height = 0

        self._height_lock = threading.Lock()
        self._opener = build_opener(ProxyHandler({} if is_local(self.url) else None))

    def status(self) -> JSON:
        """Returns the status, unless the node has another chain. Each attempt of a call begins with it."""
        status = self.request("status")
        self.check_network(status["networkId"])
        self.observe(status["height"])

        return status

    def check_network(self, network_id: str) -> None:
        self.network_id = self.network_id or network_id
        if network_id != self.network_id:
            raise ResetError(
                "Reset",
                f"{self.url} has the network {network_id}, not {self.network_id}: after a reset, create a new Client",
            )

    def observe(self, height: int) -> None:
        """Makes all later reads see this block, also if a load balancer sends them to another node."""
        with self._height_lock:
            self.height = max(self.height, height)

    def request(self, op: str, /, **args: Any) -> JSON:
        """Sends one request, once."""
        if op in _TAKES_MIN_HEIGHT and self.height:
            args.setdefault("minHeight", self.height)

        response = self._post(self.url, encode_request(op, args))
        self.observe(response.get("head", 0))

        return response

    def _post(self, url: str, request: str) -> JSON:
        try:
            try:
                reply = self._opener.open(url, request.encode(), REQUEST_TIMEOUT)
            except HTTPError as error:
                reply = error  # the body has the reason

            with reply:
                return parse_response(url, reply.read())
        except (OSError, HTTPException) as error:
            cause = getattr(error, "reason", error)
            raise UnreachableError("Unreachable", f"no response from {url}: {cause}; is the network up?") from None


def http_url(address: str) -> str:
    parts = urlsplit(re.sub("^ws", "http", address) if "://" in address else "http://" + address)
    if parts.scheme not in ("http", "https") or not parts.hostname or "," in address:
        raise ValueError(f"the address is {address!r}: use HOST:PORT or the URL of one node")

    return parts._replace(path=re.sub("/ws$", "/", parts.path)).geturl()


def is_local(url: str) -> bool:
    """Reports whether a URL is on this host, which a proxy in the environment could not reach."""
    return urlsplit(url).hostname in ("localhost", "127.0.0.1", "::1")


def encode_request(op: str, args: JSON) -> str:
    return json.dumps({"op": op, "args": {name: value for name, value in args.items() if value is not None}})


def parse_response(url: str, text: str | bytes) -> JSON:
    try:
        reply = json.loads(text)
        status, message = int(reply["status"]), reply["error"]
    except (ValueError, KeyError, TypeError):
        raise UnreachableError("Unreachable", f"{url} does not respond like a posnet node: {text[:80]!r}") from None

    if status < 300:
        return reply.get("response") or {}

    reason = reply.get("reason") or responses.get(status, "Rejected").replace(" ", "")  # older nodes send none
    if reason == "NotFound":
        raise NotFoundError(reason, message)
    if status == 429 or (status >= 500 and reason != "MissingArgument"):
        raise NotYetError(reason, message)
    raise RejectedError(reason, message)


def retry(attempt: Callable[[], T], timeout: float) -> T:
    """Repeats an attempt after temporary errors. At the timeout, it raises the last one."""
    deadline = time.monotonic() + timeout
    delay = _MIN_DELAY

    while True:
        try:
            return attempt()
        except TEMPORARY:
            if time.monotonic() >= deadline:
                raise

        time.sleep(delay)
        delay = min(2 * delay, MAX_DELAY)


def describe_progress(status: JSON) -> str:
    """Returns the node's height, and the likely reason why it does not grow."""
    cause = status.get("halt", {}).get("message") or status.get("notReady")
    return f"the node is at height {status['height']}; {cause or 'an idle chain needs mine to make blocks'}"
