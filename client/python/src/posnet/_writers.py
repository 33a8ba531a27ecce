"""Tells the pytest plugin who writes to a network from this process, without a request."""

from __future__ import annotations

from collections import Counter

# The requests that could change a chain, by the id of its network.
writes: Counter[str] = Counter()


def admit_write(network_id: str) -> None:
    """Precedes each request that changes a chain."""
    writes[network_id] += 1
