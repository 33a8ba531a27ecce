package conditions

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

// stakes are the effective stakes at the current height, or those of the spec until a node has
// reported them.
type stakes struct {
	total      uint64
	validators map[string]message.Validator // by the name of the node
}

// newStakes finds the chain's entries of nodes. A node with another key than the validator of its name
// has none.
func newStakes(nodes []Node, chain *message.Validators) stakes {
	s := stakes{validators: map[string]message.Validator{}}
	for _, n := range nodes {
		if chain == nil {
			s.validators[n.Name] = message.Validator{EffectiveStake: n.Stake}
			s.total += n.Stake
			continue
		}
		isNode := func(v message.Validator) bool { return v.Name == n.Name && (n.Status == nil || n.Status.Key == v.Key) }
		if i := slices.IndexFunc(chain.Validators, isNode); i >= 0 {
			s.validators[n.Name] = chain.Validators[i]
		}
	}
	if chain != nil {
		for _, v := range chain.Validators {
			s.total += v.EffectiveStake
		}
	}
	return s
}

func (s stakes) stakeOf(n *Node) uint64 { return s.validators[n.Name].EffectiveStake }

// isFullNode reports whether a node has no stake, neither in the spec nor on the chain.
func (s stakes) isFullNode(n *Node) bool { return n.Stake == 0 && s.stakeOf(n) == 0 }

// confirmedHead returns the node with the greatest height that nodes with more than a third of
// the stake report: one of them is honest. Nodes that are catching up do not count. If the others
// have too little stake, it returns the node with the greatest height.
func (s stakes) confirmedHead(nodes []Node) *Node {
	var ready, all []*Node
	for i := range nodes {
		if n := &nodes[i]; n.Status != nil {
			if all = append(all, n); n.Status.Ready {
				ready = append(ready, n)
			}
		}
	}
	byHeight := func(a, b *Node) int { return cmp.Compare(b.Status.Height, a.Status.Height) }
	slices.SortStableFunc(ready, byHeight)
	var sum uint64
	for _, n := range ready {
		if sum += s.stakeOf(n); quorum.ExceedsThird(sum, s.total) {
			return n
		}
	}
	if len(all) == 0 {
		return nil
	}
	return slices.MinFunc(all, byHeight)
}

// ConfirmedHead returns the node whose reports about the whole network count: the one with the
// confirmed height. validators are those of the chain; nil: unknown, the stakes of the spec count.
// It returns nil if no node responds.
func ConfirmedHead(nodes []Node, validators *message.Validators) *Node {
	return newStakes(nodes, validators).confirmedHead(nodes)
}
