# shellcheck shell=bash
# Functions for scripts that take programs from conda-forge instead of compiling them. A PACKAGE is NAME=VERSION.

has_micromamba() { command -v micromamba >/dev/null; }

# conda_bin PACKAGE... prints the directory that has the programs of these packages after conda_fetch. Its name
# contains the versions, so that a change of them fetches the packages again.
conda_bin() {
  local IFS=_
  echo "${XDG_CACHE_HOME:-$HOME/.cache}/posnet/${*//=/-}/bin"
}

# conda_fetch PACKAGE... installs the packages if necessary. It fails without micromamba.
#
# Tests of several packages may call it concurrently. Each installs into a directory of its own and then publishes a
# link to it, so that none sees half an installation.
conda_fetch() {
  local bin prefix
  bin=$(conda_bin "$@")
  [ ! -d "$bin" ] || return 0
  has_micromamba || return 1

  mkdir -p "${bin%/bin}" || return 1
  prefix=$(mktemp -d "${bin%/bin}/install.XXXXXX") || return 1
  if ! micromamba create --yes --quiet --prefix "$prefix/env" --override-channels --channel conda-forge "$@" >&2; then
    echo "conda-forge did not provide $*" >&2
    rm -rf "$prefix"
    return 1
  fi

  # The link is relative, so that the cache can be moved.
  ln -s "${prefix##*/}/env/bin" "${bin%/bin}" 2>/dev/null || rm -rf "$prefix"
  [ -d "$bin" ]
}
