package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// outweigh gives a validator nearly all the stake.
func (w *testCluster) outweigh(i int) {
	w.changeStake(0, i, 100_000)
	w.waitFor("it is a quorum", func() bool {
		w.commitBlocks(1, 0, i)

		view := w.nodes[i].chain.View()
		defer view.Close()
		validators := view.State().Validators(view.State().Height() + 1)
		v, _ := validators.ByKey(w.nodes[i].key())
		return validators.IsQuorum(v.Stake)
	})
}

// expectWaitingFor checks that wiped nodes wait for a stopped one beyond all timeouts, and then continue its chain.
func (w *testCluster) expectWaitingFor(stopped int, wiped ...int) {
	w.t.Helper()
	advanceTime(20 * time.Second)

	for _, i := range wiped {
		s, err := w.nodes[i].Status(w.t.Context())
		if err != nil || s.Voting || s.Ready || !strings.Contains(s.Warning, fmt.Sprintf("the chain of v%d:", stopped)) {
			w.t.Fatalf("node %d: voting %v, ready %v, warning %q: %v", i, s.Voting, s.Ready, s.Warning, err)
		}
	}

	w.start(stopped)
	for _, i := range wiped {
		w.waitFor("it votes", func() bool { return w.status(i).Voting })
		w.commitBlocks(1, stopped, i)
		w.expectNoConflict(i)
	}
}

func TestWipedFoundersWaitForLaterValidators(t *testing.T) {
	withAndWithoutStaking(t, []uint64{1000, 1000}, func(_ *testing.T, w *testCluster) {
		w.addFullNode()
		w.addFullNode()
		w.startAll()
		w.outweigh(3)
		w.changeStake(0, 2, 1000)
		w.commitBlocks(2, 0, 3)

		w.stop(3)
		w.wipe(0, 1, 2)
		w.expectWaitingFor(3, 0, 1, 2)
	})
}

// After their restart, the wiped validators have the same blocks as a peer that has lost nothing.
func TestWipedFormerQuorumDoesNotContinueAPrefix(t *testing.T) {
	withAndWithoutStaking(t, fourEqual, func(_ *testing.T, w *testCluster) {
		w.startAll()
		w.commitBlocks(3, 0, 1, 2, 3)
		w.stop(2)
		w.outweigh(3)

		w.stop(3)
		w.wipe(0, 1)
		w.start(2)
		w.waitHeight(3, 0, 1)
		for i := range 2 {
			w.stop(i)
			w.start(i)
		}

		w.expectWaitingFor(3, 0, 1)
	})
}

func TestWipedValidatorsWaitForASilentFullNode(t *testing.T) {
	withAndWithoutStaking(t, []uint64{1000, 1000}, func(_ *testing.T, w *testCluster) {
		w.addFullNode()
		w.startAll()
		w.commitBlocks(3, 0, 1, 2)

		w.stop(2)
		w.wipe(0, 1)
		w.expectWaitingFor(2, 0, 1)
	})
}

func TestWipedValidatorReturnsOnAnIdleChainWithoutSomePeers(t *testing.T) {
	suitetest.Long(t)

	for _, blocks := range []int{0, 3} {
		withAndWithoutStaking(t, fourEqual, func(_ *testing.T, w *testCluster) {
			w.addFullNode()
			w.startAll()
			advanceTime(2 * time.Second)
			w.commitBlocks(blocks, 0, 1, 2, 3)

			w.stop(3)
			w.stop(4)
			w.wipe(1)
			w.waitFor("it votes", func() bool { return w.status(1).Voting })
			w.commitBlocks(2, 0, 1, 2)
		})
	}
}

// These three cannot tell a first start from the loss of their disks.
func TestWipedQuorumOfTheGenesisAssumesNoFirstStart(t *testing.T) {
	withAndWithoutStaking(t, fourEqual, func(_ *testing.T, w *testCluster) {
		w.startAll()
		w.outweigh(3)

		w.stop(3)
		w.wipe(0, 1, 2)
		w.expectWaitingFor(3, 0, 1, 2)
	})
}

// On an idle chain, a restored validator may sign nothing before its next restart.
func TestRestoredValidatorsVoteAfterARestart(t *testing.T) {
	withAndWithoutStaking(t, fourEqual, func(t *testing.T, w *testCluster) {
		w.startAll()
		w.wipe(0, 1)
		w.waitFor("they vote", func() bool { return w.status(0).Voting && w.status(1).Voting })

		w.stop(3)
		for i := range 2 {
			w.stop(i)
			if w.start(i); !w.status(i).Voting {
				t.Fatalf("node %d waits again", i)
			}
		}
	})
}
