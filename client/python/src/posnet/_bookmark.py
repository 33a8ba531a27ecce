"""The one value that a program stores to resume a loop.

client/bookmark.go defines its format for all clients, and client/follow_block.go explains the check of its block.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

from ._errors import ResetError
from ._results import JSON

HASH_DIGITS = 12

# Seconds at one height after which a node that hears all validators shows that no later block exists.
_MISSING_BLOCK_TIMEOUT = 15

_FORMAT = re.compile(r"([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})(?::([0-9a-f]{12}))?", re.ASCII)

# Receives a height whose items are all processed, and the bookmark after them.
OnHeight = Callable[[int, str], object]


class Bookmark(NamedTuple):
    """Height and index of the next possible item, and the chain in which they are valid."""

    topic: str
    position: tuple[int, int]
    reverts: int
    network_id: str
    hash: str = ""  # of the last block; empty in a bookmark that release 0.6.0 has stored

    def __str__(self) -> str:
        height, index = self.position
        text = f"{self.topic}:{height}:{index}:{self.reverts}:{self.network_id}"
        return f"{text}:{self.hash}" if self.hash else text

    @property
    def last_height(self) -> int:
        """The height of the last block that was read, wholly or in part."""
        height, index = self.position
        return height if index else height - 1

    def is_beyond_chain(self, status: JSON, unchanged: float) -> bool:
        """Reports whether a node that has stayed below the last block for some seconds shows that none has it."""
        checkpoint_height = status.get("lastRevert", {}).get("height", 0)
        if status.get("reverts", 0) > self.reverts and checkpoint_height < self.last_height:
            return True

        is_only_validator = status["peers"] == 0
        return hears_all_validators(status) and (is_only_validator or unchanged >= _MISSING_BLOCK_TIMEOUT)

    def gone_error(self, status: JSON) -> ResetError:
        """Returns the error for a last block that is not in the chain of a node."""
        if status.get("reverts", 0) > self.reverts:
            return ResetError("Reverted", "the network was reverted to a checkpoint")

        change = f"block {self.last_height} is no longer in the chain, as after a restore from a copy"
        return ResetError("Reverted", f"{change}: start again without a bookmark")


def hears_all_validators(status: JSON) -> bool:
    """Reports whether a node would learn of any block that it lacks."""
    is_connected = status["onlineStake"] == status["totalStake"] and not status.get("absent")
    return bool(status["ready"] and is_connected and not status.get("faults"))


def parse_bookmark(topic: str, text: str) -> Bookmark:
    match = _FORMAT.fullmatch(text.strip())
    if not match or match[1] != topic:
        raise ValueError(f"the bookmark is invalid: pass the unchanged one of a loop over {topic}")

    return Bookmark(topic, (int(match[2]), int(match[3])), int(match[4]), match[5], match[6] or "")
