"""A network for a test. It runs the posnet program. With pytest, use the fixture start_network."""

from __future__ import annotations

import atexit
import json
import operator
import os
import shutil
import warnings
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from tempfile import mkdtemp
from typing import SupportsIndex
from weakref import WeakValueDictionary

from ._accounts import Key
from ._address import Address
from ._arguments import DEFAULT_TIMEOUT, check_integer, check_text, check_timeout, excerpt
from ._client import Client
from ._clock import parse_datetime
from ._errors import TEMPORARY, PosnetError
from ._node import HealthyNode, encode_json, retry
from ._origin import Origin
from ._program import Program
from ._results import JSON, Event
from ._writers import check_thread

__all__ = ["Checkpoint", "Network"]

# Limits what a failed test prints of the logs.
_MAX_LOG_LINES = 200

# The accounts dev0 to dev99.
_MAX_DEV_ACCOUNTS = 100

# These limits keep a command within those of a URL and of a process.
_MAX_ARGUMENT_BYTES = 100_000
_MAX_ARGUMENTS = 1000

# The networks that are not closed yet. The pytest plugin prints their logs, whichever fixture has started them.
_open_networks: list[Network] = []

# While prepared_network is set up, the pytest plugin learns of each attached network before it is changed.
_on_attach: list[Callable[[Network], None]] = []


@dataclass(frozen=True)
class Checkpoint:
    """A saved state of all nodes. It lasts until delete_checkpoint, a reset, or the end of the network."""

    name: str
    height: int


class Network:
    """Starts a network with free ports and a temporary directory. Use it in a with statement, or call close.

    `sample` names a network of "posnet init", by default dev, and `spec` has settings on top of it. `manifest` (a text)
    and `files` replace both.
    With a `seed`, the draws repeat: under the builder rule manual, the same calls give the same winners and rewards.
    With `attach`, it uses the network in POSNET_URLS instead, if that is set.
    `timeout` limits the start in seconds.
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
        files: Sequence[str | Path] | None = (),
        seed: int | None = None,
        attach: bool | None = False,
        program: str | Path | None = "posnet",
        timeout: float | None = DEFAULT_TIMEOUT,
    ) -> None:
        files = () if files is None else files
        program = _check_path("program", "posnet" if program is None else program)
        seed = None if seed is None else check_integer("seed", seed, minimum=0)
        timeout = check_timeout(timeout)
        if isinstance(files, str) or not isinstance(files, Iterable):
            raise TypeError(f"files is {excerpt(files)}: it must be a list of paths")

        has_settings = sample is not None or spec is not None
        has_manifest = manifest is not None or bool(files)
        if has_settings and has_manifest:
            raise ValueError(
                "sample and spec select a built-in network: they cannot be combined with manifest or files"
            )

        self.is_attached = bool(attach and os.environ.get("POSNET_URLS"))
        self.is_closed = False
        self._was_set = False  # so a revert or a reset can change the list of nodes

        # For the pytest plugin.
        self._changes = 0  # counts the commands that a status may not show
        self._checkpoints: WeakValueDictionary[str, Checkpoint] = WeakValueDictionary()
        self._on_checkpoint: Callable[[Checkpoint, bool], None] | None = None  # also learns whether the caller named it

        with ExitStack() as cleanup:
            if self.is_attached:
                self._program = Program(program)
                self._read_environment()
                cleanup.callback(self._program.attach(is_suite=False).end)
            else:
                directory = cleanup.enter_context(_temporary_directory())
                self._program = Program(program, directory)

                paths = [Path(_check_path("an item of files", file)).absolute() for file in files]
                if has_settings:
                    paths.append(self._write_sample(directory, sample, spec))
                if manifest is not None:
                    paths.append(directory / "manifest.yaml")
                    paths[-1].write_text(check_text("manifest", manifest), "utf-8")

                self._read_description(cleanup.enter_context(self._program.up(paths, seed, timeout)))

            self._connect(timeout)
            for notify in _on_attach if self.is_attached else ():
                notify(self)
            self._cleanup = cleanup.pop_all()

        _open_networks.append(self)
        atexit.register(self.close)

    def _write_sample(self, directory: Path, sample: str | None, spec: JSON | str | None) -> Path:
        path = directory / "manifest.yaml"
        settings = [] if spec is None else ["--spec", _spec_text(spec)]
        name = "dev" if sample is None else check_text("sample", sample)
        self._program.run("init", *settings, f"-f={path}", "--", name)

        return path

    def _read_environment(self) -> None:
        self.urls = os.environ["POSNET_URLS"].split(",")
        self.validators = [name for name in os.environ.get("POSNET_VALIDATORS", "").split(",") if name]
        self._dev_accounts = _MAX_DEV_ACCOUNTS

    def _read_description(self, description: JSON) -> None:
        self._read_nodes(description["nodes"])
        self._dev_accounts = description.get("devAccounts", 0)

    def _read_nodes(self, nodes: list[JSON]) -> None:
        self.urls = [node["url"] for node in nodes]
        self.validators = [node["name"] for node in nodes]

    def _update_nodes(self) -> None:
        nodes = self._program.describe().get("nodes") if self._was_set else None
        if nodes:  # a network that hibernates lists none
            self._read_nodes(nodes)
            self._node.replace_addresses(list(map(Address, self.urls)))

    def _connect(self, timeout: float) -> None:
        self._node = HealthyNode(list(map(Address, self.urls)))
        self._node.keeps_connections = not self.is_attached  # POSNET_URLS can name a gateway
        self.client = retry(lambda: Client(self._node), timeout)

    def account(self, index: SupportsIndex) -> Key:
        """Returns the key of a dev account of the manifest."""
        if not isinstance(index, SupportsIndex):
            raise TypeError(f"index is {excerpt(index)}: it must be an integer")

        index = operator.index(index)
        if not 0 <= index < self._dev_accounts:
            raise IndexError(
                f"there is no account {index}, because the network has {self._dev_accounts} dev accounts: "
                "set spec.ledger.devAccounts in its manifest"
            )

        return Key.dev(f"dev{index}")

    def mine(self, blocks: SupportsIndex | None = 1) -> int:
        """Makes blocks at once, and returns the height when all online nodes have them."""
        blocks = check_integer("blocks", 1 if blocks is None else blocks)
        height: int = self._mine("--", str(blocks))["height"]
        return height

    def advance(self, by: timedelta) -> datetime:
        """Moves the chain's time forward, mines a block, and returns its time.

        It fails while mints wait that would expire.
        """
        if not isinstance(by, timedelta):
            raise TypeError(f"by is {excerpt(by)}: it must be a timedelta, such as timedelta(days=14)")

        return parse_datetime(self._mine(f"--advance={by // timedelta(microseconds=1)}us")["time"])

    def time(self) -> datetime:
        """Returns the chain's time in UTC: the one that a block would get now."""
        return parse_datetime(self.client.status()["time"])

    def _mine(self, *args: str) -> JSON:
        origin = Origin(self._node)
        self._check_network()

        with origin.writing():
            self._changes += 1
            result: JSON = json.loads(self._run("mine", "-o", "json", *args, origin=origin))
            self._node.observe(result["height"])

        origin.check()
        return result

    def wait_height(self, height: SupportsIndex, *, timeout: float | None = DEFAULT_TIMEOUT) -> None:
        """Waits until the chain has this block. It does not mine."""
        self.client.wait_height(height, timeout=timeout)

    def wait_event(
        self,
        kinds: str | Sequence[str] | None = None,
        *,
        validator: str | None = None,
        account: Key | str | None = None,
        start: SupportsIndex | None = 1,
        timeout: float | None = DEFAULT_TIMEOUT,
    ) -> Event:
        """Returns the first matching event since the height `start`, also a past one. It does not mine."""
        events = self.client.follow_events(kinds, validator=validator, account=account, start=start, timeout=timeout)
        return next(events)

    def fault(self, args: str) -> str:
        """Runs posnet fault with arguments such as "partition alice,bob --for 3s" or "clear"."""
        if not check_text("the fault", args).strip():
            raise ValueError('the fault is empty: use one such as "partition alice,bob"')

        return self._change("fault", *args.split())

    def set(self, spec: JSON | str) -> None:
        """Merges settings into the spec, such as "builder: {when: manual}", and waits until they are in effect."""
        text = _spec_text(spec)
        self._was_set = True
        try:
            self._change("set", "--", text)
        except PosnetError:
            with suppress(PosnetError):  # after a timeout, the change continues
                self._update_nodes()
            raise

        self._update_nodes()

    def stop(self, validator: str) -> None:
        """Kills a validator."""
        self._change("stop", check_text("validator", validator))

    def start(self, validator: str) -> None:
        """Starts a stopped validator."""
        self._change("start", check_text("validator", validator))

    def reset(self) -> None:
        """Starts a new chain at the same URLs, and replaces the client."""
        self._check_command("reset")
        self._end_calls("Reset", "the network was reset")

        self._control("reset")
        self._changes += 1
        self._checkpoints.clear()
        self._update_nodes()
        self._connect(DEFAULT_TIMEOUT)

    @property
    def can_revert(self) -> bool:
        """Whether the test may use checkpoints and set. It may not if it has attached to posnet test."""
        return self._allows("revert")

    def checkpoint(self, name: str | None = None) -> Checkpoint:
        """Saves the chain, and which validators are stopped. It warns of faults and waiting records, which it lacks."""
        saved, omissions = self._save() if name is None else self._save(check_text("name", name))
        if self._on_checkpoint:
            self._on_checkpoint(saved, name is not None)
        for warning in omissions:
            warnings.warn(warning, stacklevel=2)

        return saved

    def _save(self, *name: str) -> tuple[Checkpoint, list[str]]:
        result = json.loads(self._control("checkpoint", "save", "-o", "json", "--", *name, warns=False))
        saved = Checkpoint(result["name"], result["height"])
        self._checkpoints[saved.name] = saved

        return saved, result.get("warnings", [])

    def delete_checkpoint(self, checkpoint: Checkpoint | str) -> None:
        """Frees the disk space of a checkpoint. The chain stays as it is."""
        name = _checkpoint_name(checkpoint)
        self._control("checkpoint", "delete", "--", name)
        self._checkpoints.pop(name, None)

    def revert(self, checkpoint: Checkpoint | str) -> None:
        """Goes back to a checkpoint, which stays available. It ends all faults, and drops the records that wait.

        The client continues, but its running loops and payments end as after a reset.
        """
        name = _checkpoint_name(checkpoint)
        if name in self._program.checkpoints():  # otherwise the command fails, and the calls continue
            self._end_calls("Reverted", "the network was reverted to a checkpoint")

        self._control("revert", "--", name)
        self._update_nodes()

    def _end_calls(self, reason: str, message: str) -> None:
        check_thread(self._node.network_id)
        Origin.end_calls(self._node, reason, message)

    def logs(self) -> str:
        """Returns the last lines of the nodes' logs."""
        return self._control("logs", "--tail", str(_MAX_LOG_LINES))

    def _allows(self, command: str) -> bool:
        return not self.is_attached or self._program.is_hosted(command)

    def _check_command(self, *args: str) -> None:
        if not self._allows(args[0]):
            message = f"cannot run {args[0]}: the network in POSNET_URLS is not the test's own"
            if args[0] in ("checkpoint", "revert", "set"):
                message += f": {_explain_no_revert()}"
            raise PosnetError("Attached", message)

        size = len("".join(args).encode())
        if size > _MAX_ARGUMENT_BYTES or len(args) > _MAX_ARGUMENTS:
            raise ValueError(
                f"the arguments of {args[0]} have {size} bytes in {len(args)} words: "
                f"the limit is {_MAX_ARGUMENT_BYTES} bytes and {_MAX_ARGUMENTS} words"
            )

    def _check_network(self) -> None:
        """Fails if an attached network no longer has the id of the client. Another program can reset it."""
        if self.is_attached and not self.is_closed:
            with suppress(*TEMPORARY):  # the command reports an outage
                self._node.status()
            self._program.select_node(self._node.address.websocket_url)

    def _change(self, *args: str) -> str:
        """Runs a command whose effect a revert undoes. Then it fails, so that the rest of its thread does not run."""
        origin = Origin(self._node)
        self._check_command(*args)
        self._check_network()

        with origin.writing():
            self._changes += 1
            output = self._run(*args, origin=origin)

        origin.check()
        return output

    def _control(self, *args: str, warns: bool = True) -> str:
        self._check_command(*args)
        self._check_network()

        with Origin(self._node).writing():
            return self._run(*args, warns=warns)

    def _run(self, *args: str, origin: Origin | None = None, warns: bool = True) -> str:
        if self.is_closed:
            raise ValueError(f"cannot run {args[0]}: the network is closed")

        return self._program.run(*args, origin=origin, warns=warns)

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


def _explain_no_revert() -> str:
    if "POSNET_TEST_DIR" in os.environ:
        return "posnet test checks one continuous chain: skip this test unless can_revert is true"
    return 'run the tests with "posnet up -- COMMAND", or skip this test unless can_revert is true'


def _check_path(name: str, value: str | Path) -> str:
    if not isinstance(value, (str, bytes, os.PathLike)):
        raise TypeError(f"{name} is {excerpt(value)}: it must be a path")
    return os.fsdecode(value)


def _spec_text(spec: JSON | str) -> str:
    if not isinstance(spec, (str, dict)):
        raise TypeError(f"spec is {excerpt(spec)}: it must be a dict, or a string with YAML")
    return spec if isinstance(spec, str) else encode_json(spec)


def _checkpoint_name(checkpoint: Checkpoint | str) -> str:
    if not isinstance(checkpoint, (Checkpoint, str)):
        raise TypeError(f"checkpoint is {excerpt(checkpoint)}: it must be a result of Network.checkpoint, or its name")
    return checkpoint if isinstance(checkpoint, str) else checkpoint.name


@contextmanager
def _temporary_directory() -> Iterator[Path]:
    """Unlike TemporaryDirectory, it outlasts the exit of a forked child."""
    directory, owner = Path(mkdtemp(prefix="posnet-")), os.getpid()
    try:
        yield directory
    finally:
        if os.getpid() == owner:
            shutil.rmtree(directory, ignore_errors=True)  # on Windows, a virus scanner can hold a file
