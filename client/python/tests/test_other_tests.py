"""The pytest plugin leaves the tests alone that request no network."""

import pytest

CONFTEST = """
import pytest
from posnet.testing import Network

@pytest.fixture(scope="session")
def prepared_network():
    with Network(sample="single") as network:
        yield network
"""

# The audit hook sees each new connection and each process. A request on an open connection needs sendall.
UNIT_TESTS = """
import socket, sys, pytest

events = []
sys.addaudithook(lambda event, _: event in ("socket.connect", "subprocess.Popen") and events.append(event))
sendall = socket.socket.sendall
socket.socket.sendall = lambda *args: events.append("sendall") or sendall(*args)

@pytest.fixture(scope="module")
def database(): pass

@pytest.fixture(scope="session")
def broken(): raise ValueError

def test_chain(reverting_network): pass
def test_begin(): events.clear()
def test_lasting_fixtures(tmp_path, database): pass
def test_broken_fixture(broken): pass
def test_failure(): assert False
def test_end(): assert events == []
def test_chain_again(reverting_network, database): assert events
"""


def test_a_test_without_a_network_causes_no_request(pytester):
    pytester.makeconftest(CONFTEST)
    pytester.makepyfile(UNIT_TESTS)
    pytester.runpytest_subprocess("-p", "no:randomly").assert_outcomes(passed=5, failed=1, errors=1)


def test_pytest_socket(pytester):
    pytest.importorskip("pytest_socket")
    pytester.makeconftest(CONFTEST)
    pytester.makepyfile("""
        import pytest

        @pytest.mark.enable_socket
        def test_chain(reverting_network): reverting_network.mine()
        def test_unit(tmp_path): pass
        def test_chain_again(reverting_network, socket_enabled): assert reverting_network.client.height() == 0
        def test_last(): pass
    """)
    pytester.runpytest_subprocess("-p", "no:randomly", "-W", "error", "--disable-socket").assert_outcomes(passed=4)


def test_a_fixture_that_pays_for_a_test_without_a_network_runs_again(pytester):
    pytester.makeconftest(CONFTEST)
    pytester.makepyfile("""
        import posnet, pytest

        urls = []

        @pytest.fixture(scope="session")
        def sale(): posnet.Client(urls).mint("label:till", 50)

        def test_chain(reverting_network): urls.extend(reverting_network.urls)
        def test_unit(sale): pass
        def test_sale(reverting_network, sale): assert reverting_network.client.balance("label:till") == 50
    """)
    pytester.runpytest_subprocess("-p", "no:randomly").assert_outcomes(passed=3)


def test_no_mock_breaks_the_report(pytester):
    pytester.makeconftest(CONFTEST)
    pytester.makepyfile("""
        import subprocess, sys, pytest
        from unittest.mock import MagicMock

        MOCKS = [None, MagicMock(), lambda *_, **__: 5, lambda *_, **__: pytest.fail(), lambda *_, **__: sys.exit()]

        @pytest.mark.parametrize("mock", MOCKS)
        def test_failure(reverting_network, monkeypatch, mock):
            monkeypatch.setattr(subprocess, "Popen", mock)
            assert False

        def test_later(): pass
    """)
    pytester.runpytest_subprocess("-p", "no:randomly", "-W", "error").assert_outcomes(passed=1, failed=5)
