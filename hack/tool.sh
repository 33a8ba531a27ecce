#!/usr/bin/env bash
# Provides the tools of hack/tools/go.mod.
#
#   tool.sh NAME       prints the path of a tool, which it fetches or compiles on first use
#   tool.sh plan NAME  prints "compile", or what it would fetch, or nothing if the host has fetched the tool
#
# Each tool takes minutes to compile. If micromamba is installed, golangci-lint and Helm come from conda-forge, in
# somewhat older versions.
set -euo pipefail

cd "$(dirname "$0")/.." >/dev/null
source hack/conda.sh

name=${!#}
case $name in
golangci-lint) package=golangci-lint=2.12.2 ;;
helm) package=kubernetes-helm=4.2.0 ;;
*) package= ;; # conda-forge's kustomize gives a namespace to a ValidatingAdmissionPolicyBinding
esac

plan() {
  if [ -n "$package" ] && [ -d "$(conda_bin "$package")" ]; then
    return
  elif [ -n "$package" ] && has_micromamba; then
    echo "fetch $name from conda-forge ($package)"
  else
    echo compile
  fi
}

if [ "$1" = plan ]; then
  plan
elif [ -n "$package" ] && conda_fetch "$package"; then
  echo "$(conda_bin "$package")/$name"
else
  "${GO:-go}" tool -modfile=hack/tools/go.mod -n "$name"
fi
