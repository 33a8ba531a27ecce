# shellcheck shell=bash
# Functions with which .ci/run and .ci/long prepare a host. They require Debian or Ubuntu with Go, git and a Go module proxy.
# Unlike the make targets, they change the host: they install missing packages and start Docker, as root or with sudo.

# A test whose program is missing fails instead of being skipped.
export CI=true

source hack/conda.sh

step() { printf '\n== %s (%dm%02ds since the start)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60)); }
has() { command -v "$1" >/dev/null; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

install_packages() {
  [ $# -gt 0 ] || return 0

  step "install $*"
  as_root apt-get update
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"
}

# prepare_linters gets only what "make lint" needs, so that a finding comes early.
prepare_linters() {
  step "versions"
  git --version
  go version
  nproc

  local missing=()
  has make || missing+=(make)
  has node || missing+=(nodejs)
  has npm || missing+=(npm)
  has python3 || missing+=(python3)
  has micromamba || /usr/bin/python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
  install_packages "${missing[@]}"

  # Debian and Ubuntu have older versions of Node.
  if ! printf '%s\n' v26.2.0 "$(node --version)" | sort --version-sort --check=quiet; then
    step "install Node from conda-forge"
    if ! conda_fetch nodejs=26; then
      echo "Node is $(node --version): install 26.2 or later, or let this script get it from conda-forge with micromamba" >&2
      exit 1
    fi
    PATH="$(conda_bin nodejs=26):$PATH"
  fi
  node --version

  # Debian 12 and Ubuntu 24.04 lack ruff, and their websockets is too old. A GitHub runner has no micromamba.
  step "fetch the tools for Python, and the modules"
  if ! has micromamba && ! bash hack/python.sh true 2>/dev/null; then
    local venv=${XDG_CACHE_HOME:-$HOME/.cache}/posnet/venv
    /usr/bin/python3 -m venv "$venv"
    "$venv/bin/pip" install --quiet --requirement hack/python-tools.txt
    PATH="$venv/bin:$PATH"
  fi
  bash hack/python.sh python3 --version

  # The settings of the Makefile, so that everything is compiled once.
  eval "$(make -s env)"
  go mod download
}

# prepare_tests gets the programs of both tiers.
prepare_tests() {
  # The tests of the web page need a browser, and those of the alerts Prometheus.
  # hack/kind-node needs debootstrap and jq if no node image can be pulled.
  local program missing=()
  for program in curl debootstrap jq prometheus; do
    has $program || missing+=("$program")
  done
  has cc && [ -f /usr/include/stdlib.h ] || missing+=(gcc libc6-dev) # for the race detector
  has ip || missing+=(iproute2)
  has nc || missing+=(netcat-openbsd)
  has pkill || missing+=(procps)
  has chromium || has google-chrome || missing+=(chromium)
  /usr/bin/python3 -c 'import cryptography' 2>/dev/null || missing+=(python3-cryptography)
  install_packages "${missing[@]}"

  # The package starts a service on port 9090, which is also that of posnet's console.
  if [[ " ${missing[*]} " == *" prometheus "* ]] && [ -d /run/systemd/system ]; then
    as_root systemctl disable --now prometheus
  fi

  # Some tests build earlier releases.
  if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
    step "fetch the history"
    git fetch --unshallow
  fi

  # Both tiers use the same API server.
  step "fetch the control plane"
  make control-plane

  if ! has kubectl; then
    step "fetch or build kubectl"
    if conda_fetch kubernetes-client=1.34.3; then
      PATH="$PATH:$(conda_bin kubernetes-client=1.34.3)"
    else
      hack/kind-node/build.sh programs kubectl
      PATH="$PATH:${KIND_NODE_CACHE:-$HOME/.cache/kind-node}/bin"
    fi
  fi
}

# prepare_engines gets WebKit and Firefox, which only "make test-long" needs.
prepare_engines() {
  local missing=()
  has WebKitWebDriver || missing+=(webkit2gtk-driver)
  has Xvfb || missing+=(xvfb)
  has firefox || missing+=(firefox-esr) # Ubuntu lacks this package, but a GitHub runner has Firefox
  install_packages "${missing[@]}"
}

prepare_kind() {
  step "start Docker"
  docker info >/dev/null 2>&1 || as_root .ci/docker-up.sh

  # With prebuilt Kubernetes, posnet's own node image takes only minutes. The tests then cover its firewall, too.
  if [ "$(id -u)" = 0 ] && has micromamba; then
    step "build the node image"
    hack/kind-node/build.sh
  fi
}
