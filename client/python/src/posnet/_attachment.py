"""Leaves the network of a surrounding posnet up as the tests have found it."""

from __future__ import annotations

from contextlib import suppress

from ._errors import PosnetError
from ._host import Presence
from .testing import Network


class Attachment:
    """There is one for all overrides of prepared_network, because they can attach to only one network."""

    def __init__(self) -> None:
        self._users = 0  # the fixtures that are set up
        self._suite: tuple[Network, Presence] | None = None
        self._has_turns = False

    def add_user(self) -> None:
        self._users += 1

    def save(self, network: Network) -> None:
        """Precedes the preparation."""
        if network.is_attached and not self._suite:
            self._suite = network, network._program.attach(is_suite=True)

    def begin_turn(self, network: Network) -> None:
        if network.is_attached and network.can_revert:
            self.save(network)
            self._has_turns = True

    def remove_user(self) -> None:
        """Follows the teardown of a prepared_network. Without a turn, the chain keeps what the fixtures have seeded."""
        self._users -= 1
        if self._users or not self._suite:
            return

        (network, presence), has_turns = self._suite, self._has_turns
        self._suite, self._has_turns = None, False

        if has_turns:
            network._end_calls("Reverted", "the network was reverted to its state before the tests")
        presence.end(has_turns=has_turns)
        with suppress(PosnetError):  # posnet up has ended
            network._update_nodes()
