"""A gateway limits the client's requests. The client's pauses only advance a virtual clock."""

from types import SimpleNamespace

import pytest

from posnet import Client, UnreachableError, _node, _retry_after, _stream
from proxy import Handler

DATE = "Date: Sun, 06 Nov 1994 08:49:37 GMT\r\n"


@pytest.fixture
def clock(proxy, monkeypatch):
    clock = SimpleNamespace(now=0)

    def sleep(seconds):
        clock.now += seconds

    for module in (_node, _stream):
        monkeypatch.setattr(module, "time", SimpleNamespace(sleep=sleep))
    for module in (_node, _stream, _retry_after):
        monkeypatch.setattr(module, "monotonic", lambda: clock.now)

    return clock


def limit(proxy, clock, limited, value, status=429):
    """Refuses the next request of an operation. Returns the times of all later requests."""
    times = []

    def forward(op, request):
        times.append(clock.now)
        return proxy.forward(request)

    def refuse(request):
        times.clear()
        return f"HTTP/1.0 {status} -\r\n{DATE}Retry-After: {value}\r\n\r\n".encode()

    proxy.respond = forward
    proxy.once(limited, refuse)
    return times


@pytest.mark.parametrize(
    ("value", "status", "seconds"),
    [
        ("7", 429, 7),
        ("7", 503, 7),
        ("Sun, 06 Nov 1994 08:49:44 GMT", 429, 7),
        ("Sun, 06 Nov 1994 08:00:00 GMT", 429, 0),
        ("Sun, 06 Nov 99999999999999999999 08:49:44 GMT", 429, 0),
        ("-7", 429, 0),
        ("nan", 429, 0),
        ("soon", 429, 0),
        ("", 429, 0),
    ],
)
def test_a_read_waits_within_its_timeout(proxy, clock, payer, value, status, seconds):
    client = Client(proxy.address, timeout=20)
    times = limit(proxy, clock, "balance", value, status)

    assert client.balance(payer) == 1000
    assert seconds <= times[0] < seconds + 1


@pytest.mark.parametrize("op", ["status", "balance", "merge"])
@pytest.mark.parametrize("is_list", [False, True])
def test_a_transfer_waits_and_pays_once(proxy, clock, client, payer, shop, op, is_list):
    limited = Client([proxy.address] if is_list else proxy.address)
    times = limit(proxy, clock, op, 7)
    pending = limited.transfer(payer, shop, 1, wait=False)

    assert times[0] >= 7
    assert [client.resolve(pending)] == client.history(shop)


@pytest.mark.parametrize("value", ["60", pytest.param("9" * 5000, id="huge")])
@pytest.mark.parametrize("op", ["status", "balance"])
def test_a_transfer_sends_nothing_in_a_pause_beyond_its_timeout(proxy, clock, payer, shop, op, value):
    limited = Client(proxy.address, timeout=2)
    times = limit(proxy, clock, op, value)

    with pytest.raises(UnreachableError):
        limited.transfer(payer, shop, 1, wait=False)
    assert times == []
    assert clock.now < 3


def test_a_loop_sends_nothing_in_a_pause_beyond_its_timeout(proxy, clock):
    blocks = Client(proxy.address).follow_blocks(timeout=2)
    times = limit(proxy, clock, "status", 60)

    with pytest.raises(UnreachableError):
        next(blocks)
    assert times == []


def test_a_loop_waits(proxy, clock):
    blocks = Client(proxy.address).follow_blocks()
    times = limit(proxy, clock, "status", 7)

    assert next(blocks).height == 1
    assert times[0] >= 7
    blocks.close()


def test_a_loop_waits_after_a_refused_websocket(proxy, clock, monkeypatch):
    blocks = Client(proxy.address).follow_blocks()
    relay = Handler.relay_websocket

    def refuse(handler, head):
        monkeypatch.setattr(Handler, "relay_websocket", relay)
        handler.wfile.write(b"HTTP/1.1 429 -\r\nretry-after: 7\r\nContent-Length: 0\r\n\r\n")

    monkeypatch.setattr(Handler, "relay_websocket", refuse)
    assert next(blocks).height == 1
    assert clock.now >= 7
    blocks.close()


def test_another_node_responds_at_once(proxy, clock, shared):
    client = Client([proxy.address, shared.urls[0]])
    times = limit(proxy, clock, "status", 7)
    client.status()

    assert (clock.now, times) == (0, [])


def test_the_next_call_makes_its_own_request(proxy, clock):
    client = Client(proxy.address, timeout=0)
    limit(proxy, clock, "status", 7)

    with pytest.raises(UnreachableError):
        client.status()
    assert client.status()["networkId"] == client.network_id
