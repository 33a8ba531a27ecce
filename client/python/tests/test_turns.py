"""Each turn ends after the test's fixtures, and nothing that it began reaches the next."""

CONFTEST = """
import pytest
from posnet.testing import Network

@pytest.fixture(scope="session")
def network():
    with Network(sample="single") as network:
        yield network

@pytest.fixture(scope="SCOPE")
def prepared_network(network): return network
"""

TEARDOWN = """
import posnet, pytest

@pytest.fixture
def customer(prepared_network):
    key = posnet.Key.generate()
    prepared_network.client.transfer("dev0", key, 100)
    yield key
    prepared_network.client.transfer(key, "dev0", 100)

@pytest.fixture
def broken(prepared_network):
    prepared_network.mine()
    raise ValueError

def test_network_first(reverting_network, customer): pass
def test_customer_first(customer, reverting_network): pass
def test_broken(broken, reverting_network): pass
def test_dynamic(request): request.getfixturevalue("reverting_network").mine()

class TestOverride:
    @pytest.fixture
    def prepared_network(self, prepared_network):
        prepared_network.client.transfer("dev0", "dev99", 100)
        yield prepared_network
        prepared_network.client.transfer("dev99", "dev0", 100)

    def test_refund(self, reverting_network): pass

def test_nothing_stays(network): assert network.client.height() == 0
"""


def test_the_revert_follows_all_fixtures(pytester):
    pytester.makeconftest(CONFTEST.replace("SCOPE", "session"))
    pytester.makepyfile(TEARDOWN)
    pytester.runpytest_subprocess("-p", "no:randomly").assert_outcomes(passed=5, errors=1)


def test_a_prepared_network_for_each_test(pytester):
    pytester.makeconftest(CONFTEST.replace("SCOPE", "function"))
    pytester.makepyfile("""
        def test_mine(reverting_network): reverting_network.mine()
        def test_nothing_stays(network): assert network.client.height() == 0
    """)
    pytester.runpytest_subprocess("-p", "no:randomly").assert_outcomes(passed=2)


THREADS = """
import queue, threading, posnet, pytest
from concurrent.futures import ThreadPoolExecutor

next_test, results, pool = threading.Event(), queue.Queue(), ThreadPoolExecutor(1)

def later(call):
    next_test.wait()
    try:
        call()
        results.put("succeeded")
    except posnet.ResetError as error:
        results.put(error.reason)

@pytest.fixture(scope="module")
def worker(prepared_network):
    threading.Thread(target=later, args=[lambda: prepared_network.client.mint("label:till", 1)]).start()

def test_leave_threads(reverting_network, worker):
    network, saved = reverting_network, reverting_network.checkpoint()
    for call in [
        lambda: network.client.transfer("dev0", "label:till", 50),
        lambda: posnet.Client(network.urls).mint("label:till", 50),
        lambda: network.stop("alice"),
        lambda: network.revert(saved),
        network.reset,
    ]:
        threading.Thread(target=later, args=[call]).start()

    has_begun = threading.Event()
    pool.submit(lambda: (has_begun.set(), later(network.mine)))
    has_begun.wait()
    pytest.fail("it gives up")

def test_next(reverting_network, worker):
    next_test.set()
    assert sorted(results.get() for _ in range(7)) == ["Reverted"] * 6 + ["succeeded"]

    pool.submit(lambda: reverting_network.client.mint("label:till", 2)).result()
    assert reverting_network.client.balance("label:till") == 3
"""


def test_the_threads_of_a_failed_test_cannot_write(pytester):
    pytester.makeconftest(CONFTEST.replace("SCOPE", "session"))
    pytester.makepyfile(THREADS)
    pytester.runpytest_subprocess("-p", "no:randomly", "-W", "error", timeout=120).assert_outcomes(passed=1, failed=1)


def test_a_thread_of_a_passed_test_can_serve_later_ones(pytester):
    pytester.makeconftest(CONFTEST.replace("SCOPE", "session"))
    pytester.makepyfile("""
        import queue, threading

        orders, results = queue.Queue(), queue.Queue()

        def serve(client):
            while True:
                results.put(client.mint("label:till", orders.get()))

        def test_start(reverting_network):
            threading.Thread(target=serve, args=[reverting_network.client], daemon=True).start()
            orders.put(1)
            results.get(timeout=30)

        def test_use(reverting_network):
            orders.put(2)
            results.get(timeout=30)
            assert reverting_network.client.balance("label:till") == 2
    """)
    pytester.runpytest_subprocess("-p", "no:randomly", timeout=120).assert_outcomes(passed=2)


def test_a_command_ends_with_the_test_that_a_signal_interrupts(pytester):
    pytester.makeconftest(CONFTEST.replace("SCOPE", "session"))
    pytester.makepyfile("""
        import signal, pytest

        def interrupt():
            signal.signal(signal.SIGALRM, lambda *args: pytest.fail("timeout"))  # as pytest-timeout does
            signal.setitimer(signal.ITIMER_REAL, 0.2)

        def test_mine(reverting_network):
            interrupt()
            while True: reverting_network.mine(10_000)

        def test_set(reverting_network):
            reverting_network.stop("alice")
            interrupt()
            reverting_network.set("builder: {when: manual}")

        def test_next(reverting_network): assert reverting_network.client.transfer("dev0", "dev1", 1).height == 1
    """)
    pytester.runpytest_subprocess("-p", "no:randomly", timeout=120).assert_outcomes(passed=1, failed=2)
