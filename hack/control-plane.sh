#!/usr/bin/env bash
# Prints the paths of programs of the tests' control plane, one per line, and gets those that the host does not have.
#
#   control-plane.sh [NAME…]   the default is kube-apiserver, etcd and kube-controller-manager
#
# Each program comes from the first of: KUBEBUILDER_ASSETS, the PATH, an earlier run, envtest's download, conda-forge
# if micromamba is installed, and its source. ENVTEST_INDEX_URL selects a mirror for the download.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
[ $# -gt 0 ] || set -- kube-apiserver etcd kube-controller-manager
programs=("$@")

envtest_version=1.34.1
packages=(kubernetes-server=1.34.3 etcd=3.4.16)

source "$here/conda.sh"
conda_dir=$(conda_bin "${packages[@]}")
source_dir=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}

# The directory of setup-envtest, so that other projects share the download.
envtest_dir=${XDG_DATA_HOME:-$HOME/.local/share}/kubebuilder-envtest/k8s
if [ "$(uname)" = Darwin ]; then
  envtest_dir="$HOME/Library/Application Support/io.kubebuilder.envtest/k8s"
fi

# locate NAME prints the path of a program, or fails.
locate() {
  local path
  for path in "${KUBEBUILDER_ASSETS:+$KUBEBUILDER_ASSETS/$1}" "$(command -v "$1")" \
    "$conda_dir/$1" "$source_dir/bin/$1" "$envtest_dir/$envtest_version"-*/"$1"; do
    if [ -f "$path" ] && [ -x "$path" ]; then
      echo "$path"
      return
    fi
  done
  return 1
}

# is_incomplete sets missing to the programs that the host does not have, and fails if there are none.
is_incomplete() {
  local name
  missing=()
  for name in "${programs[@]}"; do
    locate "$name" >/dev/null || missing+=("$name")
  done
  [ ${#missing[@]} -gt 0 ]
}

lacks() { [[ " ${missing[*]} " == *" $1 "* ]]; }
log() { echo "control plane: $*" >&2; }

# try COMMAND… keeps the output of a source that fails. It is of interest only if no other source has the programs.
failures=
try() {
  local output
  output=$("$@" 2>&1) || failures+=$output$'\n'
}

# envtest's archive has no controller manager.
if is_incomplete && ! lacks kube-controller-manager; then
  log "downloading ${missing[*]} with envtest (Kubernetes $envtest_version)"
  try "${GO:-go}" run -C "$here" ./envtest -version $envtest_version -dir "$envtest_dir" -index "${ENVTEST_INDEX_URL:-}"
fi

if is_incomplete && has_micromamba; then
  log "fetching ${missing[*]} from conda-forge (${packages[*]})"
  try conda_fetch "${packages[@]}"
fi

if is_incomplete; then
  # The source is newer than the download, and the controllers must not be newer than their API server.
  if lacks kube-controller-manager && [[ $(locate kube-apiserver) == "$envtest_dir"/* ]]; then
    missing+=(kube-apiserver)
  fi

  log "no download is available, compiling ${missing[*]} (about 6 minutes on 2 cores)"
  if ! bash "$here/kind-node/build.sh" programs "${missing[@]}" >&2; then
    printf '%s' "$failures" >&2
    log "cannot download or build ${missing[*]}: see the errors above, or set KUBEBUILDER_ASSETS to a directory that has them"
    exit 1
  fi
fi

for name in "${programs[@]}"; do
  locate "$name"
done
