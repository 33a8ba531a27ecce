"""Creates a virtual environment that sees the libraries of this interpreter, so that it needs no package index."""

import sys
import venv
from pathlib import Path

directory = Path(sys.argv[1])
venv.create(directory, symlinks=True)

[packages] = directory.glob("lib/python*/site-packages")
libraries = [path for path in sys.path if path.endswith("-packages")]
(packages / "libraries.pth").write_text("\n".join(libraries))
