"""Honors the header Retry-After, with which a gateway asks for a pause.

Until the pause ends, a call sends nothing to that address, and gets the same response again. So its retries run as
usual, and can select another node. If the timeout comes first, the call fails. A pause binds no other call.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from email.utils import mktime_tz, parsedate_tz
from http import HTTPStatus

from ._address import Address
from ._clock import monotonic
from ._http import Reply


class Pauses:
    """The pauses that gateways have requested from one call."""

    def __init__(self) -> None:
        self._by_url: dict[str, tuple[float, Reply]] = {}  # the end of a pause, and the response that has begun it

    @contextmanager
    def applied(self) -> Iterator[None]:
        """Applies the pauses to the requests within."""
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)

    def note(self, address: Address, reply: Reply) -> None:
        if reply.status in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE):
            self._by_url[address.http_url] = (monotonic() + _requested_seconds(reply), reply)

    def refusal(self, address: Address) -> Reply | None:
        """Returns the response whose pause still lasts."""
        if address.http_url not in self._by_url:
            return None

        end, reply = self._by_url[address.http_url]
        return reply if monotonic() < end else None


_current: ContextVar[Pauses | None] = ContextVar("pauses", default=None)


def current_pauses() -> Pauses:
    """A request without retries has pauses of its own."""
    return _current.get() or Pauses()


def _requested_seconds(reply: Reply) -> float:
    """Returns 0 for an invalid header. A date counts from the gateway's time, because the host's can be wrong."""
    value = reply.header("Retry-After").strip()
    if re.fullmatch("[0-9]+", value):
        return float(value)

    end, now = _parse_date(value), _parse_date(reply.header("Date"))
    return 0 if end is None else end - (now or time.time())


def _parse_date(text: str) -> float | None:
    try:
        fields = parsedate_tz(text)
        return float(mktime_tz(fields)) if fields else None
    except (ValueError, OverflowError, IndexError):  # IndexError is a defect of Python 3.9
        return None
