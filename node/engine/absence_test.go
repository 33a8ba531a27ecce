package engine

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// noticeTime is how soon a node must report an absence.
const noticeTime = 12 * time.Second

func (n *testNode) fullStatus() message.Status {
	s, err := n.Status(n.cluster.t.Context())
	if err != nil {
		n.cluster.t.Fatal(err)
	}
	return s
}

// commitFor makes a block per second through the first node.
func (w *testCluster) commitFor(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); advanceTime(time.Second) {
		w.commitBlocks(1, 0)
	}
}

func dropOwnVotes(kinds ...types.VoteKind) func(*testNode) func() {
	return func(n *testNode) func() {
		n.links.setDropMessage(func(_ *testNode, kind p2p.Kind, payload []byte) bool {
			vote, err := types.DecodeVote(payload)
			return kind == p2p.KindVote && err == nil && slices.Contains(kinds, vote.Kind)
		})
		return func() { n.links.setDropMessage(nil) }
	}
}

func blockMainLoop(n *testNode) func() {
	done := make(chan struct{})
	n.enqueueCall(func() { <-done })

	return func() { close(done) }
}

func TestConnectedValidatorThatCannotVote(t *testing.T) {
	suitetest.Long(t)

	for name, tt := range map[string]struct {
		impair func(*testNode) (repair func())
		want   message.AbsenceReason
	}{
		"its disk hangs":       {blockMainLoop, message.AbsentBehind},
		"it sends no votes":    {dropOwnVotes(types.Prevote, types.Precommit), message.AbsentSilent},
		"it sends no prevotes": {dropOwnVotes(types.Prevote), message.AbsentSilent},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newTestCluster(t, []uint64{1, 1, 1, 1}, nil)
				w.commitFor(2 * time.Second)

				repair := tt.impair(w.nodes[3])
				w.commitFor(noticeTime)
				if s := w.nodes[0].fullStatus(); len(s.Absent) != 1 || s.Absent[0].Reason != tt.want || s.Halt != nil {
					t.Errorf("got %+v and the halt %v, want v3 as %s", s.Absent, s.Halt, tt.want)
				}

				w.stop(2)
				w.mint(0, openAccount(t, 1), 1)
				for range 3 {
					if halt := w.nodes[0].fullStatus().Halt; halt == nil || !strings.Contains(halt.Message, "v3") {
						t.Errorf("got the halt %v, want one that names v3", halt)
					}
					advanceTime(5 * time.Second)
				}

				repair()
				w.waitSettled(0, 1, 3)
				w.commitFor(2 * time.Second)
				if s := w.nodes[0].fullStatus(); s.Absent != nil || s.Halt != nil {
					t.Errorf("got %+v and the halt %v after the repair", s.Absent, s.Halt)
				}
			})
		})
	}
}

func TestHealthyValidatorIsNeverAbsent(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1, 1, 1, 1}, nil)
		expectAll := func(when string) {
			for _, n := range w.nodes {
				if absent := n.fullStatus().Absent; absent != nil {
					t.Fatalf("%s: %s reports %+v", when, n.config.Name, absent)
				}
			}
		}

		for range 4 {
			w.nodes[3].enqueueCall(func() { time.Sleep(5 * time.Second) })
			for range 7 {
				w.commitFor(time.Second)
				expectAll("on a slow host")
			}
		}

		w.stop(3)
		w.commitFor(noticeTime)
		w.start(3)
		for range 20 {
			advanceTime(time.Second)
			expectAll("on an idle chain")
		}
		if unheard := w.nodes[0].fullStatus().Unheard; unheard != nil {
			t.Errorf("an idle chain awaits the votes of %v", unheard)
		}
	})
}

func TestRestartedValidatorOwesVote(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1, 1, 1, 1}, nil)
		expect := func(when string, want ...string) {
			if got := w.nodes[0].fullStatus().Unheard; !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", when, got, want)
			}
		}

		w.commitFor(3 * time.Second)
		expect("before the restart")

		w.stop(3)
		repair := dropOwnVotes(types.Prevote, types.Precommit)(w.nodes[3])
		w.start(3)
		expect("after the restart", "v3")

		w.commitFor(noticeTime)
		advanceTime(noticeTime)
		expect("when the chain is idle", "v3")
		if absent := w.nodes[0].fullStatus().Absent; absent != nil {
			t.Errorf("an idle chain has the absences %+v", absent)
		}

		repair()
		w.commitFor(2 * time.Second)
		expect("after a vote")
	})
}
