#!/usr/bin/env bash
# Prints a directory for KUBEBUILDER_ASSETS, with the API server and the controllers of the oldest Kubernetes that the
# chart accepts. It fetches them on first use. etcd still comes from control-plane.sh.
set -euo pipefail
source "$(dirname "$0")/conda.sh"

package=kubernetes-server=1.30.3
if ! conda_fetch $package; then
  echo "cannot fetch $package from conda-forge: check that micromamba is installed" >&2
  exit 1
fi
conda_bin $package
