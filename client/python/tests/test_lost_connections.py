"""A call pays once, whatever happens to its requests or its node."""

import itertools
import pickle
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from posnet import Client, DroppedError, NotFoundError, NotYetError, UnknownOutcomeError, UnreachableError
from posnet._records import record_id
from proxy import Proxy

CUTS = ["request", "late request", "response", "part of the response", "gateway", "stopping node"]


class Cutter:
    """Cuts the requests for which choose(op, number of that op) returns one of CUTS."""

    def __init__(self, proxy, rng, choose):
        self.proxy, self.rng, self.choose = proxy, rng, choose
        self.ops, self.late, self.cuts = [], [], 0
        proxy.respond = self.respond

    def respond(self, op, request):
        cut = self.choose(op, self.ops.count(op))
        self.ops.append(op)
        self.cuts += bool(cut)

        if cut == "late request":
            self.late.append(request)
            return b""
        if cut == "request":
            with socket.create_connection(self.proxy.target) as node:
                node.sendall(request[: self.rng.randrange(len(request))])
            return b""

        response = self.proxy.forward(request)
        return {
            None: response,
            "response": b"",
            "part of the response": response[: int(self.rng.random() * len(response))],
            "gateway": b"HTTP/1.0 404 Not Found\r\n\r\n<h1>no backend</h1>",
            "stopping node": b'HTTP/1.0 503 Unavailable\r\n\r\n{"status":503,"error":"stopping"}',
        }[cut]

    def deliver_late_requests(self):
        for request in self.late:
            self.proxy.forward(request)


def unknown(call, *args):
    with pytest.raises(UnknownOutcomeError) as caught:
        call(*args)
    return caught.value


@pytest.mark.parametrize("kind", ["transfer", "mint"])
@pytest.mark.parametrize("cut", CUTS)
def test_a_cut_at_every_point(shared, client, proxy, payer, shop, rng, kind, cut):
    flaky = Client(proxy.address)
    records = []

    def pay(points):
        cutter = Cutter(proxy, rng, lambda op, number: points.get((op, number)))
        records.append(flaky.transfer(payer, shop, 1) if kind == "transfer" else flaky.mint(shop, 1))
        cutter.deliver_late_requests()
        return cutter

    # The second dialogue includes the recovery from a lost record. Further polls only repeat the second one.
    # The final request for the time of the block changes nothing, so only the test with random cuts cuts it.
    for first_cut in [{}, {("merge", 0): "late request"}]:
        for op, number in itertools.product(sorted(set(pay(first_cut).ops) - {"block"}), range(2)):
            cutter = pay({**first_cut, (op, number): cut})
            assert cutter.cuts or number > 0

    shared.mine(2)
    assert client.history(shop) == records[::-1]


@pytest.mark.parametrize("cut", ["request", "response", "stopping node"])
def test_a_cut_before_the_pool(client, proxy, payer, shop, rng, cut):
    flaky = Client(proxy.address)
    pending = []

    for send in [lambda: flaky.transfer(payer, shop, 1, wait=False), lambda: flaky.mint(shop, 1, wait=False)]:
        Cutter(proxy, rng, lambda op, number: cut if (op, number) == ("merge", 0) else None)
        pending.append(send())
        assert flaky.call("record", id=record_id(pending[-1]["record"]))["state"] in ("pooled", "committed")

    records = {client.resolve(record) for record in pending}
    assert records == set(client.history(shop)) and len(records) == 2


def test_random_cuts_and_timeouts(shared, client, proxy, payer, shop, rng):
    flaky = Client(proxy.address, timeout=0)
    cutter = Cutter(proxy, rng, lambda op, number: rng.choice(CUTS) if rng.random() < 0.2 else None)
    paid, pending = [], None

    while len(paid) < 25:
        if rng.random() < 0.1:
            client.transfer(payer, "dev1", 1)  # competes for the nonce

        try:
            paid.append(flaky.resolve(pending, payer) if pending else flaky.transfer(payer, shop, 1))
            pending = None
        except UnknownOutcomeError as error:
            pending = error.pending
        except (DroppedError, NotYetError, UnreachableError):
            pending = None

    cutter.deliver_late_requests()
    shared.mine(2)
    assert client.history(shop) == paid[::-1]


def test_a_late_record_is_not_taken_for_a_rival(client, proxy, payer, shop):
    stored = []

    def commit_after_the_lookup(request):
        response = proxy.forward(request)
        client.resolve(stored[0])
        return response

    proxy.once("record", commit_after_the_lookup)
    proxy.once("merge", lambda request: b"")

    assert [Client(proxy.address).transfer(payer, shop, 1, on_pending=stored.append)] == client.history(shop)


def test_a_lost_record_loses_its_nonce(client, proxy, payer, shop):
    proxy.once("merge", lambda request: client.transfer(payer, "dev1", 1) and b"")
    record = Client(proxy.address).transfer(payer, shop, 1)

    assert record.raw["nonce"] == 1
    assert client.history(shop) == [record]


@pytest.mark.parametrize("solo", ["pool.size >= 1"], indirect=True)
def test_a_killed_node(solo, shop):
    def kill(request):
        proxy.forward(request)
        solo.stop("alice")
        restarts.append(pool.submit(solo.start, "alice"))
        return b""

    with Proxy(solo.urls[0]) as proxy, ThreadPoolExecutor() as pool:
        records, restarts = [], []
        for op in ["balance", "merge", "record"]:
            proxy.once(op, kill)
            records.append(Client(proxy.address).transfer("dev0", shop, 1))
            restarts.pop().result()

    solo.mine(2)
    assert solo.client.history(shop) == records[::-1]


def test_a_timeout_and_a_lost_pool(solo, shop):
    hasty = Client(solo.urls[0], timeout=0)
    first = unknown(hasty.transfer, "dev0", shop, 1)
    second = pickle.loads(pickle.dumps(unknown(hasty.transfer, "dev0", shop, 2)))

    assert second.reason == "NotYet"
    assert second.id in str(second) and "client.resolve(error.pending)" in str(second)
    with pytest.raises(NotYetError):
        hasty.record(first.id)

    solo.stop("alice")
    assert unknown(hasty.resolve, first.pending).reason == "Unreachable"
    with pytest.raises(UnreachableError):
        hasty.transfer("dev0", shop, 4)

    solo.start("alice")
    with pytest.raises(NotFoundError):
        hasty.record(first.id)

    # The second record can only be committed if the client fills the nonce of the first.
    with ThreadPoolExecutor() as pool:
        resolved = pool.submit(solo.client.resolve, second.pending, "dev0")
        while not resolved.done():
            solo.mine(1)
            time.sleep(0.2)

    with pytest.raises(DroppedError):
        solo.client.resolve(first.pending)
    assert solo.client.history(shop) == [resolved.result()]
