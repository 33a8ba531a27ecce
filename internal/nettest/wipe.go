package nettest

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// wipeGuard postpones the wipe of a step while it may delete the last copy of a block or an event. The nodes keep running
// meanwhile, so that others can fetch the blocks from them. The reason is the evidence of the step's check.
//
// A test cannot accept a loss. A refusal counts against the step's time limit, because a peer with a copy may still return.
type wipeGuard struct{ *view }

// decide postpones the wipe of a step that has not started, or lets it proceed. It ends the test if no wait can help.
func (g wipeGuard) decide() outcome {
	current, s := g.step()
	if len(current.Wipe) == 0 {
		return outcome{}
	}

	d := g.deletion()
	d.Nodes = slices.DeleteFunc(d.Nodes, func(n archive.Holder) bool { return slices.Contains(s.Wiped, n.Name) })

	guard := archive.Guard{Blocks: g.loadWatch(), Head: archive.HeadWatch{Since: s.RequestTime.Time, Height: uint64(s.FromHeight)}}
	decision := guard.Decide(d, g.Time)
	g.storeWatch(guard.Blocks)

	g.check(s.Name, testfault.Wipe).Evidence = decision.Reason
	s.LostBlocks = decision.Loss.Describe(archive.Gap.DescribeRisk)
	if decision.Action == archive.Wait {
		s.ConfirmTime = *g.now() // the time limit of the step's faults begins when the blocks are copied, or have stalled
	}

	_, losesEvents := decision.Loss.Find(func(gap archive.Gap) bool { return gap.IsOfEvents })
	mayGetCopy := slices.ContainsFunc(d.Peers, func(peer archive.Holder) bool { return peer.Status == nil })
	if losesEvents && !mayGetCopy {
		const remedy = "; keep all blocks from the start with storage.keepBlocks: 0, or wipe fewer nodes"
		return outcome{verdict: v1alpha1.VerdictError, message: "not wiped: " + decision.Reason + remedy}
	}
	return outcome{}
}

// loadWatch returns the archive.Watch in the status of the step.
func (g wipeGuard) loadWatch() archive.Watch {
	_, s := g.step()
	if b := s.Backfill; b != nil {
		return archive.Watch{Since: b.Time.Time, Position: uint64(b.Position), IsIdle: b.Idle}
	}
	return archive.Watch{}
}

func (g wipeGuard) storeWatch(w archive.Watch) {
	_, s := g.step()

	s.Backfill = nil
	if !w.Since.IsZero() {
		s.Backfill = &v1alpha1.TestBackfill{Time: metav1.NewMicroTime(w.Since), Position: toInt64(w.Position), Idle: w.IsIdle}
	}
}

// isFetching reports whether wiped nodes still get older blocks, so that the step may exceed its time limit.
func (g wipeGuard) isFetching() bool {
	_, s := g.step()

	return s.Backfill != nil && g.Time.Sub(s.Backfill.Time.Time) < archive.StallTimeout
}

// review decides again until the whole wipe is ordered. From then on, a driver may be deleting the data.
func (g wipeGuard) review() outcome {
	current, _ := g.step()
	_, isPostponed := postponedWipe(g.status)
	isSpared := func(name string) bool { return slices.Contains(spared(g.status), name) }

	if isPostponed || slices.ContainsFunc(current.Wipe, isSpared) {
		return g.decide()
	}
	return outcome{}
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

// findRestored is the effect of a wipe whose nodes have caught up: they also need the older blocks that their peers offer.
func (g wipeGuard) findRestored(names []string) (evidence string, isRestored bool) {
	watch := g.loadWatch()
	lacking := watch.Update(archive.PlanRestoration(g.deletion()), g.Time)
	g.storeWatch(watch)

	if gap, isAwaited := lacking.Awaited(); isAwaited && gap.IsStalled {
		return gap.DescribeStall(), false
	} else if isAwaited {
		return gap.DescribeWait(), false
	}
	if issue, isFound := g.findShortened(); isFound {
		return issue, false
	}

	result := testfault.ListNames(names) + " started without data and caught up"
	parts := []string{result, lacking.Describe(archive.Gap.DescribeLack)}

	return strings.Join(without(parts, []string{""}), "; "), true
}

// findShortened describes a wiped archive that has caught up without its oldest blocks. That is expected only if the
// blocks were left to an archive that began at a snapshot itself.
func (g wipeGuard) findShortened() (issue string, isFound bool) {
	d := g.deletion()
	hasPartialArchive := slices.ContainsFunc(d.Peers, func(n archive.Holder) bool {
		return n.Status != nil && n.Status.EarliestHeight > 1 && n.KeepsAllBlocks()
	})

	for _, w := range testfault.WipedArchives(d) {
		needsAll := w.IsComplete || !hasPartialArchive
		if s := g.Nodes[w.Name].Status; needsAll && s != nil && s.EarliestHeight > 1 {
			return fmt.Sprintf("%s has not got blocks 1 to %d back", w.Name, s.EarliestHeight-1), true
		}
	}
	return "", false
}

func (g wipeGuard) deletion() archive.Deletion {
	current, _ := g.step()
	head := max(g.status.Network.Height, g.Network.Status.Height)
	keepBlocks := ptr.Deref(g.Network.Spec.Storage.KeepBlocks, 0)

	return testfault.Deletion(current.faults, g.holders(), uint64(head), uint64(keepBlocks))
}

func (g wipeGuard) holders() (nodes []archive.Holder) {
	for _, v := range topology.Validators(&g.Network.Spec) {
		n, responds := g.Nodes[v.Name]
		if responds && n.Status == nil { // a driver need not pass the responses on
			n.Status = &message.Status{Height: uint64(g.row(v.Name).Height), KeepBlocks: v.KeepBlocks, Ready: n.IsCaughtUp}
		}

		h := archive.Holder{Node: archive.Node{Name: v.Name, Status: n.Status, IsArchive: v.KeepBlocks == 0}}
		for _, last := range g.Network.Status.ValidatorStatuses {
			if last.Name == v.Name {
				h.LastOldest = uint64(last.OldestBlock)
				h.LastHeight = uint64(last.Height)
				h.ExecutedFrom = uint64(last.ExecutedFrom)
			}
		}
		if responds {
			h.Backfill = archive.BackfillOf(n.Status)
			h.ExecutedFrom = n.Status.FirstExecutedHeight()
		}
		nodes = append(nodes, h)
	}
	return nodes
}
