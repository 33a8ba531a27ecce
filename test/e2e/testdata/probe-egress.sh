# probe-egress.sh RULES POD TARGET... tries nftables rules in three new network namespaces, without a link to any other:
#
#   pod (address POD) --- cni0 node eth0 --- outside (has each address TARGET)
#
# The node and the pod each send a UDP and a TCP packet to each target. Then the script prints all counters as JSON.
set -euo pipefail
rules=$1 pod=$2 targets=("${@:3}")

trap 'for name in node pod outside; do ip netns delete "probe-$name"; done' EXIT
inside() { ip netns exec "probe-$1" "${@:2}"; }
for name in node pod outside; do
  ip netns add "probe-$name"
  inside $name ip link set lo up
done

# connect NAMESPACE ADDRESS INTERFACE links a namespace to an interface of the node, which is its gateway.
connect() {
  inside node ip link add "$3" up type veth peer name uplink netns "probe-$1"
  inside node ip address add 198.18.0.1 peer "$2" dev "$3"

  inside "$1" ip link set uplink up
  inside "$1" ip address add "$2" peer 198.18.0.1 dev uplink
  inside "$1" ip route add default via 198.18.0.1
}
connect pod "$pod" cni0
connect outside 198.18.0.2 eth0

inside node ip route add default via 198.18.0.2
inside node sysctl --quiet net.ipv4.ip_forward=1
inside node nft --file - <<<"$rules"

inside outside nft --file - <<NFT
table ip outside {
  counter arrived {}
  chain input { type filter hook input priority filter; th dport 443 counter name arrived; }
}
NFT

for target in "${targets[@]}"; do
  inside outside ip address add "$target" dev lo
  for sender in node pod; do
    for protocol in udp tcp; do
      inside $sender timeout 20 bash -c "echo >/dev/$protocol/$target/443" 2>/dev/null || true
    done
  done
done

inside node nft --json list counters
inside outside nft --json list counters
