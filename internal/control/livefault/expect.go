package livefault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// expect says what happens under all faults of the plan, and then under one of them.
func (p Plan) expect(f testfault.Fault) string {
	outlook, continues := p.outlook()
	parts := []string{outlook}

	switch {
	case !continues:
	case f.Field == testfault.Equivocate && p.network.Spec.Staking != nil:
		parts = append(parts, "a block with the evidence slashes and bans "+testfault.ListNames(f.Validators))
	case f.Command.Expect != "":
		parts = append(parts, f.Command.Expect)
	}

	return strings.Join(parts, "; ")
}

// outlook says whether the chain continues, and without whom.
func (p Plan) outlook() (text string, continues bool) {
	n := p.network
	groups := testfault.Apply(p.faults, n.names()).Groups()
	silent := testfault.Listed(p.faults, testfault.Withhold)

	// Voting is no criterion: the fault itself makes nodes fall behind.
	var total uint64
	stakes := map[int]uint64{}
	votes := func(name string) bool {
		v := n.status(name)
		return groups[name] > 0 && conditions.IsPresent(v) && !slices.Contains(silent, name)
	}
	for _, v := range n.weights() {
		total += v.Stake
		if votes(v.Name) && v.Stake > 0 {
			stakes[groups[v.Name]] += v.Stake
		}
	}

	for group, stake := range stakes {
		if !quorum.IsReached(stake, total) { // at most one has it
			continue
		}

		isMember := func(name string) bool { return votes(name) && groups[name] == group }
		if converge.Liveness(&n.Status, func(v v1alpha1.ValidatorStatus) bool { return isMember(v.Name) }).LacksProposer() {
			return "the validators that vote are new and cannot propose yet: the chain halts", false
		}
		return p.describeQuorum(isMember) + n.warnOfEdit(isMember), true
	}

	switch {
	case len(testfault.Listed(p.faults, testfault.Cut)) > 0:
		return "no group has a quorum in both directions: the chain can halt", false
	case len(stakes) > 1:
		return "no group has a quorum: the chain halts", false
	}
	return "the validators that vote have no quorum: the chain halts", false
}

// warnOfEdit returns a clause if a group is no quorum with the stakes of the spec. The control loop holds back such a
// change, but cannot withdraw one that it has submitted. With staking, the chain itself holds it back.
func (n Network) warnOfEdit(isMember func(name string) bool) string {
	var stake, total int64
	for _, v := range n.Status.ValidatorStatuses {
		total += v.Stake
		if isMember(v.Name) {
			stake += v.Stake
		}
	}

	if n.Spec.Staking != nil || total == 0 || quorum.IsReached(stake, total) {
		return ""
	}
	return ", unless the new stakes were submitted before the fault"
}

func (p Plan) describeQuorum(isMember func(name string) bool) string {
	var absent []string
	for _, v := range p.network.weights() {
		if v.Stake > 0 && !isMember(v.Name) {
			absent = append(absent, v.Name)
		}
	}

	switch {
	case len(absent) == 0:
		return "the chain continues"
	case testfault.Jails(&p.network.Spec):
		return fmt.Sprintf("the chain continues without %s, and jails those that miss too many blocks, unless it is idle",
			testfault.ListNames(absent))
	}
	return "the chain continues without " + testfault.ListNames(absent)
}
