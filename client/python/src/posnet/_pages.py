"""Reads results that take several requests, such as the pages of the node's index."""

from collections.abc import Callable, Iterator

from ._errors import NotYetError, RejectedError
from ._results import JSON, Event, Record, parse_event, parse_record

# Items per request: few enough that a search for a recent record reads few blocks.
_PAGE_SIZE = 100

# Nodes keep at least 1000 blocks, so a start this far below the newest one lasts for 900 more.
_RECENT_BLOCKS = 100

Request = Callable[..., JSON]


def read_history(request: Request, account: str, start: int) -> Iterator[Record]:
    """Yields the records of an account, from the newest down to the height start."""
    for page in _read_pages(request, "history", {"account": account}):
        for record in map(parse_record, page["records"]):
            if record.height < start:
                return
            yield record

    # The node ends a history without an error where its index ends.
    index = page["index"]
    if index["complete"] or index["from"] <= start:
        return
    if index["building"]:
        raise NotYetError("NotYet", f"the node is still indexing the blocks below height {index['from']}")
    raise RejectedError("Pruned", f"the node has pruned the blocks below height {index['from']}")


def recent_height(status: JSON) -> int:
    """Returns a height that the node will keep for a while, unlike its oldest one."""
    head, oldest = int(status["height"]), int(status["oldest"])
    return max(oldest, head - min(_RECENT_BLOCKS, (head - oldest) // 2))


def read_events(request: Request, query: JSON) -> Iterator[Event]:
    for page in _read_pages(request, "events", query):
        yield from map(parse_event, page["events"])


def _read_pages(request: Request, op: str, args: JSON) -> Iterator[JSON]:
    page = request(op, limit=_PAGE_SIZE, **args)
    yield page

    while page.get("next"):
        page = request(op, limit=_PAGE_SIZE, cursor=page["next"], **args)
        yield page
