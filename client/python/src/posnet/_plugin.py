"""The pytest plugin, which pyproject.toml registers. Each run of pytest loads it, so it uses no recent feature."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from typing import Any
from weakref import WeakKeyDictionary

import pytest

from ._errors import PosnetError
from ._layers import Layers, Plan
from .testing import Checkpoint, Network, _open_networks

# The names of the checkpoints that tests have saved, and that a variable still referred to at their end.
_leftovers: WeakKeyDictionary[Network, set[str]] = WeakKeyDictionary()


@pytest.fixture
def start_network(request: pytest.FixtureRequest) -> Callable[..., Network]:
    """A function that starts a posnet network until the end of the test. It has the options of testing.Network."""

    def start(**options: Any) -> Network:
        network = Network(**options)
        request.addfinalizer(network.close)

        return network

    return start


@pytest.fixture(scope="session")
def prepared_network() -> Iterator[Network]:
    """The network of reverting_network. Override it to choose another one, or to prepare a state once for all tests."""
    with Network() as network:
        yield network


@pytest.fixture
def reverting_network(prepared_network: Network, request: pytest.FixtureRequest) -> Iterator[Network]:
    """The prepared_network, with the changes of the test's own fixtures and no others. It goes back after the test."""
    network = prepared_network
    if not network.can_revert:
        warnings.warn(
            "the network of POSNET_URLS cannot revert, so tests see the changes of earlier ones", stacklevel=1
        )
        yield network
        return

    isolation = request.config.pluginmanager.get_plugin(_Isolation.NAME)
    layers = isolation.layers.get(network) if isolation else None

    with _deleting_checkpoints(network):
        if layers:
            layers.warn()
            yield network
            layers.revert()
        else:  # the collection has not seen this fixture, as with getfixturevalue
            before = network.checkpoint()
            yield network
            network.revert(before)
            network.delete_checkpoint(before)


@contextmanager
def _deleting_checkpoints(network: Network) -> Iterator[None]:
    """Deletes the checkpoints of a test. One without a name stays while a variable refers to it, for a later test."""
    named: set[str] = set()
    unnamed = _leftovers.setdefault(network, set())

    def note(saved: Checkpoint, is_named: bool) -> None:
        (named if is_named else unnamed).add(saved.name)

    network._on_checkpoint = note
    try:
        yield
    finally:
        network._on_checkpoint = None

    unused = named | unnamed.difference(network._checkpoints)
    unnamed -= unused
    for name in unused & network._program.checkpoints():
        network.delete_checkpoint(name)


def _is_reverting(item: pytest.Item) -> bool:
    return "reverting_network" in getattr(item, "fixturenames", ())


def pytest_collection_finish(session: pytest.Session) -> None:
    plugins = session.config.pluginmanager
    if any(map(_is_reverting, session.items)) and not plugins.has_plugin(_Isolation.NAME):
        plugins.register(_Isolation(), _Isolation.NAME)


class _Isolation:
    """The hooks that maintain the layers of each prepared_network. A run without reverting_network lacks them."""

    NAME = "posnet-isolation"

    def __init__(self) -> None:
        self.layers: dict[Network, Layers] = {}
        self._plan = Plan(None)

    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """Runs before pytest's own hook, which sets up the fixtures."""
        self._plan = Plan(item)
        for layers in list(self.layers.values()):
            if _is_reverting(item) and layers.fixture in self._plan.needs:
                layers.restore(self._plan)

    def pytest_runtest_call(self) -> None:
        self._mark_used()

    def _mark_used(self) -> None:
        for layers in self.layers.values():
            layers.is_used = True

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any, request: Any) -> Generator[None, Any, None]:
        outlasts_test = request.scope != "function"
        if outlasts_test:
            for layers in self.layers.values():
                layers.observe()
        else:
            self._mark_used()

        outcome = yield
        if outcome.excinfo:
            self._mark_used()
            return

        # An old hook wrapper must not raise. reverting_network reports a network that cannot save.
        for network, layers in list(self.layers.items()):
            if outlasts_test and not network.is_closed and layers.observe_fixture(fixturedef, self._plan):
                try:
                    layers.push(fixturedef, request, self._plan)
                except PosnetError:
                    del self.layers[network]

        if fixturedef.argname == "prepared_network":
            with suppress(PosnetError):
                self._add(outcome.get_result(), fixturedef, request)

    def _add(self, network: object, fixture: Any, request: Any) -> None:
        if isinstance(network, Network) and network not in self.layers:
            self.layers[network] = Layers(network, fixture, request, self._plan)
            request.addfinalizer(self.layers[network].close)
            request.addfinalizer(lambda: self.layers.pop(network, None))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport() -> Generator[None, Any, None]:
    """Adds the logs of all running networks to the report of a failed test. It may have used any that tests share."""
    report = (yield).get_result()
    if not report.failed:
        return

    for network in [network for network in _open_networks if not network.is_attached]:
        try:
            logs = network.logs()
        except (PosnetError, ValueError) as error:  # another thread can close it
            logs = str(error)

        report.sections.append(("the last lines of the network's logs", logs))
