"""python -m posnet runs the program of a platform wheel, even if pip has installed it outside the PATH."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

from ._bundled import PERMISSION_HINT, WHEEL_HINT, find_bundled_program


def _main() -> None:
    program = find_bundled_program()
    if not program:
        sys.exit(f"this installation of posnet-client lacks the posnet program: {WHEEL_HINT}")
    if not os.access(program, os.X_OK):
        sys.exit(f"cannot run {program}: {PERMISSION_HINT}")

    command = [program, *sys.argv[1:]]
    if os.name == "posix":
        os.execv(program, command)

    # Windows cannot replace a process. Ctrl-C reaches both, and this one must wait until the program has stopped.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    sys.exit(subprocess.call(command))


if __name__ == "__main__":
    _main()
