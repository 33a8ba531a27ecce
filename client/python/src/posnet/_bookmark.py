"""The one value that a program stores to resume a loop. client/bookmark.go defines its format for all clients."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

_FORMAT = re.compile(r"([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})", re.ASCII)

# Receives a height whose items are all processed, and the bookmark after them.
OnHeight = Callable[[int, str], object]


class Bookmark(NamedTuple):
    """Height and index of the next possible item, and the chain in which they are valid."""

    topic: str
    position: tuple[int, int]
    reverts: int
    network_id: str

    def __str__(self) -> str:
        height, index = self.position
        return f"{self.topic}:{height}:{index}:{self.reverts}:{self.network_id}"


def parse_bookmark(topic: str, text: str) -> Bookmark:
    match = _FORMAT.fullmatch(text)
    if not match or match[1] != topic:
        raise ValueError(f"the bookmark is invalid: pass the unchanged one of a loop over {topic}")

    return Bookmark(topic, (int(match[2]), int(match[3])), int(match[4]), match[5])
