import os
import subprocess
import sys
import time

import pytest

from posnet import NotYetError, PosnetError

IN_ORDER = ["-p", "no:randomly"]

MANIFEST = """
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: one}
spec: {validators: [{name: zoe, stake: 1}]}
"""


def test_options(start_network, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("POSNET_URLS", raising=False)
    (tmp_path / "one.yaml").write_text(MANIFEST)

    network = start_network(files=["one.yaml"], attach=True)
    assert network.validators == ["zoe"]
    with pytest.raises(IndexError, match=r"set spec\.ledger\.devAccounts in its manifest"):
        network.account(0)

    (tmp_path / "funded.yaml").write_text(MANIFEST.replace("spec: {", "spec: {ledger: {devAccounts: {count: 1}}, "))
    funded = start_network(files=["funded.yaml"])
    assert funded.client.balance(funded.account(0)) > 0

    for options, error, text in [
        ({"file": "one.yaml"}, TypeError, "'file'"),
        ({"files": "one.yaml"}, TypeError, "list"),
        ({"spec": {}, "manifest": MANIFEST}, ValueError, "cannot be combined"),
        ({"sample": "dev", "files": ["one.yaml"]}, ValueError, "cannot be combined"),
        ({"sample": "stakin"}, PosnetError, "stakin"),
        ({"spec": "stakin: {}"}, PosnetError, "stakin"),
        ({"manifest": MANIFEST.replace("stake:", "steak:")}, PosnetError, "steak"),
        ({"spec": "x" * 2**21}, PosnetError, "spec exceeds"),
        *(({name: 5}, TypeError, name) for name in ("sample", "spec", "manifest", "files", "program")),
        ({"timeout": "soon"}, ValueError, "timeout"),
        ({"program": tmp_path / "missing"}, PosnetError, "PATH"),
    ]:
        with pytest.raises(error, match=text):
            start_network(**options)


def test_arguments(start_network):
    network = start_network(**dict.fromkeys(["sample", "spec", "manifest", "files", "attach", "program", "timeout"]))
    assert (network.mine(), network.mine(None), network.checkpoint(None).height) == (1, 2, 2)
    network.wait_height(2, timeout=None)

    for name in ["fault", "set", "stop", "start", "checkpoint", "revert", "delete_checkpoint"]:
        with pytest.raises(TypeError, match="is 5"):
            getattr(network, name)(5)
        with pytest.raises(ValueError, match=r"^.{,200}limit.{,200}$"):
            getattr(network, name)("x " * 2**20)
        with pytest.raises(TypeError) as raised:
            getattr(network, name)(["ab" * 32])  # could be a private key
        assert "abab" not in str(raised.value)


def test_waits_do_not_mine(solo):
    solo.wait_height(solo.mine(3))

    for wait in [lambda: solo.wait_height(4, timeout=0.1), lambda: solo.wait_event("join", timeout=0.1)]:
        with pytest.raises(NotYetError, match="height 3; an idle chain needs mine"):
            wait()

    for query in [{"kinds": "payout"}, {"account": "dev1"}]:
        with pytest.raises(NotYetError, match=r"^(?!.*mine).*staking"):
            solo.wait_event(**query, timeout=0.1)


def test_zero_is_an_invalid_argument(solo):
    for call in [lambda: solo.mine(0), lambda: solo.client.transfer("dev0", "dev1", 0)]:
        with pytest.raises(ValueError, match="is 0: it must be from 1"):
            call()


def test_the_client_leaves_a_failed_node(start_network):
    network = start_network(spec={"staking": {}})
    client = network.client
    events = client.follow_events("deposit", timeout=60)
    first = client.delegate("dev0", "bob", 1)
    assert next(events).amount == 1

    network.fault("partition alice")
    client.delegate("dev0", "bob", 2)
    assert next(events).amount == 2

    network.fault("clear")
    network.stop("bob")
    client.delegate("dev0", "bob", 3)
    assert next(events).amount == 3
    assert network.wait_event("deposit", validator="bob", start=first.height + 1).amount == 2


def test_attach(pytester):
    pytester.makepyfile("""
        import subprocess, posnet, pytest

        def test_first(start_network):
            subprocess.run(["posnet", "stop", "alice"], check=True)
            network = start_network(attach=True, manifest="ignored")
            assert network.validators == ["alice", "bob", "carol", "dave"]
            network.client.transfer("dev0", network.account(99), 5)

            for name, *args in [("fault", "clear"), ("stop", "bob"), ("start", "alice"), ("reset",)]:
                with pytest.raises(posnet.PosnetError, match="not the test's own"):
                    getattr(network, name)(*args)

        def test_second(start_network):
            network = start_network(attach=True)
            assert network.mine(2) == network.client.height() == 3
            assert network.client.balance("dev99") == 5

        def test_revert(start_network):
            network = start_network(attach=True)
            network.checkpoint("seed")
            network.mine()
            network.revert("seed")
            assert network.can_revert and network.client.height() == 3

        def test_other_urls(start_network, monkeypatch):
            monkeypatch.setenv("POSNET_URLS", ",".join(start_network().urls))
            assert not start_network(attach=True).can_revert

        def test_own(start_network):
            assert start_network().mine(1) == 1
    """)
    ports = [f"--{name}-port=0" for name in ("api", "p2p", "console", "metrics")]
    pytester.run("posnet", "up", *ports, "--", sys.executable, "-m", "pytest", *IN_ORDER).assert_outcomes(passed=5)


ENDINGS = f"""
import multiprocessing, os, signal, subprocess, time, pytest
from posnet.testing import Network

MANIFEST = {MANIFEST!r}

@pytest.fixture
def network(start_network):
    return start_network(manifest=MANIFEST)

def test_failure(network):
    assert False

def test_skip(network):
    pytest.skip()

def test_slow_start(start_network):
    start_network(timeout=0)

def test_alarm_during_the_start(start_network):
    signal.signal(signal.SIGALRM, lambda *args: pytest.fail("timeout"))
    signal.setitimer(signal.ITIMER_REAL, 0.2)
    start_network()
    time.sleep(60)

def test_forked_child(network):
    multiprocessing.get_context("fork").Process(target=time.sleep, args=(600,), daemon=True).start()

def test_never_closed():
    Network(manifest=MANIFEST)

def test_interrupt(network):
    raise KeyboardInterrupt

def test_kill(network):
    found = subprocess.check_output(["pgrep", "-f", os.environ["TMPDIR"]])
    assert len(found.split()) >= 2, "the check for processes must see posnet up and its validator"
    os.kill(os.getpid(), signal.SIGKILL)
"""


def test_nothing_stays_behind(pytester, tmp_path, monkeypatch):
    def processes():
        return subprocess.run(["pgrep", "-f", str(temporary)], capture_output=True, check=False).stdout.split()

    temporary = tmp_path / "networks"
    temporary.mkdir()
    monkeypatch.setenv("TMPDIR", str(temporary))
    pytester.makepyfile(ENDINGS)

    result = pytester.runpytest_subprocess(*IN_ORDER, "-k", "not test_kill")
    result.assert_outcomes(passed=2, failed=3, skipped=1)
    result.stdout.fnmatch_lines(["*last lines of the network's logs*", "*zoe*", "*not ready within 0 s*"])
    assert processes() == os.listdir(temporary) == []

    assert pytester.runpytest_subprocess("-k", "test_kill").ret == -9
    deadline = time.monotonic() + 60
    while processes():
        assert time.monotonic() < deadline
        time.sleep(0.05)
    assert os.listdir(temporary) == []
