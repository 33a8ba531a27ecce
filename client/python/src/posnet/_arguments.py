"""Checks of arguments. Their errors name the argument, and show neither a huge value nor a private key."""

from __future__ import annotations

import operator
import re
import sys
from typing import Any, SupportsIndex

# The protocol's limit for amounts and heights, so that every JSON library reads them exactly.
MAX_INTEGER = 2**53 - 1

# Seconds, as in the other clients: enough for the restart of a node.
DEFAULT_TIMEOUT = 60

# Characters of a value in an error.
_MAX_SHOWN = 80

# pytest would print the arguments of these functions.
__tracebackhide__ = True


def excerpt(value: object) -> str:
    """Returns the start of a value's repr, without anything that could be a private key."""
    if isinstance(value, int) and abs(value) >= 10**30:  # repr refuses thousands of digits
        return "a number of more than 30 digits"

    text = re.sub("[0-9a-fA-F]{64}", "...", repr(value)[:1000])
    return text if len(text) <= _MAX_SHOWN else text[:_MAX_SHOWN] + "..."


def check_integer(name: str, value: object, minimum: int = 1) -> int:
    """Returns a plain int, also for the integers of other libraries, such as numpy."""
    is_bool = type(value).__name__ in ("bool", "bool_")  # that of numpy 1 can serve as an index
    if is_bool or not isinstance(value, SupportsIndex):
        raise TypeError(f"{name} is {excerpt(value)}: it must be an integer")

    number = operator.index(value)
    if not minimum <= number <= MAX_INTEGER:
        raise ValueError(f"{name} is {excerpt(number)}: it must be from {minimum} to {MAX_INTEGER}")

    return number


def check_start(start: object) -> int:
    return 1 if start is None else check_integer("start", start)


def check_limit(limit: object) -> int | None:
    """Accepts more than check_integer, such as sys.maxsize."""
    if limit is None:
        return None
    if not isinstance(limit, SupportsIndex) or operator.index(limit) < 0:
        raise ValueError(f"limit is {excerpt(limit)}: it must be an integer from 0, or None")

    return min(operator.index(limit), sys.maxsize)


def check_timeout(timeout: Any, default: float = DEFAULT_TIMEOUT) -> float:
    try:
        return default if timeout is None else float(timeout)
    except (TypeError, ValueError, OverflowError) as error:
        kind = TypeError if isinstance(error, TypeError) else ValueError
        raise kind(f"timeout is {excerpt(timeout)}: it must be a number of seconds, or None") from None


def check_text(name: str, value: object) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{name} is {excerpt(value)}: it must be a string")

    return value


def check_callback(name: str, callback: object) -> None:
    if callback and not callable(callback):
        raise TypeError(f"{name} is {excerpt(callback)}: it must be a function, or None")


def check_kinds(kinds: Any) -> list[str]:
    try:
        return [kinds] if isinstance(kinds, str) else list(kinds)
    except TypeError:
        raise TypeError(f"kinds is {excerpt(kinds)}: it must be a string, or a list of them") from None


def check_after(after: Any) -> tuple[int, int]:
    try:
        height, index = map(int, after)
    except (TypeError, ValueError) as error:
        message = f"after is {excerpt(after)}: it must be a height and an index; a bookmark has its own argument"
        raise type(error)(message) from None

    return height, index
