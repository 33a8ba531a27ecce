"""Checks what a server sends, so that the other modules can use its fields. Other fields pass unchecked."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from http.client import responses
from typing import Any

from ._address import Address
from ._clock import parse_timestamp
from ._errors import NotFoundError, NotYetError, RejectedError, UnreachableError
from ._results import JSON

# The limits of a response. The largest block and the largest genesis are within them, with room for a frame or a head.
MAX_RESPONSE_SIZE = 65 << 20
_MAX_VALUES = 2_000_000

_Check = Callable[[Any], bool]

_ABSENT = object()


def _text(value: Any) -> bool:
    return type(value) is str


def _count(value: Any) -> bool:
    return type(value) is int and 0 <= value < 2**64


def _height(value: Any) -> bool:
    return _count(value) and value > 0


def _flag(value: Any) -> bool:
    return type(value) is bool


def _parsed_by(parse: Callable[[str], object]) -> _Check:
    def check(value: Any) -> bool:
        try:
            return _text(value) and parse(value) is not None
        except (ValueError, OverflowError):
            return False

    return check


def _optional(check: _Check) -> _Check:
    return lambda value: value is _ABSENT or check(value)


def _list(check: _Check) -> _Check:
    return lambda value: type(value) is list and all(map(check, value))


def _object(**fields: _Check) -> _Check:
    def check(value: Any) -> bool:
        return type(value) is dict and all(is_valid(value.get(name, _ABSENT)) for name, is_valid in fields.items())

    return check


def _any_result(value: Any) -> bool:
    return type(value) is dict and bool(value) and _count(value.get("head", 0))


_hash = _parsed_by(re.compile("[0-9a-f]{64}").fullmatch)
_timestamp = _parsed_by(parse_timestamp)
_data = _optional(_parsed_by(bytes.fromhex))

_committed = _object(id=_text, height=_height, index=_count, time=_optional(_text), record=_object(data=_data))
_weight = _object(name=_text, validator=_text, previous=_count, weight=_count)
_event = _object(
    height=_height, index=_count, kind=_text, reason=_text, amount=_count, weights=_optional(_list(_weight))
)
_block = _object(
    index=_count,
    timestamp=_text,
    hash=_text,
    prevHash=_text,
    name=_text,
    items=_optional(_list(_object(data=_data))),
)
_items_with_ids = _object(items=_optional(_list(_object(id=_text))))
_validators = _object(validators=_list(_object(name=_text, key=_text)))
_delegation = _object(
    name=_text,
    validator=_text,
    state=_text,
    shares=_parsed_by(int),
    pending=_count,
    tokens=_count,
    exiting=_count,
    unbonding=_list(_object(amount=_count, due=_count)),
)

# By the state of the record.
_RECORDS = {"committed": _committed, "pooled": _object(), "dropped": _object(reason=_text)}

# By operation.
_RESULTS = {
    "status": _object(
        networkId=_hash,
        height=_count,
        oldest=_count,
        headHash=_text,
        ready=_flag,
        peers=_count,
        onlineStake=_count,
        totalStake=_count,
        params=_object(),
        headTime=_optional(lambda value: value is None or _timestamp(value)),  # null at height 0
        time=_optional(_timestamp),
        recordTime=_optional(_parsed_by(re.compile(r"[0-9]{1,10}(\.[0-9]{1,9})?").fullmatch)),
        reverts=_optional(_count),
        halt=_optional(_object()),
        backfill=_optional(_object()),
        lastRevert=_optional(_object(height=_count)),
    ),
    "balance": _object(balance=_count, nonce=_count, pendingNonce=_count, head=_count),
    "pool": _object(pool=_list(_object(amount=_optional(_count)))),
    "block": _block,
    "history": _object(
        records=_list(_committed),
        next=_optional(_text),
        index=_object(complete=_flag, building=_flag, **{"from": _count}),
    ),
    "events": _object(events=_list(_event), next=_optional(_text)),
    "validators": _validators,
    "staking": _validators,
    "delegations": _object(delegations=_list(_delegation)),
    "subscribe": _object(networkId=_hash, reverts=_optional(_count)),
}

# By topic.
_FRAMES = {
    "blocks": _object(block=lambda block: _block(block) and _items_with_ids(block)),
    "records": _object(records=_object(height=_height, hash=_optional(_text), records=_list(_committed))),
    "events": _object(events=_object(height=_height, hash=_optional(_text), events=_list(_event))),
}

_is_success = _object(status=lambda status: status in (200, 202))

# The error of a gateway must not pass for a refusal, because the node may have accepted the record.
_is_error = _object(
    status=lambda status: _count(status) and status >= 400,
    error=_text,
    reason=_optional(_text),
    response=lambda response: response is None,
)


def _is_result_of(op: str, args: JSON, result: Any) -> bool:
    if op == "merge":
        return True  # its status says all
    if not _any_result(result) or not _RESULTS.get(op, _any_result)(result):
        return False

    if op == "record":
        state = result.get("state")
        has_valid_state = _text(state) and state in _RECORDS and _RECORDS[state](result)
        return has_valid_state and result.get("id") == str(args.get("id")).lower()

    return _items_with_ids(result) if op == "block" and args.get("ids") else True


def _wrong_response(address: Address, hint: str) -> UnreachableError:
    return UnreachableError("Unreachable", f"{address} does not respond like a posnet node: {hint}")


def _decode(address: Address, text: str | bytes) -> Any:
    """Returns None for a text that is not JSON."""
    __tracebackhide__ = True

    if len(text) > _MAX_VALUES:
        data = text.encode() if isinstance(text, str) else text
        if sum(map(data.count, b",[{")) > _MAX_VALUES:
            raise _wrong_response(address, f"its response has more than {_MAX_VALUES} values")

    try:
        return json.loads(text)
    except (ValueError, RecursionError):
        return None


def parse_frame(address: Address, topic: str, text: str | bytes) -> JSON:
    """Returns an event of a subscription."""
    __tracebackhide__ = True

    frame: JSON = _decode(address, text)
    if not _FRAMES[topic](frame):
        raise _wrong_response(address, f"it has sent an invalid frame of {topic}")

    return frame


def parse_response(address: Address, op: str, args: JSON, text: str | bytes, http_status: int = 200) -> JSON:
    """Returns the result of a request, or raises the error of the node."""
    __tracebackhide__ = True  # neither pytest nor the error may quote the text, in which a gateway can repeat secrets

    reply = _decode(address, text)
    if _is_success(reply):
        if not _is_result_of(op, args, reply.get("response")):
            raise _wrong_response(address, f"its response to {op} is incomplete or invalid")
        return reply.get("response") or {}

    if not _is_error(reply):
        raise _wrong_response(address, _explain_http_status(http_status))

    # The response to a merge without arguments has no reason.
    status, message = reply["status"], reply["error"]
    reason = reply.get("reason") or responses.get(status, "Rejected").replace(" ", "")
    if reason == "NotFound":
        raise NotFoundError(reason, message)
    if status == 429 or (status >= 500 and reason != "MissingArgument"):
        raise NotYetError(reason, message)
    raise RejectedError(reason, message)


def _explain_http_status(status: int) -> str:
    if status == 401:
        hint = "a gateway requires valid credentials, as in https://USER:PASSWORD@HOST"
    elif status == 407:
        hint = "the proxy requires valid credentials in HTTP_PROXY or HTTPS_PROXY"
    elif status in (403, 429) or status >= 500:
        hint = "a gateway or proxy responded instead of the node"
    else:
        hint = "check the port and the path"

    return f"HTTP status {status}: {hint}"
