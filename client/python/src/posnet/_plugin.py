"""The pytest plugin, which pyproject.toml registers. Each run of pytest loads it, so it uses no recent feature."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator
from typing import Any
from weakref import WeakKeyDictionary

import pytest

from ._errors import PosnetError
from .testing import Checkpoint, Network, _open_networks

# The state of each prepared_network before its first test.
_prepared_states: WeakKeyDictionary[Network, Checkpoint] = WeakKeyDictionary()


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
def reverting_network(prepared_network: Network) -> Iterator[Network]:
    """The prepared_network. After the test, it goes back to the state that it had before its first test."""
    if prepared_network not in _prepared_states:
        _prepared_states[prepared_network] = prepared_network.checkpoint()

    yield prepared_network
    prepared_network.revert(_prepared_states[prepared_network])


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
