"""Refuses an overdraft before it is sent. A node would drop it, and the later nonces would wait for that."""

from __future__ import annotations

from ._errors import RejectedError
from ._node import Node
from ._results import JSON
from ._senders import Sender

# All that a node returns.
_MAX_POOL_RECORDS = 10_000


def check_funds(node: Node, sender: Sender, account: str, cost: int, *, counts_income: bool) -> JSON:
    """Returns the response of the operation balance, if the account can pay.

    With counts_income, it may spend what records in the pool pay to it. That can take two attempts: a block between the
    requests takes a payment from the pool, although the balance lacks it. Without such a block, the pool is read once.
    """
    income, income_height = 0, None
    for _ in range(2 if counts_income else 1):
        state = node.request("balance", account=account)
        reserved = sender.reserved_tokens(state)
        left = state["balance"] - reserved

        if counts_income and cost > left and income_height != state["head"]:
            income, income_height = _pooled_income(node, account), state["head"]
        if cost <= max(0, left + income):
            return state

    message = f"amount is {cost}: account {account} has {state['balance']}"
    if income:
        message += f" and receives {income}"
    if reserved:
        message += f", of which its pending records spend {reserved}"
    raise RejectedError("InsufficientFunds", message)


def _pooled_income(node: Node, account: str) -> int:
    pool = node.request("pool", limit=_MAX_POOL_RECORDS)["pool"]

    return sum(r.get("amount", 0) for r in pool if r.get("receiver") == account and r.get("sender") != account)
