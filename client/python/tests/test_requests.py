"""A call makes only the requests that it needs, and still notices another chain."""

import re
import socket
import threading
from contextlib import suppress

import pytest

from posnet import Client, Key, RejectedError, ResetError, UnreachableError, _http, _node
from proxy import Proxy


def count_requests(proxy):
    ops = []
    proxy.respond = lambda op, request: ops.append(op) or proxy.forward(request)
    return ops


def drop_chain_header(proxy):
    proxy.respond = lambda op, request: proxy.forward(re.sub(rb"Posnet-Chain: .*\n", b"", request))


def test_a_read_is_one_request(proxy, payer):
    client = Client(proxy.address)
    paid = client.transfer(payer, "dev1", 1)
    ops = count_requests(proxy)

    assert client.balance(payer) == 999
    assert client.record(paid.id).time == paid.time == client.call("block", height=paid.height)["timestamp"]
    assert ops == ["balance", "record", "block"]


def test_a_transfer_requests_no_block(proxy, payer):
    client = Client(proxy.address)
    ops = count_requests(proxy)
    client.transfer(payer, "dev1", 1)

    assert ops[:4] == ["status", "balance", "merge", "record"]
    assert set(ops[4:]) <= {"status", "record"}  # polls, if the block takes long


@pytest.mark.filterwarnings("ignore:a new chain deletes")
@pytest.mark.parametrize("solo", ["pool.size >= 1"], indirect=True)
@pytest.mark.parametrize("drops_header", [False, True])
def test_a_read_notices_a_revert_and_a_reset(solo, drops_header):
    with Proxy(solo.urls[0]) as proxy:
        if drops_header:
            drop_chain_header(proxy)

        client = Client(proxy.address, timeout=0)
        checkpoint = solo.checkpoint()
        client.transfer("dev0", "dev1", 1)
        assert client.balance("dev0") == 999

        solo.revert(checkpoint)
        assert client.balance("dev0") == 1000

        solo.reset()
        with pytest.raises(ResetError):
            client.balance("dev0")


@pytest.mark.parametrize(
    ("head", "part"),
    [
        (b"HTTP/1.1 200 OK\r\nSlow: ", b"x"),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 1000000000000000\r\n\r\n", b"x"),
        (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffffff\r\n", b"x"),
        (b"HTTP/1.1 302 Found\r\nLocation: /\r\n\r\n", b"x" * 100_000),
    ],
    ids=["slow head", "huge length", "huge chunk", "endless redirect"],
)
@pytest.mark.parametrize("uses_urllib", [False, True])
def test_a_response_that_does_not_end(monkeypatch, head, part, uses_urllib):
    def respond():
        with suppress(OSError), server.accept()[0] as connection:
            connection.sendall(head)
            while not ended.wait(0.001):
                connection.sendall(part)

    monkeypatch.setattr(_http, "MAX_RESPONSE_SIZE", 1 << 20)
    monkeypatch.setattr(_node, "is_intercepted", lambda: uses_urllib)
    ended = threading.Event()

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=respond, daemon=True).start()
        node = _node.create_node(f"127.0.0.1:{server.getsockname()[1]}", "")

        with pytest.raises(UnreachableError):
            node.request_after_block("pool")  # it has the shortest timeout
        ended.set()


def test_a_key_accepts_the_line_of_an_export():
    key = Key.generate()
    assert Key(key.secret + "\n").secret == Key(key.secret + "\r\n").secret == key.secret


def test_an_unpayable_transfer_reads_the_pool_once(solo, shop):
    with Proxy(solo.urls[0]) as proxy:
        ops = count_requests(proxy)
        client = Client(proxy.address)

        with pytest.raises(RejectedError, match="has 0"):
            client.transfer(shop, "dev1", 1, wait=False)
        assert ops.count("pool") == 1

        solo.client.transfer("dev0", shop, 1, wait=False)
        assert client.transfer(shop, "dev1", 1, wait=False)["record"]["amount"] == 1
