#!/usr/bin/env bash
# Runs a command with Python and the packages of python-tools.txt in the PATH:
#
#   python.sh COMMAND [ARGUMENT...]
#
# It uses those of the host if all are installed, and otherwise fetches them from conda-forge.
set -euo pipefail

hack=$(dirname "$0")
source "$hack/conda.sh"

has_tools() {
  command -v ruff >/dev/null && python3 -c '
import cryptography, flit_core.wheel, mypy, pip, pytest, websockets.version
assert int(websockets.version.version.split(".")[0]) >= 15' 2>/dev/null
}

if ! has_tools; then
  # Python 3.10 is the oldest that the tools support.
  read -ra packages <<<"python=3.10 $(sed '/^#/d; s/==/=/; s/\.\*$//' "$hack/python-tools.txt" | tr '\n' ' ')"
  if ! conda_fetch "${packages[@]}"; then
    echo 'the tools for Python are missing: install micromamba, or run "pip install -r hack/python-tools.txt"' >&2
    exit 1
  fi

  # Python finds its libraries relative to the real directory.
  PATH="$(cd "$(conda_bin "${packages[@]}")" && pwd -P):$PATH"
fi

exec "$@"
