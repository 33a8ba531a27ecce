"""The Python client of posnet.

client = posnet.Client("localhost:9000")
client.transfer("dev0", "dev1", 50)
print(client.balance("dev1"))

PYTEST_DONT_REWRITE: pytest would warn if a notebook has imported this package before it runs tests.
"""

from ._accounts import Key, parse_account
from ._client import Client
from ._errors import (
    DroppedError,
    NotFoundError,
    NotYetError,
    PosnetError,
    RejectedError,
    ResetError,
    UnknownOutcomeError,
    UnreachableError,
)
from ._results import Block, Delegation, Event, Record, Unbonding, WeightChange

__all__ = [
    "Block",
    "Client",
    "Delegation",
    "DroppedError",
    "Event",
    "Key",
    "NotFoundError",
    "NotYetError",
    "PosnetError",
    "Record",
    "RejectedError",
    "ResetError",
    "Unbonding",
    "UnknownOutcomeError",
    "UnreachableError",
    "WeightChange",
    "parse_account",
]
