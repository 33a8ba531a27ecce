package testrun

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/networktests/testfault"
	"github.com/posnet/posnet/internal/protocol/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// wipeGuard postpones the wipe of a step while it may delete the last copy of a block. The nodes keep running
// meanwhile, so that another archive can catch up from them. The reason is the evidence of the step's check.
type wipeGuard struct{ *view }

// decide postpones the wipe of a step that has not started, or lets it proceed.
func (g wipeGuard) decide() {
	current, s := g.step()
	if len(current.Wipe) == 0 {
		return
	}

	isDone := func(w testfault.WipedArchive) bool { return slices.Contains(s.Wiped, w.Name) }
	err := testfault.CheckBlocks(slices.DeleteFunc(g.wipedArchives(), isDone))

	c := g.check(s.Name, testfault.Wipe)
	c.Evidence = ""
	if err != nil {
		c.Evidence = err.Error()
	}
}

// review decides again until the whole wipe is ordered. From then on, a driver may be deleting the data.
func (g wipeGuard) review() {
	current, _ := g.step()
	_, isPostponed := postponedWipe(g.status)
	isSpared := func(name string) bool { return slices.Contains(spared(g.status), name) }

	if isPostponed || slices.ContainsFunc(current.Wipe, isSpared) {
		g.decide()
	}
}

// postponedWipe returns why the current step must not delete data yet.
func postponedWipe(status *v1alpha1.PosTestStatus) (reason string, isPostponed bool) {
	s := &status.Steps[len(status.Steps)-1]
	c := findCheck(status, func(c *v1alpha1.TestCheck) bool { return c.Step == s.Name && c.Name == testfault.Wipe })
	if s.StartTime != nil || c == nil {
		return "", false
	}
	return c.Evidence, c.Evidence != ""
}

// exempted returns the nodes that the current step must neither stop nor wipe yet.
func (t *Test) exempted(status *v1alpha1.PosTestStatus) []string {
	if _, isPostponed := postponedWipe(status); !isPostponed {
		return spared(status)
	}

	last := len(status.Steps) - 1

	return slices.Concat(spared(status), without(t.steps[last].Wipe, status.Steps[last].Wiped))
}

// findShortened describes a wiped archive that has caught up without its oldest blocks. That is expected only if the
// blocks were left to an archive that began at a snapshot itself.
func (g wipeGuard) findShortened() (issue string, isFound bool) {
	current, _ := g.step()
	hasPartialArchive := slices.ContainsFunc(g.storedBlocks(), func(n archive.Node) bool {
		isPartial := n.Status != nil && n.Status.EarliestHeight > 1
		return isPartial && n.KeepsAllBlocks() && !slices.Contains(current.Wipe, n.Name)
	})

	for _, w := range g.wipedArchives() {
		needsAll := w.IsComplete || !hasPartialArchive
		if s := g.Nodes[w.Name].Status; needsAll && s != nil && s.EarliestHeight > 1 {
			return fmt.Sprintf("the archive %s has not got blocks 1 to %d back", w.Name, s.EarliestHeight-1), true
		}
	}
	return "", false
}

func (g wipeGuard) wipedArchives() []testfault.WipedArchive {
	current, _ := g.step()
	head := max(g.status.Network.Height, g.Network.Status.Height)

	return testfault.WipedArchives(current.faults, g.storedBlocks(), uint64(head))
}

func (g wipeGuard) storedBlocks() (nodes []archive.Node) {
	for _, v := range topology.Validators(&g.Network.Spec) {
		n, responds := g.Nodes[v.Name]
		if responds && n.Status == nil { // a driver need not pass the responses on
			n.Status = &message.Status{Height: uint64(g.row(v.Name).Height), KeepBlocks: v.KeepBlocks}
		}
		nodes = append(nodes, archive.Node{Name: v.Name, Status: n.Status, IsArchive: v.KeepBlocks == 0})
	}
	return nodes
}
