import json
import pickle
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest

from posnet import Client, DroppedError, Key, RejectedError, UnknownOutcomeError
from proxy import Proxy


@pytest.mark.parametrize(("data", "want"), [("", b""), ("茶", "茶".encode()), (b"\0\xff", b"\0\xff")])
def test_transfer(client, payer, shop, data, want):
    record = client.transfer(payer, shop.account.upper(), 5, data)

    assert (record.sender, record.receiver, record.amount, record.data) == (payer.account, shop.account, 5, want)
    assert client.history(shop) == client.block(record.height).records == [client.record(record.id)] == [record]
    assert client.balance(payer) == 995


def test_rejections(client, payer, shop):
    for args, reason in [
        ((shop, 1001), "InsufficientFunds"),
        (("cafe".ljust(64, "0"), 1), "BadRequest"),
    ]:
        with pytest.raises(RejectedError) as caught:
            client.transfer(payer, *args)
        assert caught.value.reason == reason

    for args in [
        (shop, 1.5),
        (shop, "1"),
        (shop, True),
        (shop, -1),
        (shop, 2**64),
        (shop, 1, 7),
        ("dev100", 1),
        (1, 1),
    ]:
        with pytest.raises((TypeError, ValueError)):
            client.transfer(payer, *args)

    with pytest.raises(ValueError, match="pay twice"):
        client.call("merge", pool=[])
    assert client.balance(payer) == 1000


def test_secrets_are_not_printed(client, shop):
    with pytest.raises(ValueError) as caught:
        client.transfer(shop.secret, "dev1", 1)

    assert shop.secret not in f"{caught.value} {shop}"
    assert Key(shop.secret).account == pickle.loads(pickle.dumps(shop)).account == shop.account


def test_equal_payments_through_all_nodes_each_count(shared, client, payer, shop):
    clients = [Client(url) for url in shared.urls]
    for other in clients:
        other.wait_height(client.height())

    with ThreadPoolExecutor(8) as pool:
        records = list(pool.map(lambda other: other.transfer(payer, shop, 1), clients * 4))
        records += pool.map(lambda other: other.mint(shop, 1), clients * 2)

    shared.mine(2)
    assert set(client.history(shop)) == set(records)
    assert client.balance(shop) == 24


def test_sending_without_waiting(solo, shop):
    client = solo.client
    pending = [client.transfer("dev0", shop, 300, wait=False) for _ in range(3)]
    pending += [client.mint(shop, 1, wait=False) for _ in range(2)]

    with pytest.raises(RejectedError, match="has 1000, of which its pending records spend 900"):
        client.transfer("dev0", shop, 101, wait=False)
    assert client.height() == 0

    block = client.block(solo.mine(1))
    records = [client.resolve(json.loads(json.dumps(record))) for record in pending]
    assert set(records) == set(block.records)
    assert [record.nonce for record in records] == [0, 1, 2, None, None]

    assert client.transfer("dev0", shop, 100, wait=False)["record"]["nonce"] == 3


def test_threads_do_not_compete_for_nonces(solo, shop):
    attempts = []
    clients = [solo.client, Client(solo.urls[0])] * 10

    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(lambda client: client.transfer("dev0", shop, 1, on_pending=attempts.append, wait=False), clients))

    assert [attempt["record"]["nonce"] for attempt in attempts] == list(range(len(clients)))


@pytest.mark.parametrize("year", [1960, 2100])
def test_a_wrong_clock(shared, payer, shop, monkeypatch, year):
    monkeypatch.setattr(time, "time_ns", lambda: (year - 1970) * 365 * 86400 * 10**9)

    skewed = Client(shared.urls[0])
    records = [skewed.mint(shop, 1), skewed.mint(shop, 1), skewed.transfer(payer, shop, 1)]
    assert skewed.history(shop) == records[::-1]


def test_a_dropped_record_is_canceled(client, payer):
    stored = []
    with pytest.raises(DroppedError) as caught:
        client.undelegate(payer, "alice", 5, on_pending=stored.append)

    assert caught.value.reason == "Rejected"
    assert client.history(payer)[0].type == "reading"
    with pytest.raises(DroppedError):
        client.resolve(stored[0])


def test_a_lost_mint_expires(solo, shop):
    included = solo.client.mint(shop, 1, wait=False)
    solo.mine()
    lost = solo.client.mint(shop, 20, wait=False)
    solo.stop("alice")
    solo.start("alice")
    solo.advance(timedelta(hours=3))

    with pytest.raises(DroppedError) as caught:
        solo.client.resolve(lost)
    assert caught.value.reason == "Expired"

    # A block can include a record between a lookup and the status that shows its expiry.
    known, unknown = solo.client.resolve(included).id.encode(), b"01" * 32
    with Proxy(solo.urls[0]) as proxy:
        proxy.once("record", lambda request: proxy.forward(request.replace(known, unknown)))
        assert Client(proxy.address).resolve(included).amount == 1


def test_resolve_after_a_crash(client, payer, shop):
    def crash(pending):
        raise SystemExit(json.dumps(pending))

    with pytest.raises(SystemExit) as caught:
        client.transfer(payer, shop, 5, on_pending=crash)
    pending = json.loads(caught.value.code)

    with pytest.raises(ValueError, match="has not signed"):
        client.resolve(pending, shop)
    with pytest.raises(UnknownOutcomeError, match="belongs to the network"):
        client.resolve({**pending, "networkId": "00" * 32})
    assert client.balance(shop) == 0

    assert [client.resolve(pending)] == [client.resolve(pending, payer)] == client.history(shop)


def test_staking(shared, client, payer):
    assert client.delegations(payer) == []
    client.delegate(payer, "bob", 10)
    shared.mine(45)

    [delegation] = client.delegations(payer)
    assert (delegation.validator, delegation.pending) == ("bob", 0)
    assert delegation.tokens >= 9  # shares are rounded down

    client.undelegate(payer, client.validator("bob")["key"], 4)
    shared.mine(45)
    assert client.delegations(payer)[0].unbonding >= 3
    assert [event.kind for event in client.events(account=payer)] == ["deposit", "bond", "exit"]
