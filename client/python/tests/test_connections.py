"""The client of a started network keeps connections, and no caller can tell. All others keep one during a call."""

import http.client
import json
import os
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace
from urllib.error import HTTPError
from urllib.request import ProxyHandler, build_opener

import pytest

from posnet import Client, Key, NotYetError, RejectedError, UnknownOutcomeError, _connections, _node
from posnet._node import create_node
from posnet._senders import lock_sender
from posnet.testing import Network


class Gateway(ThreadingHTTPServer):
    """Keeps connections alive, as a node does."""

    def __init__(self, url):
        super().__init__(("127.0.0.1", 0), Handler)
        self.target = url.replace("ws://", "http://").removesuffix("ws")
        self.address = f"127.0.0.1:{self.server_address[1]}"

        self.requests = []  # the client's port and the operation
        self.content_types = set()
        self.open_ports = set()
        self.changed = threading.Condition()
        self.before_response = lambda op: None  # can raise OSError to close the connection instead
        self.closes_silently = False  # after each response

        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def ports(self):
        return {port for port, _ in self.requests}

    def await_open(self, limit):
        with self.changed:
            assert self.changed.wait_for(lambda: len(self.open_ports) <= limit, 60)

    def lose_next_response(self, lost):
        def lose(op):
            if op == lost:
                self.before_response = lambda op: None
                raise OSError

        self.before_response = lose

    def process_request_thread(self, request, address):
        self.open_ports.add(address[1])
        super().process_request_thread(request, address)

        with self.changed:
            self.open_ports.remove(address[1])
            self.changed.notify_all()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    opener = build_opener(ProxyHandler({}))

    def handle(self):
        with suppress(OSError):
            super().handle()

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        op = json.loads(body)["op"]
        self.server.requests.append((self.client_address[1], op))
        self.server.content_types.add(self.headers["Content-Type"])

        try:
            reply = self.opener.open(self.server.target, body)
        except HTTPError as error:
            reply = error
        with reply:
            text = reply.read()

        self.server.before_response(op)
        self.close_connection |= self.server.closes_silently
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (reply.status, len(text), text))


@pytest.fixture
def gateway(shared, payer, monkeypatch):
    monkeypatch.setattr(_connections, "_MAX_AGE", 3600)  # the counts must not depend on the speed of the host
    Client(shared.urls[0]).wait_height(shared.client.height())

    with Gateway(shared.urls[0]) as gateway:
        yield gateway
        gateway.shutdown()


def keeping_client(gateway, **options):
    """Returns a client like that of a started network, whose connections the test can see."""
    node = create_node(gateway.address, "")
    node.keeps_connections = True

    return Client(node, **options)


@pytest.mark.parametrize("source", ["address", "list", "environment", "attached helper"])
def test_a_gateway_of_the_user_gets_json_and_no_idle_connection(gateway, monkeypatch, payer, shop, source):
    monkeypatch.setenv("POSNET_URLS", f"ws://{gateway.address}/ws")
    monkeypatch.delenv("POSNET_URL", raising=False)

    if source == "attached helper":
        with Network(attach=True) as network:
            client = network.client
    else:
        client = Client({"address": gateway.address, "list": [gateway.address], "environment": None}[source])
    client.transfer(payer, shop, 1)

    assert gateway.content_types == {"application/json"}
    gateway.await_open(0)


@pytest.mark.parametrize(
    "call",
    [
        lambda client, payer: client.transfer(payer, "label:shop", 1, wait=False),
        lambda client, payer: client.mint(payer, 1, wait=False),
        lambda client, payer: client.delegate(payer, "alice", 10, wait=False),
        lambda client, payer: client.history(payer),
        lambda client, payer: client.block(1),
        lambda client, payer: client.balance("alice"),
        lambda client, payer: client.events(),
    ],
)
def test_the_requests_of_a_call_share_a_connection(gateway, payer, call):
    client = Client(gateway.address)
    gateway.requests.clear()
    call(client, payer)

    assert len(gateway.requests) > len(gateway.ports()) == 1
    gateway.await_open(0)


def test_a_failed_call_leaves_no_connection(gateway, payer, shop):
    with pytest.raises(RejectedError):
        Client(gateway.address).transfer(payer, shop, 1001)

    gateway.await_open(0)


def test_no_connection_is_open_during_a_callback(gateway, payer, shop):
    def on_pending(pending):
        gateway.await_open(0)
        Client(gateway.address).balance(payer)
        gateway.await_open(0)

    Client(gateway.address).transfer(payer, shop, 1, on_pending=on_pending, wait=False)


def test_no_connection_is_open_during_a_pause(gateway, monkeypatch):
    pauses = []
    monkeypatch.setattr(_node, "time", SimpleNamespace(sleep=lambda _: pauses.append(gateway.await_open(0))))

    with pytest.raises(NotYetError):
        Client(gateway.address).wait_height(10**9, timeout=0.5)

    assert pauses


def test_no_connection_is_open_while_a_call_waits_for_its_key(gateway, payer, shop):
    client = Client(gateway.address)
    has_status = threading.Event()
    gateway.before_response = lambda op: has_status.set()

    with ThreadPoolExecutor(1) as pool:
        with lock_sender(client._node, payer.account, lambda: None):
            payment = pool.submit(client.transfer, payer, shop, 1, wait=False)
            assert has_status.wait(60)
            gateway.await_open(0)
            assert [op for _, op in gateway.requests] == ["status", "status"]  # the wait has not timed out

        assert payment.result()["record"]["amount"] == 1


def test_a_started_network_keeps_its_connection(solo, monkeypatch):
    monkeypatch.setattr(_connections, "_MAX_AGE", 3600)
    solo.reset()  # replaces the client, and ends the earlier connections
    solo.client.status()

    monkeypatch.setattr(socket.socket, "connect", lambda *args: pytest.fail("the client connects again"))
    assert solo.client.balance("dev0") == 1000


def test_clients_share_one_connection(gateway, payer, shop):
    for _ in range(3):
        keeping_client(gateway).transfer(payer, shop, 1, wait=False)

    assert len(gateway.ports()) == 1


def test_a_tool_that_replaces_the_connection_sees_each_request(gateway, monkeypatch):
    client = keeping_client(gateway)
    seen = []

    class Recorder(http.client.HTTPConnection):  # as in vcrpy
        def request(self, method, url, body=None, *args, **options):
            seen.append(json.loads(body)["op"])
            super().request(method, url, body, *args, **options)

    monkeypatch.setattr(http.client, "HTTPConnection", Recorder)
    client.status()

    assert seen == ["status", "status"]  # of the client, and of the gateway


def test_an_old_connection_is_replaced(gateway, monkeypatch):
    monkeypatch.setattr(_connections, "_MAX_AGE", 0)
    keeping_client(gateway).status()

    assert len(gateway.ports()) == 2
    gateway.await_open(1)


def test_a_closed_connection_does_not_get_a_merge(gateway, payer, shop):
    client = keeping_client(gateway, timeout=0)
    request = client._node.request

    def request_and_await_close(op, **args):
        response = request(op, **args)
        gateway.await_open(0)
        return response

    gateway.closes_silently = True
    client._node.request = request_and_await_close
    assert client.transfer(payer, shop, 1, wait=False)["record"]["amount"] == 1


def test_a_read_survives_the_loss_of_a_reused_connection(gateway):
    client = keeping_client(gateway, timeout=0)
    gateway.lose_next_response("status")

    assert client.status()["networkId"] == client.network_id


@pytest.mark.parametrize("keeps_connections", [True, False])
def test_a_merge_is_sent_once(gateway, client, payer, shop, keeps_connections):
    hasty = keeping_client(gateway, timeout=0) if keeps_connections else Client(gateway.address, timeout=0)
    gateway.lose_next_response("merge")

    with pytest.raises(UnknownOutcomeError) as caught:
        hasty.transfer(payer, shop, 1)

    assert [op for _, op in gateway.requests].count("merge") == 1
    assert [client.resolve(caught.value.pending)] == client.history(shop)


def test_threads_get_their_own_responses_and_leave_few_connections(gateway):
    client, accounts = keeping_client(gateway), [Key.generate().account for _ in range(20)]
    barrier = threading.Barrier(len(accounts), timeout=60)
    gateway.before_response = lambda op: barrier.wait()

    with ThreadPoolExecutor(len(accounts)) as pool:
        assert list(pool.map(lambda account: client.call("balance", account=account)["account"], accounts)) == accounts

    gateway.await_open(8)


@pytest.mark.skipif(not hasattr(os, "fork"), reason="needs fork")
def test_a_fork_and_an_exit(gateway):
    source = f"""
import atexit, os, sys
atexit.register(lambda: client.status())  # runs after the handlers of the package

import posnet
posnet._connections._MAX_AGE = 3600
posnet._node.Node.keeps_connections = True
client = posnet.Client({gateway.address!r})

if os.fork() == 0:
    client.call("pool")
    sys.exit()

assert os.wait()[1] == 0
client.call("validators")
"""
    result = subprocess.run([sys.executable, "-W", "error", "-c", source], capture_output=True, text=True, check=False)
    assert (result.returncode, result.stderr) == (0, "")

    ports = {op: port for port, op in gateway.requests}
    assert gateway.requests[0][0] == ports["validators"] != ports["pool"]
