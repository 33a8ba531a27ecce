#!/usr/bin/env bash
# Runs a command with Python and the packages of python-tools.txt in the PATH:
#
#   python.sh COMMAND [ARGUMENT...]
#
# It uses those of the host if all are installed, and otherwise fetches them from conda-forge.
#
# PYTHON_LIBRARIES=oldest, newest or newest-python selects other versions, which only run the tests of the client.
# Without micromamba, pip installs those for the host's Python.
set -euo pipefail

hack=$(dirname "$0")
source "$hack/conda.sh"

# use_libraries PYTHON PACKAGE... puts an environment with these versions first in the PATH.
use_libraries() {
  local directory
  directory=${XDG_CACHE_HOME:-$HOME/.cache}/posnet/python-$PYTHON_LIBRARIES-$(echo "$*" | cksum | cut -d' ' -f1)

  # A name with all versions would exceed the 255 characters that conda allows for the path of an environment.
  conda_bin() { echo "$directory/bin"; }

  if conda_fetch "$@"; then
    PATH="$(cd "$directory/bin" && pwd -P):$PATH"
  elif ! has_micromamba && pip_fetch "$directory-venv" "${@:2}"; then
    PATH="$directory-venv/bin:$PATH"
  else
    echo "the $PYTHON_LIBRARIES libraries for Python are missing: install micromamba, or Python with venv and pip" >&2
    exit 1
  fi
}

# pip_fetch DIRECTORY PACKAGE... installs the packages into a virtual environment if necessary.
pip_fetch() {
  local venv=$1 package requirements=()
  [ ! -f "$venv/complete" ] || return 0

  for package in "${@:2}"; do
    package=${package/pytest=6.2/pytest=7.4} # pytest 6 does not support Python 3.12, which the host may have
    requirements+=("${package/=/==}.*")
  done

  python3 -m venv --clear "$venv" && "$venv/bin/pip" install --quiet "${requirements[@]}" >&2 && touch "$venv/complete"
}

has_tools() {
  command -v ruff >/dev/null && python3 -c '
import cryptography, flit_core.wheel, mypy, pip, pytest, websockets.version, wheel
assert int(websockets.version.version.split(".")[0]) >= 15' 2>/dev/null
}

# The oldest versions are the lower bounds of client/python/pyproject.toml. The newest websockets is not yet built for
# the newest Python, so each has a set of its own.
if [ "${PYTHON_LIBRARIES:-}" = oldest ]; then
  use_libraries python=3.9 websockets=15.0 cryptography=38.0 pytest=6.2
elif [ "${PYTHON_LIBRARIES:-}" = newest ]; then
  use_libraries python=3.12 websockets=17.2 cryptography=50.0 pytest=9.1 numpy=2 freezegun=1.5 time-machine=3.2 \
    pytest-asyncio=1.4 pytest-cov=7.1 pytest-randomly=3.15 pytest-socket=0.7 pytest-timeout=2.4 pytest-xdist=3.8
elif [ "${PYTHON_LIBRARIES:-}" = newest-python ]; then
  use_libraries python=3.14 websockets=16.0 cryptography=50.0 pytest=9.1
elif [ -n "${PYTHON_LIBRARIES:-}" ]; then
  echo "PYTHON_LIBRARIES is $PYTHON_LIBRARIES: it must be oldest, newest or newest-python" >&2
  exit 2
elif ! has_tools; then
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
