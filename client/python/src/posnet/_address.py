"""The address of a node. It can contain secrets, which no message may show."""

from __future__ import annotations

import re
from base64 import b64encode
from urllib.parse import SplitResult, unquote_to_bytes, urlsplit

# pytest would print the arguments of these functions.
__tracebackhide__ = True

# Characters that can surround a pasted address, including invisible ones.
_DELIMITERS = " \t\r\n<>\"'\u00a0\u200b\u2018\u2019\u201c\u201d\ufeff"


class Address:
    """A port on this host, HOST:PORT, or the URL of a node's page or websocket. As a string, it omits all secrets."""

    def __init__(self, text: object) -> None:
        if not isinstance(text, str):
            raise TypeError(f"the address has the type {type(text).__name__}: it must be a string, or a list of them")

        text = text.strip(_DELIMITERS)
        parts = _split(text)
        if not parts:
            raise ValueError(
                f"the address is {_redact(text)[:200]!r}: use HOST:PORT or a URL, with any password percent-encoded, "
                "or a list of them"
            )

        credentials, _, host = parts.netloc.rpartition("@")
        path = re.sub(r"/(ws|index\.html)$", "/", parts.path)
        if path and not path.endswith("/"):
            path += "/"  # a gateway would redirect, which turns a POST into a GET

        parts = parts._replace(netloc=host, path=path, fragment="")
        websocket = parts._replace(scheme=parts.scheme.replace("http", "ws"), path=path.rstrip("/") + "/ws")

        self.http_url = parts.geturl()
        self.websocket_url = websocket.geturl()
        self.headers = {"Authorization": _basic_authorization(credentials)} if credentials else {}
        self.is_local = parts.hostname in ("localhost", "127.0.0.1", "::1")  # a proxy could not reach it

    def __repr__(self) -> str:
        return _redact(self.http_url)[:200]


def _split(text: str) -> SplitResult | None:
    """Returns the parts of an HTTP URL, or None. The library's errors can quote a password."""
    if re.fullmatch(":?[0-9]+(#.*)?", text):
        text = "127.0.0.1:" + text.removeprefix(":")

    try:
        parts = urlsplit(text if "://" in text else "http://" + text)
        port = parts.port
    except ValueError:
        return None

    parts = parts._replace(scheme=re.sub("^ws", "http", parts.scheme))
    host = parts.netloc.rpartition("@")[2]

    is_list = "," in host + parts.path
    is_printable = not re.search(r"[\x00-\x20\x7f]", host + parts.path + parts.query)
    has_host = parts.hostname and port != 0

    return parts if parts.scheme in ("http", "https") and has_host and is_printable and not is_list else None


def _basic_authorization(credentials: str) -> str:
    user, _, password = credentials.partition(":")
    return "Basic " + b64encode(unquote_to_bytes(f"{user}:{password}")).decode()


def _redact(text: str) -> str:
    """Returns an address, valid or not, without user, password, query and fragment."""
    match = re.match("[^:@?#]*://", text)
    scheme = match[0] if match else ""

    hidden, _, rest = text.removeprefix(scheme).rpartition("@")
    if re.search("[?#]", hidden):  # either a password contains "?", or a query contains "@"
        return scheme + "..."

    return scheme + re.split("[?#]", rest)[0]
