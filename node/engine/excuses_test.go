package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/staking"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/internal/attendance"
	"github.com/posnet/posnet/node/internal/duties"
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

		advanceTime(attendance.GracePeriod)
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

// The validator answers each wait of a proposer too late, and is on time otherwise.
func TestProposerDoesNotWaitInVainAgain(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const blocks = 40

		w := prepareVersion3Cluster(t, threeAndTiny)
		w.genesis.Params.Staking.Downtime.MinSignedPercent = 0
		w.startAll()
		w.waitBlocks(2)

		late := w.nodes[3]
		late.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
			if v, err := types.DecodeVote(payload); kind == p2p.KindVote && err == nil && v.Validator == late.key() {
				v.Height--
				go to.Message(late.key(), kind, v.Encode())
				return true
			}
			return false
		})

		w.changeStake(0, 3, 2e6)
		took := w.waitBlocks(blocks)
		if took < duties.MaxWait || took > 3*duties.MaxWait+2*blocks*fastInterval || w.standing(3).Weight != 100 {
			t.Errorf("%d blocks took %v, and the weight is %d", blocks, took, w.standing(3).Weight)
		}
	})
}
