"""Gives each test of pytest the chain that its own fixtures have prepared.

The chain is a stack of layers. The first is prepared_network. Each fixture that outlasts a test and changes the chain
adds one, with a checkpoint of its result. Before a test, the layers that it does not use are removed, with all above
them. Their fixtures are torn down, so pytest runs them again if a test needs them.

For example, a module's fixture funds a customer, and later a session's fixture funds a shop. The next module must not
see the customer. Going back also undoes the shop, so that fixture runs a second time.

A fixture that requests the network and changes nothing is a reader. Its value, such as a balance, holds only as long as
the layer that it saw, so it is torn down with that layer, or if a test needs it to see another one.

Only arguments reveal what a fixture needs. So one that reaches the network with getfixturevalue runs for each test.
"""

from __future__ import annotations

import warnings
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from ._address import Address
from ._errors import PosnetError
from ._node import Node
from ._writers import writes
from .testing import Checkpoint, Network


class Plan:
    """The fixtures of a test. Older versions of pytest do not export their types."""

    def __init__(self, item: Any) -> None:
        self._definitions = item._fixtureinfo.name2fixturedefs if hasattr(item, "_fixtureinfo") else {}
        self._params = item.callspec.params if hasattr(item, "callspec") else {}

        # The keys are in the order of their setup. Each value has that fixture, and all that it depends on.
        self.needs: dict[Any, set[Any]] = {}
        for name in getattr(item, "fixturenames", ()):
            self._visit(name, [])

    def _visit(self, name: str, path: list[Any]) -> set[Any]:
        """A fixture that requests its own name gets the one that it overrides."""
        candidates = [fixture for fixture in self._definitions.get(name, ()) if fixture not in path]
        if not candidates:
            return set()

        fixture = candidates[-1]
        if fixture not in self.needs:
            self.needs[fixture] = {fixture}.union(*(self._visit(arg, [*path, fixture]) for arg in fixture.argnames))
        return self.needs[fixture]

    def params(self, fixture: Any) -> dict[Any, int]:
        """Identifies the parameters that decide the result of a fixture."""
        return {needed: id(self._params.get(needed.argname)) for needed in self.needs.get(fixture, ())}


@dataclass
class Layer:
    fixture: Any
    request: Any
    plan: Plan  # of the test for which the fixture ran
    checkpoint: Checkpoint
    is_reusable: bool  # the fixture is not torn down, and the checkpoint has exactly its result
    readers: dict[Any, Any] = field(default_factory=dict)  # the requests of the fixtures that saw this layer on top


@dataclass
class State:
    """What reveals a change of a network."""

    height: int  # also grows by itself, under some builder rules
    actions: object  # the traces of records and commands


class Layers:
    """The layers of one network."""

    def __init__(self, network: Network, fixture: Any, request: Any, plan: Plan) -> None:
        self.network = network
        self.fixture = fixture
        self.is_used = False  # a test has run since the last restore, so the chain may have its changes

        checkpoint, self._warnings = network._save()
        self._stack = [Layer(fixture, request, plan, checkpoint, is_reusable=True)]
        self._unsaved: dict[Any, Any] = {}  # the requests of fixtures that rely on changes which no checkpoint has
        self._nodes: dict[str, Node] = {}  # by URL
        self._is_at_top = True  # _state is that of the last checkpoint
        self._state = self._read_state()
        self._saved_actions = self._state.actions  # as of the last save or revert

    def _read_state(self) -> State:
        self._nodes = {url: self._nodes.get(url) or Node(Address(url)) for url in self.network.urls}

        statuses = []
        for node in self._nodes.values():
            node.keeps_connections = self.network._node.keeps_connections
            with suppress(PosnetError):  # it is stopped
                statuses.append(node.request("status"))

        def highest(key: str) -> int:
            return max((s.get(key, 0) for s in statuses), default=0)

        records = max((s["totals"]["records"] for s in statuses), default=0)
        has_faults = any("faults" in s for s in statuses)
        actions = records, highest("poolSize"), highest("reverts"), len(statuses), has_faults, self.network._changes

        return State(highest("height"), actions)

    def count_writes(self) -> int:
        """Reveals most changes without a request: all that the Python client has made in this process."""
        return writes[self.network.client.network_id]

    def add_unsaved(self, fixture: Any, request: Any) -> None:
        """Notes a fixture that must run again after the next restore."""
        _track(self._unsaved, fixture, request)

    def observe(self) -> None:
        earlier, self._state = self._state, self._read_state()
        if self._state != earlier:
            self._is_at_top = False

    def add_fixture(self, fixture: Any, request: Any, plan: Plan) -> None:
        """Finds out what a fixture has done since the last observation."""
        self.add_unsaved(fixture, request)  # it stays there if a timeout ends this method
        earlier = self._state
        self.observe()

        # Empty blocks count only if it requests the network, because it may then have waited for them.
        depends = self._depends(fixture, plan)
        has_changed = self._state != earlier if depends else self._state.actions != earlier.actions
        has_seen_a_test = self.is_used and self._state.actions != self._saved_actions

        if has_changed:
            self._push(fixture, request, plan)
        elif depends and has_seen_a_test:
            return
        elif depends and self._stack:
            _track(self._stack[-1].readers, fixture, request)

        del self._unsaved[fixture]

    def _push(self, fixture: Any, request: Any, plan: Plan) -> None:
        """Saves the result of a fixture. If that has faults or waiting records, the fixture runs for each test."""
        checkpoint, omissions = self.network._save()
        layer = Layer(fixture, request, plan, checkpoint, is_reusable=not self.is_used)
        if omissions and self._depends(fixture, plan):
            layer.is_reusable = False

        self._stack.append(layer)
        self._saved_actions = self._state.actions
        request.addfinalizer(lambda: setattr(layer, "is_reusable", False))

    def _depends(self, fixture: Any, plan: Plan) -> bool:
        return self.fixture in plan.needs.get(fixture, ())

    def _expected_layers(self, plan: Plan) -> list[Any]:
        """Returns the fixtures of a test that have added a layer or may add one, in the order of their setup."""
        stacked = [layer.fixture for layer in self._stack[1:]]
        lasting = [f for f in plan.needs if f.scope != "function" and self._depends(f, plan)]

        return [f for f in lasting if f in stacked or f.cached_result is None]

    def _end_misplaced_readers(self, plan: Plan) -> None:
        """Tears down the readers of a test that have seen other layers than those which precede them in that test."""
        order = list(plan.needs)
        expected = self._expected_layers(plan)

        for index, layer in enumerate(self._stack):
            seen = [lower.fixture for lower in self._stack[1 : index + 1] if lower.fixture in expected]
            for position, reader in enumerate(order):
                if reader in layer.readers and seen != [f for f in order[:position] if f in expected]:
                    reader.finish(layer.readers[reader])

    def _count_kept(self, plan: Plan) -> int:
        """Returns how many layers are what the fixtures of a test would build on a new network."""
        expected = iter(self._expected_layers(plan))

        for index, layer in enumerate(self._stack):
            if not layer.is_reusable or not self._exists(layer.checkpoint):
                return index
            if layer.fixture not in plan.needs or layer.plan.params(layer.fixture) != plan.params(layer.fixture):
                return index

            # A fixture can also pay through a client of its own. Then it has no place in the order.
            must_match = index > 0 and self._depends(layer.fixture, plan)
            if must_match and next(expected, None) is not layer.fixture:
                return index

        return len(self._stack)

    def restore(self, plan: Plan) -> None:
        """Runs before the fixtures of a test. After a reset, it tears down prepared_network, too."""
        _tear_down(self._unsaved)
        self._end_misplaced_readers(plan)

        # A reader that has ended will run again, and can then precede a layer that seemed to fit.
        while len(self._stack) > self._count_kept(plan):
            self._is_at_top = False
            layer = self._stack[-1]
            layer.is_reusable = False  # a teardown can fail halfway

            _tear_down(layer.readers)
            self._pop()
            layer.fixture.finish(layer.request)

        if self._stack:
            self.observe()
            if not self._is_at_top:
                self.revert()
            self.is_used = False

    def warn(self) -> None:
        """Reports once what the checkpoint of prepared_network lacks."""
        while self._warnings:
            warnings.warn(self._warnings.pop(), stacklevel=2)

    def revert(self) -> None:
        """Goes back to the last layer, unless a test has deleted it."""
        checkpoint = self._stack[-1].checkpoint
        if self._exists(checkpoint):
            self._is_at_top = False  # a timeout can end the revert
            self.network.revert(checkpoint)
            self._state = self._read_state()
            self._saved_actions = self._state.actions
            self._is_at_top = True

    def _exists(self, checkpoint: Checkpoint) -> bool:
        return self.network._checkpoints.get(checkpoint.name) is checkpoint and not self.network.is_closed

    def _pop(self) -> Layer:
        layer = self._stack.pop()
        if self._exists(layer.checkpoint):
            self.network.delete_checkpoint(layer.checkpoint)
        return layer

    def close(self) -> None:
        """Deletes the checkpoints, which would outlast the tests on an attached network."""
        while self._stack:
            self._pop()


def _track(requests: dict[Any, Any], fixture: Any, request: Any) -> None:
    """Keeps a fixture in a dictionary until its teardown."""
    requests[fixture] = request
    request.addfinalizer(lambda: requests.pop(fixture, None))


def _tear_down(requests: dict[Any, Any]) -> None:
    """Ends the fixtures that are the keys, the newest first."""
    while requests:
        fixture, request = requests.popitem()
        fixture.finish(request)
