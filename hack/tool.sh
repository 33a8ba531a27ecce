#!/usr/bin/env bash
# Provides a tool, which it fetches or compiles on first use:
#
#   tool.sh NAME                     prints its path
#   tool.sh --run NAME [ARGUMENT…]   runs it
#
# If micromamba is installed, the tools that conda-forge has come from there. Some of those are older than the versions
# that are compiled, so posnet's configuration of a tool must suit both. The other tools are compiled with the caller's
# GOFLAGS, so that they share posnet's build cache.
set -euo pipefail

if [ "$1" = --run ]; then
  program=$(bash "$0" "$2")
  PATH="$("${GO:-go}" env GOROOT)/bin:$PATH" exec "$program" "${@:3}"
fi

cd "$(dirname "$0")/.." >/dev/null
source hack/conda.sh

name=$1
if [ -n "${NO_TOOLS:-}" ]; then
  echo "make test must not need $name: move its use to the second tier" >&2
  exit 1
fi

package=
command=$name # in that package
modfile=-modfile=hack/tools/go.mod
case $name in
actionlint)
  package=actionlint=1.7.12
  build=(github.com/rhysd/actionlint/cmd/actionlint@v1.7.12)
  ;;
controller-gen)
  build=("$modfile" sigs.k8s.io/controller-tools/cmd/controller-gen)
  ;;
golangci-lint) # that of conda-forge is built with an older Go, and cannot check this one
  build=("$modfile" github.com/golangci/golangci-lint/v2/cmd/golangci-lint)
  ;;
goreleaser)
  package=goreleaser=2.11.2
  build=(github.com/goreleaser/goreleaser/v2@v2.20.7) # requires Go 1.27.5
  ;;
gremlins)
  build=(github.com/go-gremlins/gremlins/cmd/gremlins@v0.6.0)
  ;;
helm)
  package=kubernetes-helm=4.2.0
  build=("$modfile" helm.sh/helm/v4/cmd/helm)
  ;;
helm3)
  package=kubernetes-helm=3.19.0
  command=helm
  build=(helm.sh/helm/v3/cmd/helm@v3.22.2)
  ;;
hugo)
  package=hugo=0.162.1
  build=(github.com/gohugoio/hugo@v0.174.0)
  ;;
kustomize) # that of conda-forge gives a namespace to a ValidatingAdmissionPolicyBinding
  build=(sigs.k8s.io/kustomize/kustomize/v5@v5.8.3)
  ;;
*)
  echo "unknown tool $name: use actionlint, controller-gen, golangci-lint, goreleaser, gremlins, helm, helm3, hugo or kustomize" >&2
  exit 2
  ;;
esac

if [ -n "$package" ] && conda_fetch "$package"; then
  echo "$(conda_bin "$package")/$command"
  exit
fi

# "go run" keeps the linked program in the build cache. So does "go tool", but it ignores the compiler flags.
# Another test may run the tool now, so the file is replaced and not written.
program=$PWD/bin/tools/$name
mkdir -p bin/tools
if ! "${GO:-go}" run -exec cp "${build[@]}" "$program.$$"; then
  echo "cannot build the tool $name: see the error of Go above; the first build needs a module proxy" >&2
  exit 1
fi
mv "$program.$$" "$program"
echo "$program"
