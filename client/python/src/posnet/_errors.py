"""The errors of the client. All arguments go to Exception, so that an error can be pickled for another process."""

from ._results import JSON


class PosnetError(Exception):
    """The base of all errors. The text is for people, and `reason` is a stable code for programs."""

    def __init__(self, reason: str, message: str, *details: object) -> None:
        super().__init__(reason, message, *details)
        self.reason = reason

    def __str__(self) -> str:
        return str(self.args[1])


class RejectedError(PosnetError):
    """The request was refused, and has no effect."""


class NotFoundError(PosnetError):
    """The node knows no such record or validator."""


class NotYetError(PosnetError):
    """The node lacks the block so far, or is busy. The same call can succeed later."""


class UnreachableError(PosnetError):
    """The node does not respond."""


class ResetError(PosnetError):
    """The address now belongs to another chain, or a loop has met a revert or lost its last block."""


class DroppedError(PosnetError):
    """No block will include the record. It is safe to send a new one."""


class UnknownOutcomeError(PosnetError):
    """The record may be in a block, now or later. Pass `pending` to Client.resolve: a new record could pay twice."""

    def __init__(self, reason: str, message: str, record_id: str, pending: JSON) -> None:
        super().__init__(reason, message, record_id, pending)
        self.id = record_id
        self.pending = pending

    def __str__(self) -> str:
        if self.reason == "Reverted":
            return f"the result of record {self.id} is unknown: {super().__str__()}, so it is not sent again"

        return (
            f"the result of record {self.id} is unknown: {super().__str__()}; "
            "do not pay again: call client.resolve(error.pending), or look it up with client.record(id)"
        )


TEMPORARY = (NotYetError, UnreachableError)
