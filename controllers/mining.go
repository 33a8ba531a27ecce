package controllers

import (
	"slices"

	"github.com/posnet/posnet/internal/control/mining"
)

// miningNetwork returns the nodes that get orders to mine. It is empty if the operator cannot sign them.
func (r *Reconciler) miningNetwork(s *observedState, d *desiredState) mining.Network {
	if g := s.keys.Genesis; g == nil || s.keys.Authority.Public() != g.Authority {
		return mining.Network{}
	}

	network := mining.Network{ID: s.networkID(), Authority: s.keys.Authority}
	for _, n := range d.topology.Nodes {
		node := mining.Node{Name: n.Name, Key: n.Keys.Sign}
		if pod := s.cluster.Pods[n.Name]; pod != nil {
			node.Address = r.podAddress(pod)
		}
		node.IsStopped = slices.Contains(d.actions.Stop, n.Name)
		network.Nodes = append(network.Nodes, node)
	}
	return network
}
