"""Finds the posnet program that a platform wheel has installed with this package."""

from __future__ import annotations

import os
from importlib import metadata
from pathlib import Path

_FILE_NAME = "posnet.exe" if os.name == "nt" else "posnet"

# Without the flag, pip keeps the pure wheel, which has the same version.
WHEEL_HINT = "install the wheel for your platform with pip install --force-reinstall"

PERMISSION_HINT = "make that file executable with chmod +x"


def find_bundled_program() -> str | None:
    """Returns the path of the program, or None after an installation of the pure wheel or of the source."""
    packages = Path(__file__).parent.parent

    # The installer has recorded where it put the program, which differs between environments and "pip install --user".
    recorded = [
        packages / file
        for distribution in metadata.distributions(name="posnet-client", path=[str(packages)])
        for file in distribution.files or []
        if file.name == _FILE_NAME
    ]

    # "pip install --target" moves the program after it has recorded the path.
    moved = packages / "bin" / _FILE_NAME

    return next((os.path.abspath(path) for path in [moved, *recorded] if path.is_file()), None)
