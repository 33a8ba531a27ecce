"""Lets a running posnet up execute commands, which saves the start of a process."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from urllib.parse import urlencode

from ._origin import Origin


class CommandHost:
    def __init__(self, directory: Path, commands: Sequence[str]) -> None:
        self.commands = commands
        self._directory = directory
        self._endpoint = json.loads((directory / "control.json").read_text("utf-8"))

    def checkpoints(self) -> set[str]:
        """Reads their directory, because a command would wait behind those that a revert must end."""
        return {path.name for path in self._directory.glob("checkpoints.d/*")}

    def run(self, args: Sequence[str], origin: Origin | None = None) -> CompletedProcess[str]:
        """Speaks HTTP 1.0 on a plain socket, because tests often replace or record http.client."""
        host, port = self._endpoint["address"].split(":")
        query = urlencode([("arg", arg) for arg in args])
        request = f"POST /run?{query} HTTP/1.0\r\nAuthorization: Bearer {self._endpoint['token']}\r\n\r\n"

        try:
            with socket.create_connection((host, int(port)), None) as connection, connection.makefile("rb") as response:
                connection.sendall(request.encode())
                if origin:
                    origin.on_end(lambda: _interrupt(connection))
                result = json.loads(response.read().partition(b"\r\n\r\n")[2])
        except (OSError, ValueError) as error:
            return CompletedProcess(args, 1, "", f"the network does not respond: {error}")

        return CompletedProcess(args, result["exitCode"], result["stdout"], result["stderr"])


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
