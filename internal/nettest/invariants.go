package nettest

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// invariants are what must hold in every test. The nodes remember each violation, so that no observation misses it.
type invariants struct{ *view }

func (v invariants) observe() outcome {
	v.status.Network.Matches += int64(v.Ledger.Matches)
	equivocation := cmp.Or(v.observeEvidence(), v.findUnorderedBan())
	rejection := cmp.Or(accusations(v).findInvalidProposal(), accusations(v).findInvalidVote())
	diverged := meta.FindStatusCondition(v.Network.Status.Conditions, v1alpha1.ConditionDiverged)

	switch {
	case v.Violation != "":
		return v.violate(v.check("", checkAgreement), v.Violation)
	case diverged != nil && diverged.Status == metav1.ConditionTrue:
		return v.violate(v.check("", checkAgreement), "two different blocks at one height: "+diverged.Message)
	case equivocation != "":
		return v.violate(v.check("", checkSignatures), equivocation)
	case rejection != "":
		return v.violate(v.check("", checkAgreement), rejection)
	case v.Ledger.Contradiction != "":
		return v.violate(v.check("", checkAgreement), v.Ledger.Contradiction)
	case v.Load != nil && v.Load.Error != "":
		return v.violate(v.check("", checkTransfers), ownLoad+" has failed: "+v.Load.Error)
	}
	return outcome{}
}

// hold records that no observation has violated them, with a prefix for the evidence.
func (v invariants) hold(prefix string) {
	seen := v.status.Network
	hold := func(name, evidence string) { v.record(v.check("", name), v1alpha1.CheckHeld, prefix+evidence) }

	agreement := fmt.Sprintf("the chains of %s match up to height %d", printable.Count(len(v.Nodes), "node"), seen.Height)
	if seen.Matches > 0 {
		agreement += fmt.Sprintf(", and so do %d responses to clients", seen.Matches)
	}
	hold(checkAgreement, agreement)

	if ordered := v.orderedEquivocators(); len(ordered) > 0 {
		hold(checkSignatures, "the nodes have new evidence only against "+testfault.ListNames(ordered))
	} else {
		hold(checkSignatures, "no node has new evidence")
	}

	var restarts int64
	for _, n := range v.status.Nodes {
		restarts += n.Restarts
	}
	hold(checkExits, "no node crashed, and the test caused "+printable.Count(restarts, "restart"))
}

// observeEvidence counts new evidence, and describes that which the test did not order. Nodes store a
// limited number of pieces, so the heights reveal new ones. Evidence that no node lists by name counts, too.
func (v invariants) observeEvidence() string {
	seen := v.status.Network
	ordered := v.orderedEquivocators()
	heights := v.evidenceHeights()

	var accused []string
	for _, n := range v.status.Nodes {
		c := seen.Counters[n.Name]
		if heights[n.Name] <= c.EvidenceHeight {
			continue
		}

		c.EvidenceHeight = heights[n.Name]
		seen.Counters[n.Name] = c
		seen.Equivocations++
		if !slices.Contains(ordered, n.Name) {
			accused = append(accused, fmt.Sprintf("%s at height %d", n.Name, c.EvidenceHeight))
		}
	}
	seen.Equivocations = max(seen.Equivocations, v.storedEvidence()-seen.Evidence)

	switch {
	case len(accused) > 0:
		return "validators equivocated without an order: " + testfault.ListNames(accused)
	case len(ordered) == 0 && seen.Equivocations > 0:
		return fmt.Sprintf("validators equivocated %d times", seen.Equivocations)
	}
	return ""
}

// evidenceHeights returns the greatest height at which other nodes have evidence against each validator.
func (v invariants) evidenceHeights() map[string]int64 {
	heights := map[string]int64{}
	for witness, n := range v.Nodes {
		if n.Status == nil {
			continue
		}
		for _, e := range n.Status.Equivocators {
			if e.Name != witness {
				heights[e.Name] = max(heights[e.Name], toInt64(e.Height))
			}
		}
	}
	return heights
}

// storedEvidence returns the number of pieces at the node that has the most.
func (v invariants) storedEvidence() int64 {
	most := v.Network.Status.Evidence
	for _, n := range v.Nodes {
		if n.Status != nil {
			most = max(most, int64(n.Status.Evidence))
		}
	}
	return most
}

// findUnorderedBan describes bans that the test did not cause. All are new: a network with one is not ready.
func (v invariants) findUnorderedBan() string {
	ordered := v.orderedEquivocators()
	names := slices.DeleteFunc(v.nodesIn(v1alpha1.ValidatorBanned), func(name string) bool {
		return slices.Contains(ordered, name)
	})

	if len(names) == 0 {
		return ""
	}
	return "validators were banned for double signing without an order: " + testfault.ListNames(names)
}

// findLostBlocks finds a node that has returned from a stop without a block that it has reported before. It needs the
// table of the previous observation. In a cluster, a volume can get lost for other reasons.
func (v invariants) findLostBlocks() outcome {
	isWiped := func(name string) bool {
		return slices.ContainsFunc(v.status.Steps, func(s v1alpha1.TestStepStatus) bool { return slices.Contains(s.Wiped, name) })
	}

	for _, n := range v.status.Nodes {
		status := v.Nodes[n.Name].Status
		hasReturned := status != nil && (n.Step == stateStopped || n.Step == stateStarting)

		if v.Disposable && hasReturned && toInt64(status.Height) < n.Height && !isWiped(n.Name) {
			return v.violate(v.check("", checkAgreement),
				fmt.Sprintf("%s has lost blocks in its restart: it had height %d, and now has %d", n.Name, n.Height, status.Height))
		}
	}
	return outcome{}
}
