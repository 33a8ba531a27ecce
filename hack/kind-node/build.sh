#!/usr/bin/env bash
# Builds a kind node image without a container registry. Kubernetes comes from conda-forge if micromamba is
# installed, and otherwise from its source, in a newer version. CoreDNS and the storage provisioner are compiled.
# The rest comes from Debian.
#
#   build.sh                 builds the image and prints its tag on the last line
#   build.sh programs NAME…  builds etcd or programs of Kubernetes, such as kube-apiserver, into bin of the cache
#   build.sh control-plane   the same as hack/control-plane.sh
#   build.sh tag             prints the tag of the image, or fails if none is built from these sources
#
# The results are cached in $KIND_NODE_CACHE (default ~/.cache/kind-node). Delete that directory to
# rebuild everything. Concurrent runs wait for each other.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
cache=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}
bin=$cache/bin
kind=v0.34.0
source_version=v1.36.3
conda_version=1.34.3
conda_packages=(kubernetes-{server,node,client}=$conda_version)

source "$here/../conda.sh"

# tag_of VERSION prints the tag for a version of Kubernetes. It ends with a checksum of this directory, so that an image
# of other sources is not used.
tag_of() {
  local checksum
  checksum=$(cd "$here" && find . -type f ! -name '*.md' ! -name cluster.yaml -exec cksum {} + | LC_ALL=C sort | cksum)
  printf 'kind-node:%s-%08x\n' "$1" "${checksum%% *}"
}

built_tag() {
  local tag
  for tag in "$(tag_of v$conda_version)" "$(tag_of $source_version)"; do
    docker image inspect "$tag" >/dev/null 2>&1 && echo "$tag" && return
  done
  return 1
}

[ "${1:-}" = tag ] && { built_tag; exit; }
[ "${1:-}" = control-plane ] && exec bash "$here/../control-plane.sh"
mkdir -p "$bin"

# log prints a message and the time since the start.
log() { printf 'kind-node: %dm%02ds %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*" >&2; }

# Tests of several packages may run this script concurrently.
if command -v flock >/dev/null; then
  exec 9>"$cache/lock"
  flock -n 9 || { log "waiting for another build"; flock 9; }
fi

# go_build MODULE OUTPUT LDFLAGS PACKAGE... uses the caller's GOFLAGS, to share compiled packages with the main module.
go_build() {
  CGO_ENABLED=0 go build -C "$here/modules/$1" -buildvcs=false -trimpath -o "$2" -ldflags "-s -w $3" "${@:4}" \
    2> >(grep -v '^go: downloading' >&2)
}

# build_programs NAME... builds etcd or programs of Kubernetes, unless they exist.
build_programs() {
  local name version=k8s.io/component-base/version
  local stamp="-X $version.gitVersion=$source_version -X $version.gitMajor=1 -X $version.gitMinor=36 -X $version.gitTreeState=clean"

  for name in "$@"; do
    [ -x "$bin/$name" ] && continue
    log "building $name"
    case $name in
    etcd) go_build etcd "$bin/$name.part" "" . ;;
    *) go_build kubernetes "$bin/$name.part" "$stamp" "k8s.io/kubernetes/cmd/$name" ;;
    esac
    mv "$bin/$name.part" "$bin/$name"
  done
}

if [ "${1:-}" = programs ]; then
  build_programs "${@:2}"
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
  build_programs kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet kubeadm kubectl
  kube=$source_version
  kube_bin=$bin
fi
tag=$(tag_of "$kube")

built_tag && exit 0

root=$cache/root
context=$cache/context
images=$cache/images
rm -rf "$root" "$context" "$images"
mkdir -p "$images"

# image_of COMPONENT prints the name of the image that kubeadm expects.
image_of() { "$kube_bin/kubeadm" config images list --kubernetes-version "$kube" | grep "/$1:"; }

# These words before a program of the node run it on the host, whose C library can be older.
with_node_libraries=("$root/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2" --library-path "$root/lib/x86_64-linux-gnu")
ctr() { "${with_node_libraries[@]}" "$root/usr/bin/ctr" "$@"; }

# It warns on each call that /proc is not mounted.
systemctl() { chroot "$root" systemctl "$@" 2>"$cache/systemctl.log" || { cat "$cache/systemctl.log" >&2; return 1; }; }

# --- Debian packages of the node, and the programs that Debian lacks -------
log "installing Debian, and building CoreDNS and the storage provisioner"
go_build addons "$bin/" "" ./coredns github.com/rancher/local-path-provisioner &
compiler=$!

packages=systemd,dbus,conntrack,iptables,nftables,iproute2,ethtool,kmod,e2fsprogs,ca-certificates,curl,jq,procps
packages+=,runc,containerd,containernetworking-plugins,etcd-server,catatonit,busybox-static
if ! debootstrap --variant=minbase --include=$packages trixie "$root" >"$cache/debootstrap.log" 2>&1; then
  log "installing Debian failed: $(tail -n 1 "$cache/debootstrap.log"); see $cache/debootstrap.log"
  wait
  exit 1
fi
rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/* "$root"/usr/share/{locale,man}
wait $compiler

# --- kind's own entrypoint, units and containerd configuration -------------
files=$(cd "$here" && go mod download -json sigs.k8s.io/kind@$kind | jq -r .Dir)/images/base/files
cp -r --no-preserve=mode,ownership "$files/." "$root/"
chmod 755 "$root"/usr/local/bin/* "$root"/kind/bin/*
install -m 755 "$kube_bin"/{kubelet,kubeadm,kubectl} "$root/usr/bin/"
ln -s /usr/bin/containerd "$root/usr/local/bin/"
mkdir -p "$root/etc/cni/net.d" "$root/etc/kubernetes/manifests" "$root/kind/manifests"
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
systemctl enable -q kubelet.service containerd.service undo-mount-hacks.service
systemctl mask -q systemd-binfmt.service
ctr oci spec |
  jq '.hooks.createContainer[.hooks.createContainer|length] |= . + {"path": "/kind/bin/mount-product-files.sh"} | del(.process.rlimits)' \
    >"$root/etc/containerd/cri-base.json"

# --- keep the traffic of the cluster on the node ---------------------------
install -m 644 "$here/egress.nft" "$root/etc/"
install -m 644 "$here/egress-guard.service" "$root/etc/systemd/system/"
systemctl enable -q egress-guard.service
systemctl mask -q nftables.service # it deletes all rules

# Only Docker Desktop knows this name. Any other Docker would forward the query to the resolver of the host.
sed -i "s/getent \(ahostsv4 'host.docker.internal'\)/getent --service files \1/" "$root/usr/local/bin/entrypoint"

# --- images of the cluster components --------------------------------------
# add_programs FILE... adds programs of the host to the next image.
add_programs() {
  install -D -t "$context/usr/local/bin" "$@"

  # The programs of conda-forge are position-independent, and need the loader.
  install -D "$root/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2" "$context/lib64/ld-linux-x86-64.so.2"
}

# add_debian_files PATH... adds programs or libraries of the node to the next image, with the libraries that they need.
add_debian_files() {
  local file
  for file in $({ printf '%s\n' "$@"; chroot "$root" ldd "$@" 2>/dev/null | grep -o '/[^ :]*'; } | sort -u); do
    install -D "$root$file" "$context$file"
  done
}

add_shell() {
  local applet
  add_debian_files /bin/busybox
  for applet in sh mkdir rm chmod ls cat sleep nc wget ping; do
    ln -s busybox "$context/bin/$applet"
  done
}

# save_image NAME:TAG [INSTRUCTION] writes an image with the added files to the directory of images.
save_image() {
  mkdir -p "$context"/{run,tmp}
  tar -C "$context" -c . |
    docker import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' ${2:+--change "$2"} - "$1" >/dev/null
  docker save "$1" >"$images/${1//[\/:]/-}.tar"

  docker rmi "$1" >/dev/null
  rm -rf "$context"
  log "built $1"
}

for component in kube-apiserver kube-controller-manager kube-scheduler; do
  add_programs "$kube_bin/$component"
  save_image "$(image_of $component)"
done

add_shell
add_debian_files /usr/bin/etcd
install -D "$here/etcd.sh" "$context/usr/local/bin/etcd"
save_image "$(image_of etcd)"

add_programs "$bin/coredns"
save_image "$(image_of coredns)" 'ENTRYPOINT ["coredns"]'

add_programs "$bin/local-path-provisioner"
save_image local-path-provisioner:v0.0.30 'ENTRYPOINT ["local-path-provisioner"]'

add_shell
save_image busybox:local 'CMD ["sh"]'

add_debian_files /usr/bin/catatonit
save_image "$(image_of pause)" 'ENTRYPOINT ["catatonit", "-P"]'

# kube-proxy needs nftables, and iptables with its extensions.
extensions=("$root"/usr/lib/x86_64-linux-gnu/xtables/*.so)
add_programs "$kube_bin/kube-proxy"
add_debian_files /usr/sbin/{xtables-nft-multi,xtables-legacy-multi,conntrack,nft} "${extensions[@]#"$root"}"
for link in ip{,6}tables{,-save,-restore}; do
  ln -s xtables-nft-multi "$context/usr/sbin/$link"
done
save_image "$(image_of kube-proxy)"

# --- import the images into the containerd store, and create the node image ---
log "importing the images"
run=$(mktemp -d)
cat >"$run/config.toml" <<TOML
version = 2
root = "$root/var/lib/containerd"
state = "$run/state"
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
[grpc]
address = "$run/containerd.sock"
TOML
"${with_node_libraries[@]}" "$root/usr/bin/containerd" -c "$run/config.toml" >"$cache/containerd.log" 2>&1 &
pid=$!
trap 'kill $pid 2>/dev/null || true' EXIT

for _ in $(seq 300); do
  [ -S "$run/containerd.sock" ] && break
  sleep 0.2
done
for tar in "$images"/*.tar; do
  ctr -a "$run/containerd.sock" -n k8s.io images import --no-unpack --digests "$tar" >/dev/null
done

kill $pid
wait $pid || true
trap - EXIT

log "creating $tag"
tar -C "$root" -c . | docker import - "$tag-root" >/dev/null
printf 'FROM %s\nENV container=docker\nSTOPSIGNAL SIGRTMIN+3\nENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]\n' "$tag-root" |
  docker build -q -t "$tag" - >/dev/null 2>"$cache/docker-build.log" || { cat "$cache/docker-build.log" >&2; exit 1; }
docker rmi "$tag-root" >/dev/null
rm -rf "$root" "$images" "$run"
echo "$tag"
