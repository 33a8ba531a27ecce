"""Lets a running posnet up execute commands, which saves the start of a process."""

from __future__ import annotations

import json
import socket
from collections.abc import Sequence
from pathlib import Path
from subprocess import CompletedProcess
from urllib.parse import urlencode


class CommandHost:
    def __init__(self, directory: Path, commands: Sequence[str]) -> None:
        self.commands = commands
        self._endpoint = json.loads((directory / "control.json").read_text("utf-8"))

    def run(self, args: Sequence[str]) -> CompletedProcess[str]:
        """Speaks HTTP 1.0 on a plain socket, because tests often replace or record http.client."""
        host, port = self._endpoint["address"].split(":")
        query = urlencode([("arg", arg) for arg in args])
        request = f"POST /run?{query} HTTP/1.0\r\nAuthorization: Bearer {self._endpoint['token']}\r\n\r\n"

        try:
            with socket.create_connection((host, int(port)), None) as connection, connection.makefile("rb") as response:
                connection.sendall(request.encode())
                result = json.loads(response.read().partition(b"\r\n\r\n")[2])
        except (OSError, ValueError) as error:
            return CompletedProcess(args, 1, "", f"the network does not respond: {error}")

        return CompletedProcess(args, result["exitCode"], result["stdout"], result["stderr"])
