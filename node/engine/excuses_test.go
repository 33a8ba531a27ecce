package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

const fastInterval = 20 * time.Millisecond

// prepareVersion3Cluster creates a network of protocol version 3 that makes a block every fastInterval.
func prepareVersion3Cluster(t *testing.T, stakes []uint64) *testCluster {
	w := prepareStakingCluster(t, stakes, always)
	w.genesis.ProtocolVersion = 3

	for _, n := range w.nodes {
		n.config.FirstStart = true
		n.config.Consensus.MinBlockInterval = config.Duration(fastInterval)
	}

	return w
}

func TestSlowValidatorIsExcusedAndNotAwaited(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const blocks = 70 // longer than duties.MaxWait

		w := prepareVersion3Cluster(t, threeAndTiny)
		w.nodes[3].links.delay = 200 * time.Millisecond
		w.startAll()
		w.waitBlocks(1)

		if took := w.waitBlocks(blocks); took > 2*blocks*fastInterval {
			t.Errorf("%d blocks took %v", blocks, took)
		}
		w.expectFullUptime(3)
	})
}

func TestSilentValidatorIsExcusedOnlyBriefly(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareVersion3Cluster(t, threeAndTiny)
		w.startAll()
		w.waitBlocks(testWindow)

		w.nodes[3].links.setDropMessage(func(*testNode, p2p.Kind, []byte) bool { return true })
		advanceTime(duties.MaxWait + 4*testWindow*fastInterval)
		if v := w.standing(3); v.Status != staking.Jailed {
			t.Errorf("the validator is %s, and has signed %d of %d blocks", v.Status, v.Signed, v.Blocks)
		}
	})
}

func TestGraceExcusesSingleValidators(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := prepareVersion3Cluster(t, []uint64{1e6, 1e6, 1e6, 100, 100})
		for _, n := range w.nodes {
			n.config.Consensus.MinBlockInterval = config.Duration(2 * time.Second)
		}
		for i := range 4 {
			w.start(i)
		}
		w.waitBlocks(2)

		w.stop(3)
		w.waitStatus(3, staking.Jailed)
		w.expectFullUptime(4)

		advanceTime(duties.GracePeriod)
		w.waitStatus(4, staking.Jailed)
	})
}

// The validator is never in the first quorum, but the new weights have no quorum without it.
func TestProposerWaitsForTheSignatureThatConfirmsWeights(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareVersion3Cluster(t, threeAndTiny)
		w.nodes[3].links.delay = 200 * time.Millisecond
		w.startAll()
		w.waitBlocks(2)

		w.changeStake(0, 3, 2e6)
		w.waitFor("it has its weight", func() bool { return w.standing(3).Weight >= 2e6 })
	})
}

// replacePrecommits makes a node send other precommits than it has signed, after a delay.
func replacePrecommits(n *testNode, delay time.Duration, change func(*types.Vote)) {
	n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
		v, err := types.DecodeVote(payload)
		if kind != p2p.KindVote || err != nil || v.Validator != n.key() || v.Kind != types.Precommit {
			return false
		}

		change(&v)
		v.Signature = n.keys.Sign.Sign(v.SignBytes(n.network))
		time.AfterFunc(delay, func() { to.Message(n.key(), kind, v.Encode()) })
		return true
	})
}

func TestValidatorThatOnlyPrecommitsNilIsJailed(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareVersion3Cluster(t, threeAndTiny)
		replacePrecommits(w.nodes[3], 0, func(v *types.Vote) { v.Block = types.Hash{} })
		w.startAll()

		advanceTime(duties.MaxWait + 4*testWindow*fastInterval)
		if v := w.standing(3); v.Status != staking.Jailed {
			t.Errorf("the validator is %s, and has signed %d of %d blocks", v.Status, v.Signed, v.Blocks)
		}
	})
}

// The new weights need a validator that is always just on time, but never with a precommit that counts.
func TestWaitsInVainBecomeRare(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		const blocks, waits = 40, 6

		w := prepareVersion3Cluster(t, threeAndTiny)
		replacePrecommits(w.nodes[3], duties.MaxWait*9/10, func(v *types.Vote) { v.Block = types.Hash{1} })
		w.startAll()
		w.waitBlocks(2)

		w.changeStake(0, 3, 2e6)
		took := w.waitBlocks(blocks)
		if took < duties.MaxWait || took > waits*duties.MaxWait+2*blocks*fastInterval || w.standing(3).Weight != 100 {
			t.Errorf("%d blocks took %v, and the weight is %d", blocks, took, w.standing(3).Weight)
		}

		w.stop(3)
		advanceTime(duties.MaxWait) // for the last precommits
	})
}
