#!/usr/bin/env bash
# Prints the paths of kube-apiserver, etcd and kube-controller-manager for the tests, one per line.
#
#   control-plane.sh        gets the programs that the host does not have
#   control-plane.sh plan   only prints how it would get them, or nothing if the host has them all
#
# Each program comes from the first of: KUBEBUILDER_ASSETS, the PATH, an earlier run, setup-envtest, conda-forge if
# micromamba is installed, and its source.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
programs=(kube-apiserver etcd kube-controller-manager)
packages=(kubernetes-server=1.34.3 etcd=3.4.16)

source "$here/conda.sh"
conda_dir=$(conda_bin "${packages[@]}")
source_dir=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}

envtest_dir=${XDG_DATA_HOME:-$HOME/.local/share}/kubebuilder-envtest/k8s
if [ "$(uname)" = Darwin ]; then
  envtest_dir="$HOME/Library/Application Support/io.kubebuilder.envtest/k8s"
fi

# locate NAME prints the path of a program, or fails.
locate() {
  local path newest_envtest=
  for path in "$envtest_dir"/*/"$1"; do
    newest_envtest=$path
  done

  for path in "${KUBEBUILDER_ASSETS:+$KUBEBUILDER_ASSETS/$1}" "$(command -v "$1")" \
    "$conda_dir/$1" "$source_dir/bin/$1" "$newest_envtest"; do
    if [ -f "$path" ] && [ -x "$path" ]; then
      echo "$path"
      return
    fi
  done
  return 1
}

# missing prints the names of the programs that the host does not have.
missing() {
  local name names=()
  for name in "${programs[@]}"; do
    locate "$name" >/dev/null || names+=("$name")
  done
  echo "${names[*]:-}"
}

plan() {
  if has_micromamba; then
    echo "fetch $(missing) from conda-forge (${packages[*]})"
  else
    echo "compile $(missing) (about 6 minutes on 2 cores; with micromamba, they are fetched instead)"
  fi
}

if [ "${1:-}" = plan ]; then
  [ -z "$(missing)" ] || plan
  exit
fi

if [ -n "$(missing)" ]; then
  echo "control plane: $(plan)" >&2
  conda_fetch "${packages[@]}" || true
fi

read -r -a names <<<"$(missing)"
if [ ${#names[@]} -gt 0 ]; then
  bash "$here/kind-node/build.sh" programs "${names[@]}" >&2
fi

for name in "${programs[@]}"; do
  locate "$name"
done
