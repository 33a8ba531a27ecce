"""A network for a test. It runs the posnet program. With pytest, use the fixture start_network."""

from __future__ import annotations

import atexit
import json
import operator
import os
import shutil
import warnings
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import mkdtemp
from typing import SupportsIndex

from ._accounts import Key
from ._address import Address
from ._arguments import DEFAULT_TIMEOUT, check_integer
from ._client import Client
from ._errors import PosnetError
from ._node import HealthyNode, encode_json, retry
from ._origin import Origin
from ._program import Program
from ._results import JSON, Event

__all__ = ["Checkpoint", "Network"]

# Limits what a failed test prints of the logs.
_MAX_LOG_LINES = 200

# The accounts dev0 to dev99.
_MAX_DEV_ACCOUNTS = 100

# The commands that replace the chain, with the error of the calls that began earlier.
_ENDINGS = {
    "reset": ("Reset", "the network was reset"),
    "revert": ("Reverted", "the network was reverted to a checkpoint"),
}

# The networks that are not closed yet. The pytest plugin prints their logs, whichever fixture has started them.
_open_networks: list[Network] = []


@dataclass(frozen=True)
class Checkpoint:
    """A saved state of all nodes. It lasts until a reset, or the end of the network."""

    name: str
    height: int


class Network:
    """Starts a network with free ports and a temporary directory. Use it in a with statement, or call close.

    `sample` names a network of "posnet init", by default dev, and `spec` has settings on top of it. `manifest` (a text)
    and `files` replace both.
    With `attach`, it uses the network in POSNET_URLS instead, if that is set. `timeout` limits the start, in seconds.
    The default `program` is the posnet in the PATH, or else that of this package's platform wheel.
    """

    client: Client
    urls: list[str]
    validators: list[str]

    def __init__(
        self,
        *,
        sample: str | None = None,
        spec: JSON | str | None = None,
        manifest: str | None = None,
        files: Sequence[str | Path] = (),
        attach: bool = False,
        program: str | Path = "posnet",
        timeout: float = DEFAULT_TIMEOUT,
    ) -> None:
        if isinstance(files, (str, Path)):
            raise TypeError(f"files is {files!r}: it must be a list of paths")
        has_settings = sample is not None or spec is not None
        has_manifest = manifest is not None or bool(files)
        if has_settings and has_manifest:
            raise ValueError(
                "sample and spec select a built-in network: they cannot be combined with manifest or files"
            )

        self.is_attached = attach and bool(os.environ.get("POSNET_URLS"))
        self.is_closed = False

        with ExitStack() as cleanup:
            if self.is_attached:
                self._program = Program(os.fspath(program))
                self._read_environment()
            else:
                directory = cleanup.enter_context(_temporary_directory())
                self._program = Program(os.fspath(program), directory)

                paths = [Path(file).absolute() for file in files]
                if has_settings:
                    paths.append(self._write_sample(directory, sample, spec))
                if manifest is not None:
                    paths.append(directory / "manifest.yaml")
                    paths[-1].write_text(manifest, "utf-8")

                self._read_description(cleanup.enter_context(self._program.up(paths, float(timeout))))

            self._connect(timeout)
            self._cleanup = cleanup.pop_all()

        _open_networks.append(self)
        atexit.register(self.close)

    def _write_sample(self, directory: Path, sample: str | None, spec: JSON | str | None) -> Path:
        path = directory / "manifest.yaml"
        settings = [] if spec is None else ["--spec", spec if isinstance(spec, str) else encode_json(spec)]
        self._program.run("init", *settings, f"-f={path}", "--", "dev" if sample is None else sample)

        return path

    def _read_environment(self) -> None:
        self.urls = os.environ["POSNET_URLS"].split(",")
        self.validators = [name for name in os.environ.get("POSNET_VALIDATORS", "").split(",") if name]
        self._dev_accounts = _MAX_DEV_ACCOUNTS

    def _read_description(self, description: JSON) -> None:
        self.urls = [node["url"] for node in description["nodes"]]
        self.validators = [node["name"] for node in description["nodes"]]
        self._dev_accounts = description.get("devAccounts", 0)

    def _connect(self, timeout: float) -> None:
        self._node = HealthyNode(list(map(Address, self.urls)))
        self.client = retry(lambda: Client(self._node), timeout)

    def account(self, index: SupportsIndex) -> Key:
        """Returns the key of a dev account of the manifest."""
        index = operator.index(index)
        if not 0 <= index < self._dev_accounts:
            raise IndexError(
                f"there is no account {index}, because the network has {self._dev_accounts} dev accounts: "
                "set spec.ledger.devAccounts in its manifest"
            )

        return Key.dev(f"dev{index}")

    def mine(self, blocks: SupportsIndex) -> int:
        """Makes blocks at once, and returns the height when all online nodes have them."""
        origin = Origin(self._node)
        blocks = check_integer("blocks", blocks)

        with origin.writing():
            height: int = json.loads(self._run("mine", "-o", "json", "--", str(blocks), origin=origin))["height"]
            self._node.observe(height)

        return height

    def wait_height(self, height: SupportsIndex, *, timeout: float = DEFAULT_TIMEOUT) -> None:
        """Waits until the chain has this block. It does not mine."""
        self.client.wait_height(height, timeout=timeout)

    def wait_event(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: SupportsIndex = 1,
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

    def checkpoint(self) -> Checkpoint:
        """Saves the chain, and which validators are stopped. It warns of faults and waiting records, which it lacks."""
        saved = json.loads(self._control("checkpoint", "save", "-o", "json"))
        for warning in saved.get("warnings", []):
            warnings.warn(warning, stacklevel=2)

        return Checkpoint(saved["name"], saved["height"])

    def revert(self, checkpoint: Checkpoint) -> None:
        """Goes back to a checkpoint, which stays available. It ends all faults, and drops the records that wait.

        The client continues, but its running loops and payments end as after a reset.
        """
        if not isinstance(checkpoint, Checkpoint):
            raise TypeError(f"checkpoint is {checkpoint!r}: it must be a result of Network.checkpoint")

        self._control("revert", "--", checkpoint.name)

    def logs(self) -> str:
        """Returns the last lines of the nodes' logs."""
        return self._control("logs", "--tail", str(_MAX_LOG_LINES))

    def _control(self, *args: str) -> str:
        if self.is_attached:
            raise PosnetError("Attached", f"cannot run {args[0]}: the network in POSNET_URLS is not the test's own")

        if args[0] in _ENDINGS:
            Origin.end_calls(self._node, *_ENDINGS[args[0]])

        with Origin(self._node).writing():
            return self._run(*args)

    def _run(self, *args: str, origin: Origin | None = None) -> str:
        if self.is_closed:
            raise ValueError(f"cannot run {args[0]}: the network is closed")

        return self._program.run(*args, origin=origin)

    def close(self) -> None:
        """Stops the network and deletes its files, unless it is attached or another process has started it."""
        if self in _open_networks:
            _open_networks.remove(self)

        self.is_closed = True
        atexit.unregister(self.close)
        self._cleanup.close()

    def __enter__(self) -> Network:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def __repr__(self) -> str:
        state = "closed" if self.is_closed else f"at {self._node.address}"
        return f"<Network of {', '.join(self.validators) or 'POSNET_URLS'}, {state}>"


@contextmanager
def _temporary_directory() -> Iterator[Path]:
    """Unlike TemporaryDirectory, it outlasts the exit of a forked child."""
    directory, owner = Path(mkdtemp(prefix="posnet-")), os.getpid()
    try:
        yield directory
    finally:
        if os.getpid() == owner:
            shutil.rmtree(directory, ignore_errors=True)  # on Windows, a virus scanner can hold a file
