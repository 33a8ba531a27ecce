package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

func conflictingVotes(key types.PrivateKey, network types.Hash, height uint64) *types.Evidence {
	vote := func(block byte) types.Vote {
		v := types.Vote{Kind: types.Prevote, Height: height, Round: 3, Block: types.Hash{block}}
		v.Validator = key.Public()
		v.Signature = key.Sign(v.SignBytes(network))
		return v
	}

	return &types.Evidence{First: vote(1), Second: vote(2)}
}

func doubleSign(key types.PrivateKey, network types.Hash, height uint64) *types.Record {
	r := &types.Record{Type: types.Equivocation, DoubleSign: conflictingVotes(key, network, height).DoubleSign()}
	return r.Finalize()
}

// deliverConflict passes one node messages that the key of another has signed without its signer.
func (w *testCluster) deliverConflict(witness, offender int, kind p2p.Kind, payloads ...[]byte) {
	w.expectEvidence = true
	n := w.nodes[offender]

	n.signedMessages.mu.Lock()
	for _, payload := range payloads {
		n.signedMessages.messages[string(payload)] = true // it relays the evidence
	}
	n.signedMessages.mu.Unlock()

	for _, payload := range payloads {
		w.nodes[witness].Message(n.key(), kind, payload)
	}
}

func (w *testCluster) equivocate(witness, offender int, height uint64) {
	e := conflictingVotes(w.nodes[offender].keys.Sign, w.genesis.Network(), height)
	w.deliverConflict(witness, offender, p2p.KindVote, e.First.Encode(), e.Second.Encode())
}

func (w *testCluster) proposeTwice(witness, offender int, height uint64) {
	s := &scriptedPeer{node: w.nodes[offender]}
	header := types.Header{Network: w.genesis.Network(), Height: height, Round: 3, RecordsRoot: types.MerkleRoot(nil)}

	first := s.propose(header, header.Round, types.NoRound)
	header.Time++
	w.deliverConflict(witness, offender, p2p.KindProposal, first, s.propose(header, header.Round, types.NoRound))
}

// A full node sees the conflict while its messages are lost, and restarts. The chain is idle.
func TestEvidenceOfAFullNodeIsSlashedOnce(t *testing.T) {
	suitetest.Long(t)

	const offender, fullNode = 3, 4

	for name, c := range map[string]struct {
		conflict func(w *testCluster, witness, offender int, height uint64)
		height   uint64
	}{
		"late votes":               {(*testCluster).equivocate, 1},
		"votes of this height":     {(*testCluster).equivocate, 4},
		"votes of the next height": {(*testCluster).equivocate, 5},
		"late proposals":           {(*testCluster).proposeTwice, 2},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareStakingCluster(t, fourEqual, onDemand)
				w.genesis.Params.BlockReward = 0
				witness := w.addNode()
				w.startAll()
				w.commitBlocks(3, 0, 1, 2, 3, 4)
				advanceTime(time.Second) // a node shows a block before it watches the heights that follow

				witness.links.setDropMessage(func(*testNode, p2p.Kind, []byte) bool { return true })
				c.conflict(w, fullNode, offender, c.height)
				advanceTime(time.Second)
				w.expectNoPenalty(0)

				w.stop(fullNode)
				witness.links.setDropMessage(nil)
				w.start(fullNode)
				w.waitStatus(offender, staking.Banned)

				w.proposeTwice(0, offender, 3)
				w.stop(1)
				w.start(1)
				w.expectIdle()
				if v := w.standing(offender); v.Slashed != 50 || w.nodes[0].log.count("validator slashed") != 1 {
					t.Errorf("the offender is %+v", v)
				}

				w.commitBlocks(2, offender, 0)
				if s := w.status(offender); !s.Ready || !w.nodes[0].Allowed(w.nodes[offender].key()) {
					t.Errorf("the banned validator does not remain a full node: %+v", s)
				}
			})
		})
	}
}

func TestUselessEvidenceCausesNoBlock(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, onDemand)
		w.commitBlocks(32, 0, 1, 2, 3)
		key, network := w.nodes[3].keys.Sign, w.genesis.Network()

		forged := doubleSign(testKey("stranger"), network, 32)
		forged.DoubleSign.Validator = key.Public()

		for name, r := range map[string]*types.Record{
			"forged":        forged.Finalize(),
			"foreign":       doubleSign(key, testNetworkID, 32),
			"expired":       doubleSign(key, network, 1),
			"future":        doubleSign(key, network, 1000),
			"of a stranger": doubleSign(testKey("stranger"), network, 32),
		} {
			w.nodes[1].links.Broadcast(p2p.KindEvidence, types.EncodeRecords([]*types.Record{r}))
			advanceTime(time.Second)

			if s := w.status(0); s.Height != 32 || s.Evidence != 0 {
				t.Fatalf("%s: the status is %+v", name, s)
			}
		}
	})
}

func TestLastValidatorContinuesAfterItsBan(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, []uint64{1000}, onDemand)
		w.commitBlocks(2, 0)

		w.equivocate(0, 0, 1)
		w.waitStatus(0, staking.Banned)
		w.expectIdle()
		w.commitBlocks(5, 0)
	})
}
