"""The client in notebooks, process pools and next to other libraries. Only the second tier of tests runs this file."""

import asyncio
import itertools
import multiprocessing
import os
import subprocess
import sys
from concurrent.futures import ProcessPoolExecutor

import pytest

from posnet import Client, Key, NotYetError, RejectedError

# Python 3.12 warns of a fork next to any thread, such as that of an open iterator.
FORK_WARNING = "ignore:This process:DeprecationWarning"

SMALL = """
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: one}
spec:
  validators: [{name: zoe, stake: 1}]
  consensus: {minBlockInterval: 0s}
"""


def run_script(source):
    """Runs Python as a notebook's kernel runs, in its own process group. It must not print a warning or traceback."""
    command = [sys.executable, "-W", "error", "-W", FORK_WARNING, "-c", f"SMALL = {SMALL!r}\n{source}"]
    result = subprocess.run(command, capture_output=True, text=True, start_new_session=True, timeout=300, check=False)

    assert (result.returncode, result.stderr) == (0, "")


def test_an_interrupt_of_the_process_group():
    run_script("""
import os, signal, subprocess, time
from posnet.testing import Network

signal.signal(signal.SIGINT, signal.default_int_handler)
with Network(manifest=SMALL) as network:
    assert subprocess.run(["pgrep", "-g", str(os.getpid()), "-x", "posnet"]).returncode == 1
    try:
        os.killpg(0, signal.SIGINT)
        time.sleep(600)
    except KeyboardInterrupt:
        pass

    assert network.mine(1) == 1
    assert repr(network).startswith("<Network of zoe, at http://127.0.0.1:")

assert repr(network) == "<Network of zoe, closed>"
""")


def test_a_forked_child_leaves_the_network_and_the_connections_to_its_parent():
    run_script("""
import os, sys
from posnet.testing import Network

with Network(manifest=SMALL) as network:
    network.mine(1)
    blocks, unused = network.client.follow_blocks(timeout=60), network.client.follow_blocks(timeout=60)
    assert next(blocks) == next(unused)

    if os.fork() == 0:
        assert network.mine(1) == next(blocks).height == 2
        sys.exit()  # through the with statement and atexit

    assert os.wait()[1] == 0
    assert network.mine(1) == 3
    assert [next(blocks).height, next(blocks).height] == [2, 3]
""")


def test_a_forked_child_does_not_keep_the_network_of_a_killed_parent(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    source = f"""
import os, signal, time
from posnet.testing import Network

network = Network(manifest={SMALL!r})
if os.fork():
    os.kill(os.getpid(), signal.SIGKILL)

for _ in range(1200):
    if not os.listdir(os.environ["TMPDIR"]):
        print("the network has ended")
        break
    time.sleep(0.05)
"""
    result = subprocess.run([sys.executable, "-c", source], capture_output=True, text=True, check=False)
    assert result.stdout == "the network has ended\n", result.stderr


def mint_five(client, key):
    return [client.mint(key, 1, wait=False) for _ in range(5)]


@pytest.mark.filterwarnings(FORK_WARNING)
@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_a_process_pool(client, payer, shop, method):
    with ProcessPoolExecutor(2, multiprocessing.get_context(method)) as pool:
        pending = list(itertools.chain(*pool.map(mint_five, [client] * 2, [shop] * 2)))
        records = list(pool.map(client.transfer, [payer] * 4, [shop] * 4, [1] * 4))
        records += pool.map(client.resolve, pending)
        client.wait_height(max(record.height for record in records))

        with pytest.raises(RejectedError, match="has 996"):
            pool.submit(client.transfer, payer, shop, 1000).result()

    assert set(records) == set(client.history(shop))
    assert client.balance(shop) == 14


def test_a_running_event_loop(client, shop):
    async def cell():
        record = await asyncio.to_thread(client.mint, shop, 1)
        assert next(client.follow_records(shop, timeout=60)) == record

    asyncio.run(cell())


@pytest.mark.parametrize("moment", ["1960-01-01", "2100-01-01"])
@pytest.mark.parametrize("library", ["freezegun", "time_machine"])
def test_a_frozen_clock(shared, client, payer, shop, library, moment):
    module = pytest.importorskip(library)
    frozen = module.freeze_time(moment) if library == "freezegun" else module.travel(moment, tick=False)

    with frozen:
        records = [client.mint(shop, 1), client.mint(shop, 1), client.transfer(payer, shop, 1)]
        assert client.history(shop) == records[::-1]

        with pytest.raises(NotYetError):
            client.wait_height(10**9, timeout=0.05)
        with pytest.raises(NotYetError):
            shared.wait_event(account=Key.generate(), timeout=0.05)


def test_a_clock_that_is_frozen_before_the_import():
    pytest.importorskip("freezegun")
    run_script("""
import freezegun

with freezegun.freeze_time("2001-01-01"):
    import posnet.testing

    with posnet.testing.Network(manifest=SMALL) as network:
        try:
            network.wait_height(1, timeout=0.05)
        except posnet.NotYetError:
            pass
        else:
            raise AssertionError("an idle chain has a block")
""")


def test_the_numbers_of_numpy(start_network):
    numpy = pytest.importorskip("numpy")
    one, minute = numpy.uint8(1), numpy.float32(60)
    spec = {"ledger": {"devAccounts": {"balance": numpy.int64(7)}}}
    network = start_network(sample="staking", spec=spec, timeout=minute)
    client, user = Client(network.urls, timeout=minute), network.account(one)

    records = [client.transfer(user, "dev0", one), client.delegate(user, "bob", one)]
    network.mine(one)
    network.wait_height(one, timeout=minute)
    position = numpy.array([records[0].height, records[0].index])

    assert client.balance(user) == 5
    assert client.validator("alice")["configuredStake"] == 3_000_000
    assert client.block(one).hash == client.call("block", height=one)["hash"]
    assert client.history(user, start=one, limit=one) == records[1:]
    assert next(client.follow_records(user, after=position, timeout=minute)) == records[1]
    assert client.events("deposit", start=one, end=numpy.int64(records[1].height))[0].amount == 1

    for amount in [numpy.float64(1), numpy.bool_(True), numpy.array([1, 2])]:
        with pytest.raises(TypeError, match="integer"):
            client.mint(user, amount)


def test_a_failed_test_prints_the_logs_of_a_shared_network(pytester):
    pytester.makepyfile(f"""
        import pytest
        from posnet.testing import Network

        @pytest.fixture(scope="module")
        def network():
            with Network(manifest={SMALL!r}) as network:
                yield network

        def test_failure(network):
            assert network.client.height() == 99

        def test_success(network):
            assert network.client.height() == 0
    """)
    result = pytester.runpytest_subprocess("-W", "error")

    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*last lines of the network's logs*", "*zoe*node started*"])


def test_the_usual_plugins(pytester, monkeypatch):
    for plugin in ["xdist", "pytest_timeout", "pytest_asyncio", "pytest_cov", "pytest_randomly"]:
        pytest.importorskip(plugin)

    monkeypatch.delenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", raising=False)
    monkeypatch.delenv("PYTEST_PLUGINS", raising=False)
    pytester.makepyfile(f"""
        import time
        import pytest

        @pytest.fixture
        def network(start_network):
            return start_network(manifest={SMALL!r})

        @pytest.mark.asyncio
        async def test_async(network):
            assert network.mine(1) == next(network.client.follow_blocks(timeout=60)).height

        @pytest.mark.timeout(1, func_only=True)
        def test_timeout(network):
            time.sleep(600)
    """)
    result = pytester.runpytest_subprocess("-W", "error", "-n", "2", "--cov", os.curdir)

    result.assert_outcomes(passed=1, failed=1, warnings=0)
    result.stdout.fnmatch_lines(["*Timeout*", "*last lines of the network's logs*", "*zoe*"])
    assert result.errlines == []
