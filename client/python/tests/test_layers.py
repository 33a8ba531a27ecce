"""Each test of pytest begins with the state that its own fixtures have prepared, in any order."""

import pytest

# Each fixture pays another power of two, so a balance shows which of them have an effect.
CONFTEST = """
import os, random, pytest

def pytest_collection_finish(session):
    random.Random(os.environ["ORDER"]).shuffle(session.items)
    if os.environ["BY_FILE"] == "True":
        session.items.sort(key=lambda item: item.nodeid.split("::")[0])

def paying(scope, *amounts):
    @pytest.fixture(scope=scope, params=amounts)
    def fixture(prepared_network, request):
        prepared_network.client.transfer("dev0", "label:shop", request.param)
        return request.param
    return fixture

per_session = paying("session", 1)
per_module = paying("module", 2)
per_class = paying("class", 4)
per_test = paying("function", 8)
varying = paying("session", 16, 32)

@pytest.fixture(scope="module")
def delayed(prepared_network):
    prepared_network.fault("delay 1ms")

@pytest.fixture(scope="session")
def app(prepared_network):
    assert not hasattr(prepared_network, "has_app"), "a fixture that changes nothing runs once"
    prepared_network.has_app = True
"""

TESTS = """
import os, pathlib, pytest

def check(network, want):
    assert network.client.balance("label:shop") == want
    assert len(list(pathlib.Path(os.environ["TMPDIR"]).glob("*/.posnet/dev/checkpoints.d/*"))) <= 5
    network.client.transfer("dev0", "label:shop", 1000)
    network.checkpoint()

def test_none(reverting_network, app): check(reverting_network, 0)
def test_session(reverting_network, per_session): check(reverting_network, 1)
def test_module(reverting_network, per_module, app): check(reverting_network, 2)
def test_function(per_test, reverting_network): check(reverting_network, 8)
def test_varying(reverting_network, varying, per_module): check(reverting_network, varying + 2)
def test_direct(prepared_network, per_module): prepared_network.client.transfer("dev0", "label:shop", 1000)
def test_reset(reverting_network, per_session): reverting_network.reset()

@pytest.mark.parametrize("run", [1, 2])
def test_fault(reverting_network, delayed, run): assert "faults" in reverting_network.client.status()

def test_failure(reverting_network):
    reverting_network.checkpoint("seed")
    reverting_network.set("builder: {when: manual}")
    reverting_network.client.transfer("dev0", "label:shop", 1000, wait=False)
    pytest.xfail()

class TestClass:
    def test_class(self, reverting_network, per_class): check(reverting_network, 4)
    def test_all(self, reverting_network, per_class, per_module, per_session): check(reverting_network, 7)
"""


@pytest.mark.parametrize("by_file", [True, False])
def test_any_order(pytester, monkeypatch, tmp_path, rng, by_file):
    for name, value in {"ORDER": rng.random(), "BY_FILE": by_file, "TMPDIR": tmp_path}.items():
        monkeypatch.setenv(name, str(value))
    pytester.makeconftest(CONFTEST)
    pytester.makepyfile(test_a=TESTS, test_b=TESTS)

    pytester.runpytest_subprocess("-v", "-W", "error", "-p", "no:randomly").assert_outcomes(passed=24, xfailed=2)


GROWING_CHAIN = """
import pytest
from posnet.testing import Network

networks, setups = [], []

@pytest.fixture(scope="session")
def prepared_network():
    with Network(sample="staking") as network:
        networks.append(network)
        yield network

@pytest.fixture(scope="session")
def database():
    setups.append("database")
    networks[0].wait_height(networks[0].client.height() + 2)

@pytest.fixture(scope="session")
def hidden_payment():
    networks[0].client.transfer("dev0", "label:shop", 1)

def test_first(reverting_network): pass
def test_without_chain(database): pass
def test_one_setup(reverting_network, database): assert setups == ["database"]

@pytest.mark.parametrize("run", [1, 2])
def test_payment_stays(reverting_network, hidden_payment, run):
    assert reverting_network.client.balance("label:shop") == 1

def test_payment_ends(reverting_network): assert reverting_network.client.balance("label:shop") == 0
"""


def test_empty_blocks_repeat_no_unrelated_fixture(pytester):
    pytester.makepyfile(GROWING_CHAIN)
    pytester.runpytest_subprocess("-v", "-p", "no:randomly").assert_outcomes(passed=6)


READERS = """
import pytest
from posnet.testing import Network

runs = []

@pytest.fixture(scope="session")
def prepared_network():
    with Network(sample="single") as network:
        yield network

def till(network): return network.client.balance("label:till")

@pytest.fixture(scope="module")
def sale(prepared_network): prepared_network.client.mint("label:till", 50)

@pytest.fixture(scope="module")
def tip(prepared_network): prepared_network.client.mint("label:till", 1)

@pytest.fixture(scope="module")
def opening(prepared_network): return till(prepared_network)

@pytest.fixture(scope="module")
def doubled(opening):
    runs.append(opening)
    return 2 * opening

@pytest.fixture(scope="module")
def closing(prepared_network): return till(prepared_network)

def test_two_layers(reverting_network, tip, sale, doubled): assert doubled == 102
def test_same_layers(reverting_network, tip, sale, doubled): assert runs == [51]
def test_before_a_kept_layer(reverting_network, doubled, tip): assert (doubled, till(reverting_network)) == (0, 1)
def test_no_layer(reverting_network, doubled): assert runs == [51, 0]

def test_direct_payment(prepared_network): prepared_network.client.mint("label:till", 7)
def test_direct_read(closing): assert closing == 7
def test_after_the_revert(reverting_network, closing): assert closing == 0
"""


def test_a_reader_ends_with_what_it_saw(pytester):
    pytester.makepyfile(READERS)
    pytester.runpytest_subprocess("-v", "-p", "no:randomly").assert_outcomes(passed=7)


FETCHING = """
import pytest
from posnet.testing import Network

@pytest.fixture(scope="session")
def prepared_network():
    with Network(sample="single") as network:
        yield network

def sell(network): network.client.mint("label:till", 50)

@pytest.fixture(scope="module")
def sale(prepared_network): sell(prepared_network)

@pytest.fixture(scope="module")
def module_fetches_sale(request): request.getfixturevalue("sale")

@pytest.fixture
def function_fetches_sale(request): request.getfixturevalue("sale")

@pytest.fixture(scope="module")
def module_fetches_network(request): sell(request.getfixturevalue("prepared_network"))

@pytest.fixture(scope="session")
def session_fetches_network(request): sell(request.getfixturevalue("prepared_network"))

@pytest.fixture(scope="module")
def fetches_fetcher(request): request.getfixturevalue("module_fetches_sale")

@pytest.fixture(scope="module")
def fetches_only_the_network(request): return request.getfixturevalue("prepared_network")

@pytest.fixture(scope="module")
def sells_through_fetcher(fetches_only_the_network): sell(fetches_only_the_network)

def till(network): return network.client.balance("label:till")

def test_sale(FIXTURE, reverting_network): assert till(reverting_network) == 50
def test_no_sale(reverting_network): assert till(reverting_network) == 0
def test_sale_again(FIXTURE, reverting_network): assert till(reverting_network) == 50
def test_same_sale(FIXTURE, reverting_network): assert till(reverting_network) == 50
def test_none_again(reverting_network): assert till(reverting_network) == 0
"""


@pytest.mark.parametrize(
    "fixture",
    [
        "sale",
        "function_fetches_sale",
        "module_fetches_sale",
        "module_fetches_network",
        "session_fetches_network",
        "fetches_fetcher",
        "sells_through_fetcher",
    ],
)
def test_a_fetched_fixture_is_isolated(pytester, fixture):
    pytester.makepyfile(FETCHING.replace("FIXTURE", fixture))
    pytester.runpytest_subprocess("-v", "-W", "error", "-p", "no:randomly").assert_outcomes(passed=5)


# No fixture that a test fetches here has to run, and a reader changes nothing.
CACHED = """
@pytest.fixture(scope="module")
def fetches_sale(request): request.getfixturevalue("sale")

@pytest.fixture(scope="module")
def fetching_reader(request): return till(request.getfixturevalue("prepared_network"))

def test_both(reverting_network, sale, fetches_sale, fetching_reader): assert fetching_reader == 50
def test_only_the_fetcher(reverting_network, fetches_sale): assert till(reverting_network) == 50
def test_only_the_reader(reverting_network, fetching_reader): assert fetching_reader == 0

def test_reads_first(reverting_network, opening): assert opening == 0
def test_reads_after_the_sale(reverting_network, sale, opening): assert opening == 50
def test_reads_before_the_sale(reverting_network, opening, sale): assert (opening, till(reverting_network)) == (0, 50)
"""


def test_a_cached_fixture_sees_what_it_would_see_alone(pytester):
    pytester.makepyfile(READERS.partition("def test_")[0] + CACHED)
    pytester.runpytest_subprocess("-v", "-p", "no:randomly").assert_outcomes(passed=6)
