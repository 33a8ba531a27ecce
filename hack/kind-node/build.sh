#!/usr/bin/env bash
# Builds a kind node image without a container registry. Kubernetes comes from conda-forge if micromamba is
# installed, and otherwise from its source, in a newer version. The rest comes from Go modules and Debian packages.
#
#   build.sh                 builds the image and prints its tag on the last line
#   build.sh programs NAME…  builds etcd or programs of Kubernetes, such as kube-apiserver, into bin of the cache
#   build.sh control-plane   the same as hack/control-plane.sh
#   build.sh tag             prints the tag of the image, or fails if none is built
#
# The results are cached in $KIND_NODE_CACHE (default ~/.cache/kind-node). Delete that directory to
# rebuild everything. Concurrent runs wait for each other.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
cache=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}
bin=$cache/bin
kind=v0.33.0
source_version=v1.36.3
conda_version=1.34.3
conda_packages=(kubernetes-{server,node,client}=$conda_version)

source "$here/../conda.sh"

built_tag() {
  local tag
  for tag in kind-node:{v$conda_version,$source_version}; do
    docker image inspect "$tag" >/dev/null 2>&1 && echo "$tag" && return
  done
  return 1
}

[ "${1:-}" = tag ] && { built_tag; exit; }
[ "${1:-}" = control-plane ] && exec bash "$here/../control-plane.sh"
mkdir -p "$bin"
export CGO_ENABLED=0 GOFLAGS=-buildvcs=false

# log prints a message and the time since the start.
log() { printf 'kind-node: %dm%02ds %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*" >&2; }

# Tests of several packages may run this script concurrently.
if command -v flock >/dev/null; then
  exec 9>"$cache/lock"
  flock -n 9 || { log "waiting for another build"; flock 9; }
fi

# go_build MODULE LDFLAGS TAGS PACKAGE... builds the commands that do not exist yet.
go_build() {
  local module=$1 ldflags=$2 tags=$3 package name
  shift 3
  for package in "$@"; do
    name=$(basename "$package")
    [ "$package" = . ] && name=$module
    [ -x "$bin/$name" ] && continue
    log "building $name"
    (cd "$here/modules/$module" &&
      go build -trimpath -tags "$tags" -ldflags "-s -w $ldflags" -o "$bin/$name.part" "$package" 2> >(grep -v '^go: downloading' >&2))
    mv "$bin/$name.part" "$bin/$name"
  done
}

version=k8s.io/component-base/version
stamp="-X $version.gitVersion=$source_version -X $version.gitMajor=1 -X $version.gitMinor=36 -X $version.gitTreeState=clean"
kubernetes() { go_build kubernetes "$stamp" "" "${@/#/k8s.io/kubernetes/cmd/}"; }

if [ "${1:-}" = programs ]; then
  for name in "${@:2}"; do
    case $name in
    etcd) go_build etcd "" "" . ;;
    *) kubernetes "$name" ;;
    esac
  done
  exit
fi

if ! built_tag >/dev/null; then
  instead="or set KIND_NODE_IMAGE to an existing image"
  [ "$(id -u)" = 0 ] || { log "installing Debian into the image requires root: run $0 as root, $instead"; exit 1; }
  for need in debootstrap jq; do
    command -v $need >/dev/null || { log "building the image requires $need: install it, $instead"; exit 1; }
  done
fi

if conda_fetch "${conda_packages[@]}"; then
  kube=v$conda_version
  kube_bin=$(conda_bin "${conda_packages[@]}")
else
  kubernetes kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet kubeadm kubectl
  kube=$source_version
  kube_bin=$bin
fi
tag=kind-node:$kube

# For hosts without a kubectl.
mkdir -p "$cache/client"
ln -sf "$kube_bin/kubectl" "$cache/client/"

go_build etcd "" "" .
go_build containerd "" "no_btrfs no_devmapper no_zfs no_aufs" \
  github.com/containerd/containerd/v2/cmd/{containerd,containerd-shim-runc-v2,ctr}
plugins=github.com/containernetworking/plugins/plugins
go_build cni "" "" $plugins/ipam/host-local $plugins/main/{loopback,bridge,ptp} $plugins/meta/portmap
go_build addons "" "" ./coredns github.com/rancher/local-path-provisioner

built_tag && exit 0

# image_of COMPONENT prints the name of the image that kubeadm expects.
image_of() { "$kube_bin/kubeadm" config images list --kubernetes-version "$kube" | grep "/$1:"; }

# --- Debian packages of the node -------------------------------------------
root=$cache/root
rm -rf "$root"
log "installing Debian"
debootstrap --variant=minbase --include=systemd,dbus,conntrack,iptables,nftables,iproute2,ethtool,util-linux,mount,kmod,libseccomp2,e2fsprogs,ca-certificates,curl,jq,procps,runc,busybox-static \
  bookworm "$root" >"$cache/debootstrap.log" 2>&1

# --- kind's own entrypoint, units and containerd configuration -------------
files=$(cd "$here/modules/kind" && go mod download -json sigs.k8s.io/kind@$kind | jq -r .Dir)/images/base/files
cp -r --no-preserve=mode,ownership "$files/." "$root/"
chmod 755 "$root"/usr/local/bin/* "$root"/kind/bin/*
install -m 755 "$kube_bin"/{kubelet,kubeadm,kubectl} "$root/usr/bin/"
install -m 755 "$bin"/{containerd,containerd-shim-runc-v2,ctr} "$root/usr/local/bin/"
mkdir -p "$root/opt/cni/bin" "$root/etc/cni/net.d" "$root/etc/kubernetes/manifests" "$root/kind/manifests"
install -m 755 "$bin"/{host-local,loopback,bridge,ptp,portmap} "$root/opt/cni/bin/"
cp "$here/bridge.conflist" "$root/etc/cni/net.d/10-bridge.conflist"
cp "$here/storage.yaml" "$root/kind/manifests/default-storage.yaml"
echo "$kube" >"$root/kind/version"
sed -i -e "s#registry.k8s.io/pause:[0-9.]*#$(image_of pause)#" \
  -e 's#restrict_oom_score_adj = false#restrict_oom_score_adj = true#' "$root/etc/containerd/config.toml"
echo "ReadKMsg=no" >>"$root/etc/systemd/journald.conf"
rm -f "$root"/lib/systemd/system/multi-user.target.wants/* "$root"/etc/systemd/system/*.wants/* \
  "$root"/lib/systemd/system/local-fs.target.wants/* "$root"/lib/systemd/system/sockets.target.wants/*udev* \
  "$root"/lib/systemd/system/sockets.target.wants/*initctl* "$root"/lib/systemd/system/basic.target.wants/* \
  "$root"/lib/systemd/system/sysinit.target.wants/systemd-tmpfiles-setup.service
ln -sf /lib/systemd/systemd "$root/sbin/init"
chroot "$root" systemctl enable -q kubelet.service containerd.service undo-mount-hacks.service
chroot "$root" systemctl mask -q systemd-binfmt.service
"$bin/ctr" oci spec |
  jq '.hooks.createContainer[.hooks.createContainer|length] |= . + {"path": "/kind/bin/mount-product-files.sh"} | del(.process.rlimits)' \
    >"$root/etc/containerd/cri-base.json"

# --- images of the cluster components, each with one static binary ---------
images=$cache/images
rm -rf "$images"
mkdir -p "$images"
image() { # image NAME:TAG CONTEXT ENTRYPOINT
  printf 'FROM scratch\nADD . /\nENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n%s\n' "${3:-}" >"$2.Dockerfile"
  docker build -q -t "$1" -f "$2.Dockerfile" "$2" >/dev/null 2>"$cache/docker-build.log" || { cat "$cache/docker-build.log" >&2; return 1; }
  docker save "$1" -o "$images/$(basename "$2").tar"
  log "built $1"
}
context() { # context NAME BINARY... copies the binaries to a directory and prints its path
  local dir=$cache/context/$1
  shift
  rm -rf "$dir"
  mkdir -p "$dir/usr/local/bin" "$dir/tmp"
  [ $# -eq 0 ] || cp "$@" "$dir/usr/local/bin/"

  # The programs of conda-forge are position-independent, and need the loader.
  install -D "$root/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2" "$dir/lib64/ld-linux-x86-64.so.2"
  echo "$dir"
}
for component in kube-apiserver kube-controller-manager kube-scheduler; do
  image "$(image_of $component)" "$(context $component "$kube_bin/$component")"
done
image "$(image_of etcd)" "$(context etcd "$bin/etcd")"
dir=$(context coredns); cp "$bin/coredns" "$dir/coredns"
image "$(image_of coredns)" "$dir" 'ENTRYPOINT ["/coredns"]'
dir=$(context local-path-provisioner "$bin/local-path-provisioner")
image local-path-provisioner:v0.0.30 "$dir" 'ENTRYPOINT ["local-path-provisioner"]'
dir=$(context busybox); mkdir -p "$dir/bin"; cp "$root/bin/busybox" "$dir/bin/"
for applet in sh mkdir rm chmod ls cat sleep nc wget ping; do ln -s busybox "$dir/bin/$applet"; done
image busybox:local "$dir" 'CMD ["sh"]'
dir=$(context pause)
(cd "$here/modules/pause" && go build -trimpath -ldflags "-s -w" -o "$dir/usr/local/bin/pause" .)
image "$(image_of pause)" "$dir" 'ENTRYPOINT ["pause"]'
# kube-proxy needs iptables and nftables with their extensions and shared libraries.
dir=$(context kube-proxy "$kube_bin/kube-proxy")
mkdir -p "$dir/run"
for file in /usr/sbin/{xtables-nft-multi,xtables-legacy-multi,conntrack,nft} $(cd "$root" && find usr/lib/x86_64-linux-gnu/xtables -name '*.so' -printf '/%p '); do
  install -D "$root$file" "$dir$file"
  chroot "$root" ldd "$file" | grep -o '/[^ ]*'
done | sort -u | while read -r lib; do install -D "$root$lib" "$dir$lib"; done
for link in iptables iptables-save iptables-restore ip6tables ip6tables-save ip6tables-restore; do
  ln -sf xtables-nft-multi "$dir/usr/sbin/$link"
done
image "$(image_of kube-proxy)" "$dir"

# --- import the images into the containerd store, and create the node image ---
log "importing the images"
run=$(mktemp -d)
cat >"$run/config.toml" <<TOML
version = 3
root = "$root/var/lib/containerd"
state = "$run/state"
disabled_plugins = ["io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime", "io.containerd.grpc.v1.cri", "io.containerd.snapshotter.v1.erofs", "io.containerd.nri.v1.nri"]
[grpc]
address = "$run/containerd.sock"
[ttrpc]
address = "$run/ttrpc.sock"
TOML
"$bin/containerd" -c "$run/config.toml" >"$cache/containerd.log" 2>&1 &
pid=$!
trap 'kill $pid 2>/dev/null || true' EXIT
for _ in $(seq 50); do [ -S "$run/containerd.sock" ] && break; sleep 0.2; done
for tar in "$images"/*.tar; do
  "$bin/ctr" -a "$run/containerd.sock" -n k8s.io images import --label=io.cri-containerd.pinned=pinned --no-unpack --digests "$tar" >>"$cache/containerd.log" 2>&1
done
kill $pid; wait $pid || true
trap - EXIT

log "creating $tag"
tar -C "$root" -c . | docker import - "$tag-root" >/dev/null
printf 'FROM %s\nENV container=docker\nSTOPSIGNAL SIGRTMIN+3\nENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]\n' "$tag-root" |
  docker build -q -t "$tag" - >/dev/null 2>"$cache/docker-build.log"
rm -rf "$root" "$images" "$cache/context"
echo "$tag"
