import logging
import pickle
import re
from base64 import b64encode

import pytest

from posnet import Client, UnreachableError
from proxy import Handler

CREDENTIALS = "me:ses%40ame,1"
ENCODED = b64encode(b"me:ses@ame,1").decode()


@pytest.mark.parametrize("form", ["{}", "http://{}", "http://{}/", "ws://{}", "ws://{}/ws", "ws://{}/prefix/ws"])
def test_addresses(proxy, form):
    client = Client(form.format(proxy.address))
    assert next(client.follow_blocks(timeout=60)) == client.block(1)


def test_a_password_is_sent_but_not_logged(proxy, caplog):
    caplog.set_level(logging.DEBUG)
    client = pickle.loads(pickle.dumps(Client(f"http://{CREDENTIALS}@{proxy.address}/?token=sesame")))
    assert next(client.follow_blocks(timeout=60)) == client.block(1)

    assert {head.split()[0] for head in proxy.heads} == {b"GET", b"POST"}
    for head in proxy.heads:
        assert f"Authorization: Basic {ENCODED}\r\n".encode() in head and b"?token=sesame " in head

    assert repr(client) == f"<Client of http://{proxy.address}/>"
    assert ENCODED not in caplog.text and "sesame" not in caplog.text


@pytest.mark.parametrize(
    ("form", "response", "error", "text"),
    [
        ("http://me:sesame@{}", b"", UnreachableError, "no response from http://127"),
        ("me:sesame@{}?sesame", b"HTTP/1.0 401 No\r\n\r\nsesame", UnreachableError, "valid credentials"),
        ("ftp://me:sesame@{}", b"", ValueError, "ftp://127"),
        ("http://me:sesame/1@{}", b"", ValueError, "percent-encoded"),
        ("http://me:sesame?1@{}", b"", ValueError, "percent-encoded"),
        ("http://me:[sesame]@{}:x", b"", ValueError, "percent-encoded"),
        ("http://{}/?token=a sesame", b"", ValueError, "HOST:PORT"),
        ("http://me:sesame@{0},http://me:sesame@{0}", b"", ValueError, "list"),
    ],
)
def test_no_error_shows_a_password(proxy, form, response, error, text):
    proxy.respond = lambda op, request: response

    for address in [form.format(proxy.address), [form.format(proxy.address)]]:
        with pytest.raises(error, match=text) as caught:
            Client(address)

        frames = caught.getrepr(funcargs=True).reprtraceback.reprentries[1:]  # the first has this test's arguments
        assert "sesame" not in " ".join(map(str, [*frames, caught.value, repr(caught.value)]))
        assert caught.value.__suppress_context__ or not caught.value.__context__


def test_a_list_of_addresses(shared, proxy, payer):
    client = Client([proxy.address, *shared.urls])
    assert client.balance(payer) == 1000

    proxy.respond = lambda op, request: b""
    assert client.transfer(payer, "dev1", 1).amount == 1

    with pytest.raises(ValueError, match="empty"):
        Client([])
    with pytest.raises(TypeError, match="type int"):
        Client(9000)


def test_a_proxy_without_websockets(proxy, monkeypatch):
    relay = Handler.relay_websocket

    def relay_without_upgrade(handler, head):
        relay(handler, re.sub(rb"(Upgrade|Connection): .*\n", b"", head))

    monkeypatch.setattr(Handler, "relay_websocket", relay_without_upgrade)
    with pytest.raises(UnreachableError, match=r"proxy .* Upgrade"):
        next(Client(proxy.address).follow_blocks(timeout=0.01))
