"""Passes the warnings of a command on to the user."""

from __future__ import annotations

import os
import sys
import warnings
from types import FrameType

_PREFIX = "Warning:"


def warn_of_output(messages: str) -> None:
    """Warns of each line of standard error that is a warning."""
    for line in messages.splitlines():
        if line.startswith(_PREFIX):
            warn(line.removeprefix(_PREFIX).strip())


def warn(text: str) -> None:
    """Never raises, not even under -W error: the command has succeeded, and a test may halt the chain on purpose."""
    frame: FrameType = sys._getframe()
    level = 1
    while frame.f_back and _is_internal(frame):
        frame = frame.f_back
        level += 1

    try:
        warnings.warn(text, stacklevel=level)
    except UserWarning as warning:
        warnings.showwarning(warning, UserWarning, frame.f_code.co_filename, frame.f_lineno)


def _is_internal(frame: FrameType) -> bool:
    is_in_package = os.path.dirname(frame.f_code.co_filename) == os.path.dirname(__file__)
    return is_in_package or frame.f_globals.get("__name__") == "contextlib"
