"""The pytest plugin, which pyproject.toml registers. Each run of pytest loads it, so it uses no recent feature."""

from __future__ import annotations

import threading
import warnings
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from typing import Any

import pytest

from ._attachment import Attachment
from ._errors import PosnetError
from ._layers import Layers, Plan
from ._turn import Turn, failed_tests
from .testing import Network, _on_attach, _open_networks

_attachment = Attachment()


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
def reverting_network(prepared_network: Network, request: pytest.FixtureRequest) -> Network:
    """The prepared_network, with the changes of the test's own fixtures and no others. It goes back after the test."""
    network = prepared_network
    if not network.can_revert:
        warnings.warn(
            "the network of POSNET_URLS cannot revert, so tests see the changes of earlier ones", stacklevel=1
        )
        return network

    _attachment.begin_turn(network)
    isolation = request.config.pluginmanager.get_plugin(_Isolation.NAME)
    layers = isolation.layers.get(network) if isolation else None

    if isolation and layers and _is_reverting(request.node):
        turn = isolation.turn
    else:  # the collection has not seen this fixture, as with getfixturevalue
        turn = Turn(request.node)
        request.addfinalizer(turn.end)

    turn.begin(network, layers.revert if layers else _save_for_one_test(network))
    turn.delete_later_checkpoints(network)
    if layers:
        layers.warn()

    return network


def _save_for_one_test(network: Network) -> Callable[[], None]:
    """Returns a function that goes back to the current state, once."""
    before = network.checkpoint()

    def revert() -> None:
        network.revert(before)
        network.delete_checkpoint(before)

    return revert


def _is_reverting(item: object) -> bool:
    return "reverting_network" in getattr(item, "fixturenames", ())


def _requests_network(request: object) -> bool:
    """Reports whether the test of a request has asked for prepared_network so far, also with getfixturevalue."""
    return "prepared_network" in getattr(request, "fixturenames", ())


@contextmanager
def _noting_requests(request: Any) -> Iterator[set[str]]:
    """Collects the names of the fixtures that a fixture passes to getfixturevalue during its setup."""
    names: set[str] = set()
    get_value = request.getfixturevalue

    def note(argname: str) -> Any:
        names.add(argname)
        return get_value(argname)

    request.getfixturevalue = note
    try:
        yield names
    finally:
        del request.getfixturevalue


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: Any) -> Generator[None, Any, None]:
    """Saves an attached network before prepared_network changes it."""
    if fixturedef.argname != "prepared_network":
        yield
        return

    _attachment.add_user()
    request.addfinalizer(_attachment.remove_user)  # it runs after the fixture's own teardown

    for argument in map(request.getfixturevalue, fixturedef.argnames):
        if isinstance(argument, Network) and not argument.is_closed:
            _attachment.save(argument)

    _on_attach.append(_attachment.save)
    yield
    _on_attach.remove(_attachment.save)


def pytest_collection_finish(session: pytest.Session) -> None:
    plugins = session.config.pluginmanager
    if any(map(_is_reverting, session.items)) and not plugins.has_plugin(_Isolation.NAME):
        plugins.register(_Isolation(), _Isolation.NAME)


class _Isolation:
    """The hooks that maintain the layers of each prepared_network. A run without reverting_network lacks them."""

    NAME = "posnet-isolation"

    def __init__(self) -> None:
        self.layers: dict[Network, Layers] = {}
        self.turn = Turn(None)
        self._plan = Plan(None)
        self._item: pytest.Item | None = None  # the current test, if it takes a turn
        self._is_end_scheduled = False
        self._network_users = {"prepared_network"}  # the names of the fixtures that reach it in any way

    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """Runs before pytest's own hook, which sets up the fixtures."""
        failed_tests.discard(item)  # this can be a rerun
        self.turn = Turn(item)
        self._plan = Plan(item)
        self._item = item if _is_reverting(item) else None
        self._is_end_scheduled = False

        for layers in list(self.layers.values()):
            if self._item and layers.fixture in self._plan.needs:
                layers.restore(self._plan)
                self._begin_turn(layers)

    def _begin_turn(self, layers: Layers) -> None:
        """The turn begins before reverting_network, which does not run if an earlier fixture fails."""
        if self.layers.get(layers.network) is layers:
            _attachment.begin_turn(layers.network)
            self.turn.begin(layers.network, layers.revert)

    def _schedule_end(self) -> None:
        """Finalizers run in reverse order, so one that precedes the test's first fixture runs after all of them."""
        if self._item and not self._is_end_scheduled:
            self._is_end_scheduled = True
            self._item.addfinalizer(self.turn.end)

    def pytest_runtest_call(self) -> None:
        self._mark_used()

    def _mark_used(self) -> None:
        for layers in self.layers.values():
            layers.is_used = True

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any, request: Any) -> Generator[None, Any, None]:
        self._schedule_end()
        if request.scope == "function":
            self._mark_used()
            outcome = yield
        else:
            outcome = yield from self._watch_lasting_fixture(fixturedef, request)

        if fixturedef.argname == "prepared_network" and not outcome.excinfo:
            with suppress(PosnetError):
                self._add(outcome.get_result(), fixturedef, request)

    def _watch_lasting_fixture(self, fixture: Any, request: Any) -> Generator[None, Any, Any]:
        may_request = _requests_network(request)  # other tests can forbid or record sockets
        earlier_threads = set(threading.enumerate())
        earlier_writes = {layers: layers.count_writes() for layers in self.layers.values()}
        if may_request:
            for layers in self.layers.values():
                layers.observe()

        with _noting_requests(request) as requested:
            outcome = yield
        if outcome.excinfo:
            self._mark_used()
            return outcome

        self.turn.keep_threads(set(threading.enumerate()) - earlier_threads)
        has_fetched = self._note_user(fixture, requested)

        for layers in list(self.layers.values()):
            must_record = has_fetched or (may_request and layers in earlier_writes)
            has_written = layers in earlier_writes and layers.count_writes() != earlier_writes[layers]

            if must_record and not layers.network.is_closed:
                self._record(layers, fixture, request)
            elif has_written:
                layers.add_unsaved(fixture, request)

            if has_fetched:
                layers.add_unsaved(fixture, request)

        return outcome

    def _note_user(self, fixture: Any, requested: set[str]) -> bool:
        """Reports whether a fixture has reached the network with getfixturevalue, which no Plan shows."""
        users = self._network_users & requested.union(fixture.argnames)
        if users:
            self._network_users.add(fixture.argname)

        return not users.issubset(fixture.argnames)

    def _record(self, layers: Layers, fixture: Any, request: Any) -> None:
        """An old hook wrapper must not raise. reverting_network reports a network that cannot save."""
        try:
            layers.add_fixture(fixture, request, self._plan)
        except PosnetError:
            self.layers.pop(layers.network, None)

    def _add(self, network: object, fixture: Any, request: Any) -> None:
        if isinstance(network, Network) and network not in self.layers:
            self.layers[network] = Layers(network, fixture, request, self._plan)
            request.addfinalizer(self.layers[network].close)
            request.addfinalizer(lambda: self.layers.pop(network, None))
            if request.scope == "function":  # its layers close before the test's earlier fixtures end
                request.addfinalizer(self.turn.end)

            if self._item:
                self._begin_turn(self.layers[network])


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the logs of the networks that a failed test may have used. An error here would abort the whole run."""
    outcome = yield
    if outcome.excinfo or not outcome.get_result().failed:
        return

    failed_tests.add(item)
    for network in list(_open_networks):
        if not network.is_attached and _may_have_used(item, network):
            outcome.get_result().sections.append(("the last lines of the network's logs", _read_logs(network)))


def _may_have_used(item: pytest.Item, network: Network) -> bool:
    """A test gets prepared_network from a fixture. It can get any other network in ways that pytest does not see."""
    isolation = item.config.pluginmanager.get_plugin(_Isolation.NAME)
    if not isolation or network not in isolation.layers:
        return True

    arguments = getattr(item, "funcargs", None) or {}
    return _requests_network(getattr(item, "_request", None)) or any(value is network for value in arguments.values())


def _read_logs(network: Network) -> str:
    """The test's mocks are still in place, and can raise or return anything. Another thread can close the network."""
    try:
        return str(network.logs())
    except KeyboardInterrupt:
        raise
    except BaseException as error:  # pytest.fail raises no Exception
        return f"cannot read the logs: {error!r}"
