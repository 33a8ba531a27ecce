package testrun

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// observeInvariants checks what must hold at every observation.
func (u *update) observeInvariants() outcome {
	equivocation := cmp.Or(u.observeEvidence(), u.findUnorderedBan())
	diverged := meta.FindStatusCondition(u.Network.Status.Conditions, v1alpha1.ConditionDiverged)

	switch {
	case u.Violation != "":
		return u.violate(u.check("", checkAgreement), u.Violation)
	case diverged != nil && diverged.Status == metav1.ConditionTrue:
		return u.violate(u.check("", checkAgreement), "two different blocks at one height: "+diverged.Message)
	case equivocation != "":
		return u.violate(u.check("", checkSignatures), equivocation)
	case u.Load != nil && u.Load.Error != "":
		return u.violate(u.check("", checkTransfers), "not every transfer was committed exactly once: "+u.Load.Error)
	}
	return outcome{}
}

// holdInvariants records that no observation has violated them, up to one to which all nodes responded.
func (u *update) holdInvariants() {
	seen := u.status.Network
	hold := func(name, evidence string) { u.record(u.check("", name), v1alpha1.CheckHeld, evidence) }

	hold(checkAgreement,
		fmt.Sprintf("the chains of %s match up to height %d", count(len(u.Nodes), "node"), seen.Height))

	if ordered := u.orderedEquivocators(); len(ordered) > 0 {
		hold(checkSignatures, "the nodes have new evidence only against "+listNames(ordered))
	} else {
		hold(checkSignatures, "no node has new evidence")
	}

	var restarts int64
	for _, n := range u.status.Nodes {
		restarts += n.Restarts
	}
	hold(checkExits, "no node crashed, and the test caused "+count(restarts, "restart"))
}

// observeEvidence counts new evidence, and describes that which the test did not order. Nodes store a
// limited number of pieces, so the heights reveal new ones. Older nodes report the number only.
func (u *update) observeEvidence() string {
	seen := u.status.Network
	ordered := u.orderedEquivocators()
	heights := u.evidenceHeights()

	var accused []string
	for _, n := range u.status.Nodes {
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
	seen.Equivocations = max(seen.Equivocations, u.storedEvidence()-seen.Evidence)

	switch {
	case len(accused) > 0:
		return "validators equivocated without an order: " + listNames(accused)
	case len(ordered) == 0 && seen.Equivocations > 0:
		return fmt.Sprintf("validators equivocated %d times", seen.Equivocations)
	}
	return ""
}

// orderedEquivocators returns those of all steps so far, because evidence can arrive after its step.
func (u *update) orderedEquivocators() []string {
	var names []string
	for i := range u.status.Steps {
		names = append(names, u.test.steps[i].Equivocate...)
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// evidenceHeights returns the greatest height at which other nodes have evidence against each validator.
func (u *update) evidenceHeights() map[string]int64 {
	heights := map[string]int64{}
	for witness, n := range u.Nodes {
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
func (u *update) storedEvidence() int64 {
	most := u.Network.Status.Evidence
	for _, n := range u.Nodes {
		if n.Status != nil {
			most = max(most, int64(n.Status.Evidence))
		}
	}
	return most
}
