package topology

import (
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/genesis"
)

// WithReplicaNames returns a spec whose validators have the names that they have on the network of g, which
// is nil for a new network. On networks of protocol version 0 the first replica is NAME-0 instead of NAME.
// Another name would replace its keys. The argument is not changed.
func WithReplicaNames(spec *v1alpha1.PosNetworkSpec, g *genesis.Genesis) *v1alpha1.PosNetworkSpec {
	if g == nil || g.Version() > 0 {
		return spec
	}

	named := *spec
	named.Validators = nil

	for _, v := range spec.Validators {
		if v.Replicas == nil {
			named.Validators = append(named.Validators, v)
			continue
		}

		for i := range int(*v.Replicas) {
			replica := v
			replica.Name = v.Name + "-" + strconv.Itoa(i)
			replica.Replicas = nil
			named.Validators = append(named.Validators, replica)
		}
	}

	return &named
}
