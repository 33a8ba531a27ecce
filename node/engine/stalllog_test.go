package engine

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/peering"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/types"
)

// clockSetback is how far the clocks are set back in a test. The newest block, which is genesis, is
// that far in the future.
const clockSetback = 100 * time.Second

func withClockSetBack(g *genesis.Genesis, _ []*config.Config) {
	g.Time = types.TimeOf(time.Now().Add(clockSetback))
}

// A chain continues at once after all clocks were set back, with the time of its newest block, and
// logs the cause once.
func TestClocksSetBack(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withClockSetBack)
		began := time.Now()
		w.commitBlocks(5, 0, 1, 2, 3)
		if took := time.Since(began); took > time.Second {
			t.Errorf("five blocks took %v", took)
		}
		for height := uint64(1); height <= 5; height++ {
			b, cert, err := w.nodes[0].Block(t.Context(), height)
			if err != nil {
				t.Fatal(err)
			}
			if b.Header.Time != w.genesis.Time || cert.Round != 0 {
				t.Errorf("block %d is of round %d and %v after genesis", height, cert.Round, b.Header.Time.Sub(w.genesis.Time))
			}
			if stamp := b.Records[0].Time; stamp < w.genesis.Time {
				t.Errorf("its record is of %v before the block before it", w.genesis.Time.Sub(stamp))
			}
		}
		advanceTime(10 * time.Second)
		for _, n := range w.nodes {
			if lines := n.log.count("the clock is behind the newest block: set it"); lines != 1 {
				t.Errorf("%s logged %d times that its clock is behind", n.config.Name, lines)
			}
		}
		advanceTime(clockSetback)
		w.commitBlocks(1, 0)
		if b, _, err := w.nodes[0].Block(t.Context(), 6); err != nil || b.Header.Time <= w.genesis.Time {
			t.Errorf("the chain has not returned to the clock: %v", err)
		}
	})
}

// The idle time of a network does not depend on the time of its newest block.
func TestIdleWithClockSetBack(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{100}, func(g *genesis.Genesis, configs []*config.Config) {
			withClockSetBack(g, configs)
			configs[0].Builder.When = "idle >= duration('2s')"
		})
		advanceTime(21 * time.Second)
		if head := w.nodes[0].Head(); head < 9 || head > 10 {
			t.Errorf("%d blocks in 21 s with one every 2 s", head)
		}
		w.stop(0)
		w.start(0)
		advanceTime(3 * time.Second)
		if head := w.nodes[0].Head(); head < 10 {
			t.Errorf("after a restart it stays at block %d", head)
		}
	})
}

// A stall is reported once, and then at growing intervals.
func TestStallIsReported(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withSlowRule("pool.size >= 1"))
		w.commitBlocks(1, 0, 1, 2, 3)
		w.stop(2)
		w.stop(3)
		w.mint(0, openAccount(t, 1), 1)
		reports := func() int { return w.nodes[0].log.count("no block was committed for a while") }
		advanceTime(admission.StallTimeout + 2*peering.StatusInterval)
		if n := reports(); n != 1 {
			t.Errorf("%d reports of a stall of %v", n, admission.StallTimeout)
		}
		advanceTime(time.Hour)
		if n := reports(); n < 5 || n > 12 {
			t.Errorf("%d reports in an hour", n)
		}
		w.start(2)
		w.waitHeight(2, 0, 1, 2)
	})
}

// A validator that announces a candidate but does not propose is logged, and does not delay
// proposers that do.
func TestWithholdingValidatorIsReported(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.runScript(3, &scriptedPeer{onLinkUp: func(s *scriptedPeer, peer types.PublicKey) {
			c := &types.Candidate{Height: 1, Validator: s.node.key()}
			c.Signature = s.node.keys.Sign.Sign(c.SignBytes(w.genesis.Network()))
			s.send(peer, p2p.KindCandidate, c.Encode())
		}})
		for i := range 3 {
			w.startFirst(i)
		}
		advanceTime(time.Minute)
		named := func() []string {
			synctest.Wait() // the status follows the block that a client has seen
			s, err := w.nodes[0].Status(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if s.EmptyRounds != (len(s.Withholding) > 0) {
				t.Errorf("emptyRounds is %t, and withholding %q", s.EmptyRounds, s.Withholding)
			}
			return s.Withholding
		}
		if got := named(); !slices.Equal(got, []string{"v3"}) {
			t.Errorf("named: %q", got)
		}
		began := time.Now()
		w.commitBlocks(1, 0, 1, 2)
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("a late record waited %v", took)
		}
		if got := named(); len(got) > 0 {
			t.Errorf("named after the next block: %q", got)
		}
	})
}
