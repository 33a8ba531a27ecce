"""Runs the posnet program for a test."""

from __future__ import annotations

import json
import os
import queue
import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from subprocess import DEVNULL, PIPE

from ._errors import PosnetError
from ._results import JSON

# Seconds that posnet up gets to stop its validators before it is killed. They end with it.
_STOP_TIMEOUT = 15

_INSTALL_HINT = (
    'put it into the PATH, for example with "go install github.com/posnet/posnet/cmd/posnet@latest", or set program'
)


class Program:
    """With a directory, commands run there, so that no posnet.yaml or variable of the user has an effect."""

    def __init__(self, name: str, directory: Path | None = None) -> None:
        found = shutil.which(name)
        self._path = os.path.abspath(found) if found else name
        self._directory = directory or Path.cwd()
        self._env = dict(os.environ)
        if directory:
            self._env.update(POSNET_DIR="", POSNET_URL="", POSNET_DISPOSABLE_DIR=str(directory))

    def run(self, *args: str) -> str:
        with self._spawn(list(args), stdin=DEVNULL, stderr=PIPE) as process:
            try:
                output, messages = process.communicate()
            finally:
                process.kill()  # the test can be interrupted

        if process.returncode:
            raise self._failure(args[0], messages)
        return output.strip()

    @contextmanager
    def up(self, files: list[Path], timeout: float) -> Iterator[JSON]:
        """Runs a network, and yields its description. It ends with its input, and so also if this process is killed."""
        ports = [f"--{name}-port=0" for name in ("api", "p2p", "console", "metrics")]
        args = ["up", "--tethered", *ports, *(f"--filename={file}" for file in files)]
        log = self._directory / "up.log"  # an unread pipe would fill

        with log.open("wb") as stderr, self._spawn(args, stdin=PIPE, stderr=stderr.fileno()) as process:
            try:
                line = _read_line(process, timeout)
                if line:
                    yield json.loads(line)
            finally:
                _stop(process)

        if process.returncode or not line:
            raise self._failure("up", log.read_text("utf-8", "replace") or f"exit code {process.returncode}")

    def _spawn(self, args: list[str], stdin: int, stderr: int) -> subprocess.Popen[str]:
        try:
            return subprocess.Popen(
                [self._path, *args],
                cwd=self._directory,
                env=self._env,
                stdin=stdin,
                stdout=PIPE,
                stderr=stderr,
                encoding="utf-8",
                errors="replace",
            )
        except OSError as error:
            raise PosnetError("CommandFailed", f"cannot run the posnet program: {error}: {_INSTALL_HINT}") from None

    def _failure(self, command: str, messages: str) -> PosnetError:
        signs_of_age = ("unknown flag", "unknown shorthand flag", "unknown command")
        if command in ("init", "up", "mine") and any(sign in messages for sign in signs_of_age):
            messages = f"{self._path} is too old: {_INSTALL_HINT}"

        return PosnetError("CommandFailed", f"posnet {command} failed: {messages.strip()}")


def _read_line(process: subprocess.Popen[str], timeout: float) -> str:
    """Reads in a thread, because a pipe has no timeout on Windows."""
    stdout = process.stdout
    assert stdout
    lines: queue.Queue[str] = queue.Queue()
    threading.Thread(target=lambda: lines.put(stdout.readline()), daemon=True).start()

    try:
        return lines.get(timeout=timeout)
    except queue.Empty:
        raise PosnetError("CommandFailed", f"the network was not ready within {timeout:g} s") from None


def _stop(process: subprocess.Popen[str]) -> None:
    assert process.stdin
    with suppress(OSError), process.stdin:
        process.stdin.write("\n")  # keeps the directory, with the log

    if os.name == "posix":
        process.terminate()  # a forked child of the test keeps the input open

    with suppress(subprocess.TimeoutExpired):
        process.wait(_STOP_TIMEOUT)
    process.kill()
