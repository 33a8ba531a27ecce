package resources

import (
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

// Ports of a node, the same in every pod.
const (
	PortAPI     = 9000
	PortConsole = 9090 // if the console is enabled
	PortP2P     = 9100
	PortMetrics = 9464
)

// dataDirDigits of the public key are the name of the data directory. 64 bits are enough to
// distinguish the keys that use one volume.
const dataDirDigits = 16

// HostConfigs returns the addresses and paths of a network's nodes in a cluster, by validator. A
// validator with a new key gets a new data directory on the same volume, because the replay
// protection belongs to the key.
func HostConfigs(n *v1alpha1.PosNetwork, keys map[string]topology.Keys) map[string]topology.HostConfig {
	listen := config.Listen{P2P: portSuffix(PortP2P), API: portSuffix(PortAPI), Metrics: portSuffix(PortMetrics)}
	if n.Spec.Console.Enabled {
		listen.Console = portSuffix(PortConsole)
	}
	configs := make(map[string]topology.HostConfig, len(keys))
	for name, k := range keys {
		configs[name] = topology.HostConfig{
			Listen:      listen,
			DialAddress: podHost(n, name) + portSuffix(PortP2P),
			DataDir:     dataPath + "/" + k.Sign.String()[:dataDirDigits],
			PeersFile:   peersPath + "/" + PeersFile,
		}
	}
	return configs
}

// NodeAddress returns the host:port of a validator's client API within the cluster.
func NodeAddress(n *v1alpha1.PosNetwork, validator string) string {
	return podHost(n, validator) + portSuffix(PortAPI)
}

// Endpoints returns the addresses of a network within the cluster.
func Endpoints(n *v1alpha1.PosNetwork) v1alpha1.Endpoints {
	host := APIName(n.Name) + "." + n.Namespace + ".svc"
	e := v1alpha1.Endpoints{API: "ws://" + host + portSuffix(PortAPI) + "/ws"}
	if n.Spec.Console.Enabled {
		e.Console = host + portSuffix(PortConsole)
	}
	return e
}

func portSuffix(number int) string { return ":" + strconv.Itoa(number) }
