package resources

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// The name of a StatefulSet has at most 52 characters, because Kubernetes appends a hash to it in a
// pod label. So the name of a network has at most 24, and that of a validator 27 with the number of
// its replica. The suffixes "-keys" and "-config-HASH" make the names of one kind unique within a
// network.

// StatefulSetName returns the name of a validator's StatefulSet, and of its PodDisruptionBudget if
// it is critical.
func StatefulSetName(network, validator string) string { return network + "-" + validator }

// PodName returns the name of a validator's pod.
func PodName(network, validator string) string { return StatefulSetName(network, validator) + "-0" }

// ClaimName returns the name of a validator's volume claim.
func ClaimName(network, validator string) string {
	return dataVolume + "-" + PodName(network, validator)
}

// KeysName returns the name of the Secret with a validator's keys.
func KeysName(network, validator string) string { return StatefulSetName(network, validator) + "-keys" }

// configName returns the name of the ConfigMap with a node's configuration, which depends on its
// content.
func configName(network string, node topology.Node) string {
	return StatefulSetName(network, node.Name) + "-config-" + contentHash(node.Config.Encode())
}

// PeersName returns the name of the ConfigMap with the peers file.
func PeersName(network string) string { return network + "-peers" }

// AuthorityName returns the name of the Secret with the key that signs stake changes.
func AuthorityName(network string) string { return network + "-authority" }

// GenesisName returns the name of the ConfigMap with the genesis.
func GenesisName(network string) string { return network + "-genesis" }

// NodesName returns the name of the headless Service, which provides the DNS names of pods.
func NodesName(network string) string { return network + "-nodes" }

// APIName returns the name of the Service for clients.
func APIName(network string) string { return network + "-api" }

// ServiceAccountName returns the name of the nodes' ServiceAccount.
func ServiceAccountName(network string) string { return network + "-node" }

// podHost returns the DNS name of a validator's pod, without the domain of the cluster, which the
// resolver appends.
func podHost(network *v1alpha1.PosNetwork, validator string) string {
	return PodName(network.Name, validator) + "." + NodesName(network.Name) + "." + network.Namespace + ".svc"
}
