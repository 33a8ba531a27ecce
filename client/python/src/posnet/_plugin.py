"""The pytest plugin, which pyproject.toml registers."""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any

import pytest

from ._errors import PosnetError
from .testing import Network

_NETWORKS = pytest.StashKey[list[Network]]()


@pytest.fixture
def start_network(request: pytest.FixtureRequest) -> Callable[..., Network]:
    """A function that starts a posnet network until the end of the test. It has the options of testing.Network."""

    def start(**options: Any) -> Network:
        network = Network(**options)
        request.addfinalizer(network.close)
        request.node.stash.setdefault(_NETWORKS, []).append(network)

        return network

    return start


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the logs of its networks to the report of a failed test."""
    report = (yield).get_result()

    for network in item.stash.get(_NETWORKS, []):
        if report.failed and not network.is_attached and not network.is_closed:
            try:
                logs = network.logs()
            except PosnetError as error:
                logs = str(error)

            report.sections.append(("the last lines of the network's logs", logs))
