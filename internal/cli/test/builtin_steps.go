package test

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

// sampleFirstNode is the first node of the sample. Its steps stop the other nodes only to halt the chain.
const sampleFirstNode = "alice"

// withSpareFirstNode returns a network whose first node can accept payments during a halt. A first validator that is a
// quorum by itself moves to the end. If it is the only node, a full node takes its place.
func withSpareFirstNode(n *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	nodes := topology.Validators(&n.Spec)
	if !quorum.IsReached(nodes[0].Stake, totalStake(nodes)) {
		return n
	}

	n = n.DeepCopy()
	first := n.Spec.Validators[0]
	others := n.Spec.Validators[1:]
	if len(others) == 0 {
		gateway := v1alpha1.Validator{Name: "gateway", Region: first.Region}
		if first.Name == gateway.Name {
			gateway.Name = "full-node"
		}
		others = append(others, gateway)
	}
	n.Spec.Validators = slices.Concat(others, []v1alpha1.Validator{first})

	return n
}

// adaptSteps gives the roles in the steps of the sample to the nodes of a result of withSpareFirstNode.
func adaptSteps(sample []v1alpha1.TestStep, spec *v1alpha1.PosNetworkSpec) (steps []v1alpha1.TestStep) {
	names := topology.ValidatorNames(spec)
	first := []string{names[0]}
	halting := haltingValidators(spec)

	for _, s := range sample {
		switch {
		case slices.Contains(s.Stop, sampleFirstNode):
			s.Stop = slices.Concat(first, halting)
		case len(s.Stop) > 0:
			s.Stop = halting
		case len(s.Disconnect) > 0:
			s.Name = names[0] + " is cut off"
			s.Disconnect = first
			if len(names) == 2 { // no link is left
				s.Delay = nil
			}
		}

		if len(s.Stop) < len(names) { // one node must keep the payments, and stay reachable at POSNET_URL
			steps = append(steps, s)
		}
	}

	return steps
}

// stakingHaltPercent is the share of the stake that a halt stops with staking, if possible. Exactly a third would no
// longer be enough after the first reward.
const stakingHaltPercent = 40

// haltingValidators returns validators without which the chain halts. It spares the first node, and then as many as it
// can in their order: of the stakes 30, 27, 23 and 20, it returns the last two.
func haltingValidators(spec *v1alpha1.PosNetworkSpec) (names []string) {
	nodes := topology.Validators(spec)
	total := totalStake(nodes)
	halts := func(stake uint64) bool {
		if spec.Staking != nil {
			return 100*stake >= stakingHaltPercent*total
		}
		return quorum.IsBlockedBy(stake, total)
	}

	stopped := total - nodes[0].Stake
	for _, v := range nodes[1:] {
		if v.Stake == 0 || halts(stopped-v.Stake) {
			stopped -= v.Stake
		} else {
			names = append(names, v.Name)
		}
	}

	return names
}

// maxPaymentDelay is how long a builder rule may hold back a payment. It is below the timeouts that tests usually set.
const maxPaymentDelay = 3 * time.Second

// commitsSinglePayment reports whether a payment soon gets a block without other records. With the rule
// "pool.size >= 3", it does not.
func commitsSinglePayment(spec *v1alpha1.PosNetworkSpec) bool {
	single := blockbuilder.Inputs{Height: 1, Size: 1, Bytes: 1, Age: maxPaymentDelay, Idle: maxPaymentDelay}

	return slices.ContainsFunc(topology.Validators(spec), func(v topology.Validator) bool {
		rule, err := blockbuilder.Compile(v.Builder.When)
		if err != nil || v.Stake == 0 {
			return false
		}

		holds, err := rule.Eval(single)
		return holds && err == nil
	})
}

func totalStake(nodes []topology.Validator) (total uint64) {
	for _, v := range nodes {
		total += v.Stake
	}
	return total
}
