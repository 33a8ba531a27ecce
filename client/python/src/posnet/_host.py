"""Lets a running posnet up execute commands, which saves the start of a process."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any
from urllib.parse import urlencode

from ._errors import PosnetError
from ._origin import Origin
from ._results import JSON

# Seconds that a command gets to end after it was interrupted.
INTERRUPT_TIMEOUT = 10


class CommandHost:
    def __init__(self, directory: Path, commands: Sequence[str]) -> None:
        self.commands = commands
        self._directory = directory
        self.control_file = directory / "control.json"
        self._endpoint = json.loads(self.control_file.read_text("utf-8"))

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

    def run(self, args: Sequence[str], origin: Origin | None, timeout: float | None) -> CompletedProcess[str]:
        """Interrupts the command at the end of the origin, and after `timeout` seconds."""
        query = urlencode([("arg", arg) for arg in args])

        try:
            with self._send(f"POST /run?{query}") as connection:
                if origin:
                    origin.on_end(lambda: _interrupt(connection))
                result = _receive(connection, timeout)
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
