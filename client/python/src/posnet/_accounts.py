"""Keys, and the names of accounts."""

from __future__ import annotations

import itertools
import re
import secrets
from functools import cache
from hashlib import sha256

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ._arguments import check_text, excerpt

GENESIS = "00000000-0000-0000-0000-000000000000"

_DEV_NAME = re.compile("dev[1-9]?[0-9]")
_HEX_KEY = re.compile("[0-9a-fA-F]{64}")
_UUID = re.compile("[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")

# The curve of ed25519 is -x² + y² = 1 + Dx²y², modulo P.
_P = 2**255 - 19
_D = -121665 * pow(121666, -1, _P)


class Key:
    """A private key. Others pay to its `account`. Keep `secret` to get the key again with Key(secret)."""

    def __init__(self, secret: str) -> None:
        __tracebackhide__ = True  # pytest would print the argument

        secret = secret.strip() if isinstance(secret, str) else secret  # posnet key export writes a line
        if not _HEX_KEY.fullmatch(secret):
            raise ValueError("the secret of a key must be 64 hex digits")

        self.secret = secret
        self.account = self._private_key().public_key().public_bytes(Encoding.Raw, PublicFormat.Raw).hex()

    @classmethod
    def generate(cls) -> Key:
        """Returns a new key, whose account has no tokens."""
        return cls(secrets.token_hex(32))

    @classmethod
    def dev(cls, name: str) -> Key:
        """Returns the key of "dev0" to "dev99". These keys are public, and the same on every network."""
        if not _DEV_NAME.fullmatch(name):
            shown = "a text with 64 hex digits" if _HEX_KEY.search(name) else excerpt(name)  # it could be a secret
            raise ValueError(f"{shown} is not a dev account: use dev0 to dev99")

        return cls(sha256(b"posnet/dev/" + name[3:].encode()).hexdigest())

    def sign(self, message: bytes) -> bytes:
        """Returns the ed25519 signature of a message."""
        return self._private_key().sign(message)

    def _private_key(self) -> Ed25519PrivateKey:
        # An attribute of this type could not be pickled for another process.
        return Ed25519PrivateKey.from_private_bytes(bytes.fromhex(self.secret))

    def __eq__(self, other: object) -> bool:
        return self.account == other.account if isinstance(other, Key) else NotImplemented

    def __hash__(self) -> int:
        return hash(self.account)

    def __repr__(self) -> str:
        return f"<Key of {self.account}>"


# To derive a key costs as much as a signature. Only the 100 valid names enter the cache.
_dev_key = cache(Key.dev)


def parse_key(key: Key | str) -> Key:
    return key if isinstance(key, Key) else _dev_key(check_text("key", key))


def parse_account(account: Key | str) -> str:
    """Returns the account of a key, a dev name or "label:TEXT", as nodes write it. It accepts that form, too."""
    if isinstance(account, Key):
        return account.account
    if not isinstance(account, str):
        raise TypeError(f"the account is {excerpt(account)}: it must be a Key or a string")

    if _DEV_NAME.fullmatch(account):
        return _dev_key(account).account
    if _HEX_KEY.fullmatch(account) or _UUID.fullmatch(account):
        return account.lower()
    if account.startswith("label:") and account != "label:":
        return _label_account(account.removeprefix("label:"))

    raise ValueError(f"{excerpt(account)} is not a dev account: use dev0 to dev99, label:TEXT, 64 hex digits or a UUID")


def _label_account(label: str) -> str:
    hashes = (sha256(b"posnet/label/v1" + n.to_bytes(4, "big") + label.encode()).digest() for n in itertools.count())
    return next(filter(_is_curve_point, hashes)).hex()


def _is_curve_point(digest: bytes) -> bool:
    """Checks whether x² has a root. No hash will hit one of the few points that are invalid keys for other reasons."""
    y = int.from_bytes(digest, "little") % 2**255
    x_squared = (y * y - 1) * pow(_D * y * y + 1, -1, _P)

    return pow(x_squared, (_P - 1) // 2, _P) == 1
