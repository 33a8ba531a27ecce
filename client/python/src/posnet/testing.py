"""A network for a test. It runs the posnet program. With pytest, use the fixture start_network."""

from __future__ import annotations

import atexit
import json
import os
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from ._accounts import Key
from ._client import DEFAULT_TIMEOUT, Client, check_integer
from ._errors import TEMPORARY, PosnetError
from ._node import Node, encode_request, http_url, retry
from ._program import Program
from ._results import JSON, Event

__all__ = ["Network"]

# Limits what a failed test prints of the logs.
_MAX_LOG_LINES = 200

# The accounts dev0 to dev99.
_MAX_DEV_ACCOUNTS = 100


class Network:
    """Starts a network with free ports and a temporary directory. Use it in a with statement, or call close.

    The default is the network dev. `spec` has settings on top of it; `manifest` (a text) and `files` replace it.
    With `attach`, it uses the network in POSNET_URLS instead, if that is set. `timeout` limits the start, in seconds.
    """

    client: Client
    urls: list[str]
    validators: list[str]

    def __init__(
        self,
        *,
        spec: JSON | str | None = None,
        manifest: str | None = None,
        files: Sequence[str | Path] = (),
        attach: bool = False,
        program: str | Path = "posnet",
        timeout: float = DEFAULT_TIMEOUT,
    ) -> None:
        if isinstance(files, (str, Path)):
            raise TypeError(f"files is {files!r}: it must be a list of paths")
        if spec is not None and (manifest is not None or files):
            raise ValueError("spec changes the network dev, so it cannot be combined with manifest or files")

        self.is_attached = attach and bool(os.environ.get("POSNET_URLS"))
        self.is_closed = False

        with ExitStack() as cleanup:
            if self.is_attached:
                self._program = Program(os.fspath(program))
                self._read_environment()
            else:
                directory = Path(cleanup.enter_context(TemporaryDirectory(prefix="posnet-")))
                self._program = Program(os.fspath(program), directory)
                paths = [Path(file).absolute() for file in files] + self._write_manifest(directory, spec, manifest)
                self._read_description(cleanup.enter_context(self._program.up(paths, timeout)))

            self._connect(timeout)
            self._cleanup = cleanup.pop_all()

        atexit.register(self.close)

    def _write_manifest(self, directory: Path, spec: JSON | str | None, manifest: str | None) -> list[Path]:
        path = directory / "manifest.yaml"
        if spec is not None:
            self._program.run(
                "init", "dev", "--spec", spec if isinstance(spec, str) else json.dumps(spec), f"-f={path}"
            )
        elif manifest is not None:
            path.write_text(manifest, "utf-8")
        else:
            return []

        return [path]

    def _read_environment(self) -> None:
        self.urls = os.environ["POSNET_URLS"].split(",")
        self.validators = [name for name in os.environ.get("POSNET_VALIDATORS", "").split(",") if name]
        self._dev_accounts = _MAX_DEV_ACCOUNTS

    def _read_description(self, description: JSON) -> None:
        self.urls = [node["url"] for node in description["nodes"]]
        self.validators = [node["name"] for node in description["nodes"]]
        self._dev_accounts = description.get("devAccounts", 0)

    def _connect(self, timeout: float) -> None:
        self._node = _HealthyNode(self.urls)
        self.client = retry(lambda: Client(self._node), timeout)

    def account(self, index: int) -> Key:
        """Returns the key of a dev account of the manifest."""
        if not 0 <= index < self._dev_accounts:
            raise IndexError(
                f"there is no account {index}, because the network has {self._dev_accounts} dev accounts: "
                "set spec.ledger.devAccounts in its manifest"
            )

        return Key.dev(f"dev{index}")

    def mine(self, blocks: int) -> int:
        """Makes blocks at once, and returns the height when all online nodes have them."""
        check_integer("blocks", blocks)

        height: int = json.loads(self._run("mine", "-o", "json", "--", str(blocks)))["height"]
        self._node.observe(height)

        return height

    def wait_height(self, height: int, *, timeout: float = DEFAULT_TIMEOUT) -> None:
        """Waits until the chain has this block. It does not mine."""
        self.client.wait_height(height, timeout=timeout)

    def wait_event(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: int = 1,
        timeout: float = DEFAULT_TIMEOUT,
    ) -> Event:
        """Returns the first matching event since the height `start`, also a past one. It does not mine."""
        events = self.client.follow_events(kinds, validator=validator, account=account, start=start, timeout=timeout)
        return next(events)

    def fault(self, args: str) -> str:
        """Runs posnet fault with arguments such as "partition alice,bob --for 3s" or "clear"."""
        if not args.strip():
            raise ValueError('the fault is empty: use one such as "partition alice,bob"')

        return self._control("fault", *args.split())

    def stop(self, validator: str) -> None:
        """Kills a validator."""
        self._control("stop", validator)

    def start(self, validator: str) -> None:
        """Starts a stopped validator."""
        self._control("start", validator)

    def reset(self) -> None:
        """Starts a new chain at the same URLs, and replaces the client."""
        self._control("reset")
        self._connect(DEFAULT_TIMEOUT)

    def logs(self) -> str:
        """Returns the last lines of the nodes' logs."""
        return self._control("logs", "--tail", str(_MAX_LOG_LINES))

    def _control(self, *args: str) -> str:
        if self.is_attached:
            raise PosnetError("Attached", f"cannot run {args[0]}: the network in POSNET_URLS is not the test's own")

        return self._run(*args)

    def _run(self, *args: str) -> str:
        if self.is_closed:
            raise ValueError(f"cannot run {args[0]}: the network is closed")

        return self._program.run(*args)

    def close(self) -> None:
        """Stops the network and deletes its files. An attached network keeps running."""
        self.is_closed = True
        atexit.unregister(self.close)
        self._cleanup.close()

    def __enter__(self) -> Network:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


class _HealthyNode(Node):
    """Selects a node that is up and has a quorum, if there is one, so that a test can stop or cut off any validator."""

    def __init__(self, addresses: list[str]) -> None:
        super().__init__(addresses[0])
        self._urls = [http_url(address) for address in addresses]

    def status(self) -> JSON:
        with suppress(*TEMPORARY):
            status = super().status()
            if status["ready"] and "halt" not in status and status["height"] >= self.height:
                return status

        self.url = max(self._urls, key=self._rank)
        return super().status()

    def _rank(self, url: str) -> tuple[bool, int]:
        try:
            status = self._post(url, encode_request("status", {}))
        except TEMPORARY:
            return False, -1

        return status["ready"] and "halt" not in status, status["height"]
