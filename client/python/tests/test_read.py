import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import islice
from urllib.parse import urlsplit

import pytest

from posnet import (
    Client,
    NotFoundError,
    NotYetError,
    RejectedError,
    ResetError,
    UnknownOutcomeError,
    _pages,
    parse_account,
)
from proxy import Proxy


def test_none_not_yet_and_no_such_thing(client, shop):
    future = client.height() + 1000
    assert client.history(shop) == client.events("ban", validator="alice") == client.events(account=shop) == []

    for error, reason, call in [
        (NotYetError, "NotYet", lambda: client.block(future)),
        (NotYetError, "NotYet", lambda: client.events(end=future)),
        (NotYetError, "NotYet", lambda: client.events(start=future)),
        (NotYetError, "NotYet", lambda: client.history(shop, start=future)),
        (NotYetError, "NotYet", lambda: client.follow_records(after=(future, 0))),
        (NotFoundError, "NotFound", lambda: client.record("ab" * 32)),
        (NotFoundError, "NotFound", lambda: client.events(validator="alcie")),
        (NotFoundError, "NotFound", lambda: client.follow_events(validator="alcie")),
        (NotFoundError, "NotFound", lambda: client.delegate("dev0", "alcie", 1)),
        (RejectedError, "BadRequest", lambda: client.events("payuot")),
        (RejectedError, "BadRequest", lambda: next(client.follow_events("payuot"))),
        (RejectedError, "UnknownOperation", lambda: client.call("nothing")),
        (RejectedError, "MissingArgument", lambda: client.call("balance")),
    ]:
        with pytest.raises(error) as caught:
            call()
        assert caught.value.reason == reason


def test_a_new_chain_without_staking(solo):
    assert solo.client.height() == 0
    assert solo.client.events(validator="alice") == solo.client.history("dev0") == []

    for call in [lambda: solo.client.delegations("dev0"), lambda: solo.client.delegate("dev0", "alice", 1)]:
        with pytest.raises(RejectedError, match="staking"):
            call()


def test_pages(client, payer, monkeypatch):
    monkeypatch.setattr(_pages, "_PAGE_SIZE", 2)
    records = [client.delegate(payer, "carol", 1) for _ in range(5)]

    assert client.history(payer, start=records[0].height) == client.history(payer, limit=5) == records[::-1]
    events = client.events(["deposit"], account=payer, start=records[1].height, end=records[3].height)
    assert [event.height for event in events] == [record.height for record in records[1:4]]


def test_names_mean_the_same_as_in_the_program(shared):
    for name in ["dev0", "dev99", "label:tea", "label:cafe", "label:cocoa", "label:dev0", "label:茶"]:
        output = subprocess.check_output(["posnet", "balance", name, "--url", shared.urls[0], "-o", "json"])
        assert parse_account(name) == json.loads(output)["account"]


def test_reads_accept_the_name_of_a_validator(client):
    key = client.validator("alice")["key"]
    record = client.transfer("dev0", key, 1)

    assert client.balance("alice") >= 1
    assert record in client.history("alice")
    assert [delegation.validator for delegation in client.delegations("alice")] == ["alice"]

    for call in [lambda: client.balance("alcie"), lambda: client.transfer("dev0", "alice", 1)]:
        with pytest.raises(ValueError, match="not a dev account"):
            call()


def test_following_across_cuts(client, proxy, payer, rng):
    records = [client.delegate(payer, "alice", 1) for _ in range(12)]
    start, end = records[0].height, records[-1].height
    flaky = Client(proxy.address)

    for stream, want in [
        (flaky.follow_records(payer, start=start, timeout=60), records),
        (flaky.follow_events(start=start, timeout=60), client.events(start=start, end=end)),
        (flaky.follow_blocks(start=start, timeout=60), [client.block(h) for h in range(start, end + 1)]),
    ]:
        size = sum(len(json.dumps(item.raw)) for item in want)
        proxy.budgets = [rng.randrange(400), *(400 + rng.randrange(size // 8, size // 4) for _ in range(3))]

        assert list(islice(stream, len(want))) == want
        assert not proxy.budgets


def test_following_across_a_restart_and_a_reset(solo):
    client = Client(solo.urls[0], timeout=0)
    for amount in (1, 2, 3):
        with pytest.raises(UnknownOutcomeError):
            client.transfer("dev0", "dev1", amount)
    solo.mine(1)
    assert next(client.follow_records(after=(1, 1), timeout=60)).amount == 3

    blocks = client.follow_blocks(timeout=60)
    first = next(blocks)
    solo.stop("alice")
    solo.start("alice")
    solo.mine(1)
    assert next(blocks).previous_hash == first.hash

    solo.reset()
    assert solo.mine(5) == solo.client.height() == 5
    for call in [
        lambda: next(blocks),
        lambda: client.balance("dev0"),
        lambda: client.mint("dev0", 1),
        lambda: Client(solo.urls[0], network_id=client.network_id),
    ]:
        with pytest.raises(ResetError):
            call()


def test_an_open_stream_lets_the_program_exit(shared):
    shared.mine(30)  # more frames than the library buffers
    program = f"""
import posnet
client = posnet.Client({shared.urls[0]!r})
next(client.follow_blocks())
blocks = client.follow_blocks()
next(blocks)
"""
    result = subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=60, check=True)
    assert result.stderr == b""


def test_winners_include_the_own_block_behind_a_lagging_node(start_network):
    network = start_network()
    network.fault("partition bob")

    def forward_while_bob_is_behind(request):
        with ThreadPoolExecutor() as pool:
            response = pool.submit(balancer.forward, request)
            network.fault("clear")
            return response.result()

    with Proxy(network.urls[0]) as balancer:
        client = Client(balancer.address)
        paid = client.transfer("dev0", "dev1", 1)

        balancer.target = ("127.0.0.1", urlsplit(network.urls[1]).port)
        balancer.once("winners", forward_while_bob_is_behind)
        assert paid.height in [winner["height"] for winner in client.call("winners")["winners"]]
