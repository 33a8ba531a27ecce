"""Lets a running posnet up execute commands, which saves the start of a process."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any
from urllib.parse import urlencode

from ._errors import PosnetError
from ._origin import Origin
from ._results import JSON
from ._warnings import warn

# Seconds that a command gets to end after it was interrupted.
INTERRUPT_TIMEOUT = 10


class Presence:
    """Tells the surrounding posnet up that this process uses its network, for as long as a connection is open."""

    def __init__(self, connection: socket.socket | None) -> None:
        self._connection = connection
        self._owner = os.getpid()

    def end(self, *, has_turns: bool = False) -> None:
        """If a test has taken a turn, the network goes back as soon as no other suite uses it."""
        connection, self._connection = self._connection, None
        if not connection:
            return

        with connection, suppress(OSError, ValueError):  # a posnet up that has ended has nothing to undo
            if os.getpid() == self._owner:  # not in a forked child
                connection.sendall(b"revert\n" if has_turns else b"keep\n")
                _report(_receive_lines(connection, 1)[0])


def _receive_lines(connection: socket.socket, count: int) -> list[bytes]:
    """Returns early at the end of the connection."""
    text = b""
    while text.count(b"\n") < count and (chunk := connection.recv(1 << 16)):
        text += chunk

    return text.split(b"\n")


def _report(line: bytes) -> None:
    result = json.loads(line)
    for warning in result.get("warnings", []):
        warn(warning)
    if "error" in result:
        raise PosnetError("CommandFailed", result["error"])


class CommandHost:
    def __init__(self, directory: Path, commands: Sequence[str]) -> None:
        self.commands = commands
        self._directory = directory
        self._endpoint = json.loads((directory / "control.json").read_text("utf-8"))

    def checkpoints(self) -> set[str]:
        """Reads their directory, because a command would wait behind those that a revert must end."""
        return {path.name for path in self._directory.glob("checkpoints.d/*")}

    def describe(self) -> JSON:
        """Returns the current description of the network, with its nodes."""
        try:
            with self._send("GET /info") as connection:
                description: JSON = _receive(connection, INTERRUPT_TIMEOUT)
        except (OSError, ValueError) as error:
            raise PosnetError("CommandFailed", f"the network does not list its nodes: {error}") from None

        return description

    def attach(self, *, is_suite: bool) -> Presence:
        """For a suite, posnet up saves the network. It has no effect if that is out of reach."""
        query = urlencode({"process": os.getpid(), "suite": json.dumps(is_suite)})

        with ExitStack() as cleanup, suppress(OSError, ValueError):
            connection = cleanup.enter_context(self._send(f"POST /attach?{query}"))
            status, _, result, *_ = _receive_lines(connection, 3)
            if status.startswith(b"HTTP/1.0 200"):
                _report(result)
                cleanup.pop_all()
                return Presence(connection)

        return Presence(None)

    def run(self, args: Sequence[str], origin: Origin | None) -> CompletedProcess[str]:
        """Interrupts the command at the end of the origin."""
        query = urlencode([("arg", arg) for arg in args])

        try:
            with self._send(f"POST /run?{query}") as connection:
                if origin:
                    origin.on_end(lambda: _interrupt(connection))
                result = _receive(connection, None)
        except (OSError, ValueError) as error:
            return CompletedProcess(args, 1, "", f"the network does not respond: {error}")

        return CompletedProcess(args, result["exitCode"], result["stdout"], result["stderr"])

    def _send(self, request: str) -> socket.socket:
        """Speaks HTTP 1.0 on a plain socket, because tests often replace or record http.client."""
        host, port = self._endpoint["address"].split(":")
        connection = socket.create_connection((host, int(port)), None)
        try:
            connection.sendall(
                f"{request} HTTP/1.0\r\nAuthorization: Bearer {self._endpoint['token']}\r\n\r\n".encode()
            )
        except BaseException:
            connection.close()
            raise

        return connection


def _receive(connection: socket.socket, timeout: float | None) -> Any:
    """Returns or raises only after the command has ended. Otherwise, it could change the chain after a revert."""
    chunks: list[bytes] = []

    def read(seconds: float | None) -> None:
        connection.settimeout(seconds)
        while chunk := connection.recv(1 << 16):
            chunks.append(chunk)

    try:
        read(timeout)
    except socket.timeout:
        _interrupt(connection)
        read(INTERRUPT_TIMEOUT)
    except BaseException:  # as from pytest-timeout
        _interrupt(connection)
        with suppress(OSError):
            read(INTERRUPT_TIMEOUT)
        raise

    return json.loads(b"".join(chunks).partition(b"\r\n\r\n")[2])


def find_surrounding_up() -> CommandHost | None:
    """Returns the posnet up that runs this process, if POSNET_URLS has its nodes."""
    with suppress(KeyError, TypeError, ValueError, OSError):  # a container can have the variable without the files
        info = json.loads(os.environ["POSNET_UP"])
        if ",".join(node["url"] for node in info["nodes"]) == os.environ["POSNET_URLS"]:
            return CommandHost(Path(info["dir"]), info["commands"])

    return None


def _interrupt(connection: socket.socket) -> None:
    """Ends a command early. Its response still arrives."""
    with suppress(OSError):  # it has ended already
        connection.shutdown(socket.SHUT_WR)
