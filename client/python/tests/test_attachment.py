"""A suite that shares the network of posnet up leaves it as it has found it."""

import json
import sys

import pytest

PORTS = [f"--{name}-port=0" for name in ("api", "p2p", "console", "metrics")]

ATTACHING = """
@pytest.fixture(scope="session")
def prepared_network():
    with Network(attach=True) as network:
        network.client.mint("label:till", 500)
        yield network
        network.client.mint("label:till", 1)
"""

WRAPPING = """
@pytest.fixture(scope="session")
def attached():
    with Network(attach=True) as network:
        yield network

@pytest.fixture(scope="module")
def prepared_network(attached):
    attached.client.mint("label:till", 500)
    yield attached
    attached.client.mint("label:till", 1)
"""

TESTS = """
@pytest.fixture(scope="module")
def sale(prepared_network):
    prepared_network.client.mint("label:till", 50)
    prepared_network.set("builder: {when: pool.size >= 1}")

def test_turn(reverting_network, sale): assert reverting_network.client.balance("label:till") == 550
def test_dynamic(request): assert request.getfixturevalue("reverting_network").client.balance("label:till") == 500
def test_seed(prepared_network): pass
"""

IMPORTS = "import subprocess, sys, pytest\nfrom posnet.testing import Network\n"


def run_attached(pytester, *args):
    """Returns the result of pytest, and then the tokens in the till. No checkpoint may stay."""
    script = '"$@" && posnet balance label:till -o json >balance.json'
    command = ["sh", "-c", script, "sh", sys.executable, "-m", "pytest", "-p", "no:randomly", "-W", "error", *args]
    result = pytester.run("posnet", "up", "--sample", "single", *PORTS, "--", *command)

    assert result.ret == 0
    assert "several test processes" not in result.stdout.str() + result.stderr.str()
    assert not list(pytester.path.glob(".posnet/*/checkpoints.d/*"))
    return result, json.loads((pytester.path / "balance.json").read_text())["balance"]


@pytest.mark.parametrize("fixture", [ATTACHING, WRAPPING], ids=["attaching", "wrapping"])
def test_only_a_turn_undoes_the_preparation(pytester, fixture):
    pytester.makepyfile(test_a=IMPORTS + fixture + TESTS)

    for name, tokens in [("test_turn", 0), ("test_dynamic", 0), ("test_seed", 501)]:
        assert run_attached(pytester, f"test_a.py::{name}")[1] == tokens


def test_a_killed_process_keeps_no_suite_from_going_back(pytester):
    pytester.makeconftest(IMPORTS + ATTACHING)
    pytester.makepyfile(
        test_first=IMPORTS
        + """
def test_outlasts_the_other(reverting_network):
    assert subprocess.run([sys.executable, "-m", "pytest", "-p", "no:randomly", "test_second.py"]).returncode == 9
    assert reverting_network.client.balance("label:till") == 1000
""",
        test_second="import os\ndef test_dies(prepared_network): os._exit(9)",
    )

    result, tokens = run_attached(pytester, "test_first.py")
    result.assert_outcomes(passed=1)
    assert tokens == 0
