import inspect
import sys

import pytest

from posnet import PosnetError


@pytest.fixture
def calls(client, payer):
    """Each method with optional arguments, and its required ones."""
    pending = client.delegate(payer, "carol", 1, wait=False)
    client.resolve(pending)

    return {
        client.transfer: (payer, "dev1", 1),
        client.mint: (payer, 1),
        client.delegate: (payer, "carol", 1),
        client.undelegate: (payer, "carol", 1),
        client.resolve: (pending,),
        client.history: (payer,),
        client.events: (),
        client.wait_height: (1,),
        client.follow_blocks: (),
        client.follow_records: (),
        client.follow_events: (),
    }


def optional_names(method):
    parameters = inspect.signature(method).parameters.values()
    return [p.name for p in parameters if p.default is not p.empty and p.name != "wait"]  # any value is true or false


def run(method, required, options):
    result = method(*required, **options)
    return next(result) if method.__name__.startswith("follow") else result


def test_each_optional_argument_accepts_none(calls):
    for method, required in calls.items():
        run(method, required, dict.fromkeys(optional_names(method)))


@pytest.mark.parametrize("wrong", [1j, ["z" * 10_000]], ids=["complex", "long"])
def test_a_wrong_argument_gets_a_short_error_with_its_name(calls, wrong):
    for method, required in calls.items():
        for name in optional_names(method):
            with pytest.raises((TypeError, ValueError, PosnetError), match=name) as caught:
                run(method, required, {name: wrong})
            assert len(str(caught.value)) < 500


def test_a_limit_may_be_huge(client, payer):
    assert client.history(payer, limit=sys.maxsize) == client.history(payer)


def test_blocks_resume_at_a_bookmark(client, payer):
    client.transfer(payer, "dev1", 1)
    assert next(client.follow_blocks(bookmark=next(client.follow_blocks()).bookmark)) == client.block(2)


def test_an_error_of_on_height_ends_the_loop(client, payer, shop):
    def store(_height, _bookmark):
        raise OSError("the disk is full")

    with pytest.raises(OSError, match="the disk is full"):
        next(client.follow_records(shop, on_height=store, timeout=60))
