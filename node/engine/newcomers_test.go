package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// newFoundedCluster starts four nodes, of which only the first is a validator. Versions from 2 have staking.
func newFoundedCluster(t *testing.T, version uint32, rule string) *testCluster {
	w := prepareStakingCluster(t, fourEqual, rule)
	w.genesis.Validators = w.genesis.Validators[:1]
	w.genesis.ProtocolVersion = version
	if version < 2 {
		w.genesis.Params.Staking = genesis.Staking{}
	}

	w.startAll()
	return w
}

// sendStake submits a stake record without waiting for the previous one.
func (w *testCluster) sendStake(nonce uint64, node int, stake uint64) {
	w.t.Helper()
	n := w.nodes[node]

	w.send("authority", &types.Record{
		Type: types.StakeChange, Name: n.config.Name, Validator: n.key(), VRFKey: n.keys.VRF.Public(), Stake: stake, Nonce: nonce,
	})
}

func (w *testCluster) addNewcomers() {
	w.t.Helper()
	for i := range 3 {
		w.sendStake(uint64(i), i+1, 1000)
	}
}

func TestNewValidatorsProposeOnAnIdleChain(t *testing.T) {
	suitetest.Long(t)

	meanwhile := map[string]func(*testCluster){
		"nothing":          func(*testCluster) {},
		"founder restarts": func(w *testCluster) { w.stop(0); w.start(0) },
		"founder leaves":   func(w *testCluster) { w.sendStake(3, 0, 0) },
		"stake 0 and back": func(w *testCluster) {
			w.sendStake(3, 1, 0)
			advanceTime(5 * time.Second)
			w.sendStake(4, 1, 1000)
		},
	}

	for version := range uint32(4) {
		for name, disturb := range meanwhile {
			t.Run(fmt.Sprintf("version %d, %s", version, name), func(t *testing.T) {
				if name != "nothing" {
					suitetest.FullOnly(t, "twelve more networks")
				}

				runSynctest(t, func(t *testing.T) {
					w := newFoundedCluster(t, version, onDemand)
					w.addNewcomers()
					advanceTime(time.Second)
					disturb(w)
					advanceTime(5 * time.Second)

					for _, n := range w.nodes[1:] {
						if v, _ := w.validator(1, n.key()); v.DrawFrom > n.Head()+1 {
							t.Fatalf("%s is drawn from height %d, but the chain rests at %d", v.Name, v.DrawFrom, n.Head())
						}
					}
					if version >= 2 && name == "nothing" {
						w.expectNoPenalty(1)
					}

					advanceTime(5 * time.Second) // for unbondings
					w.expectIdle()
					w.stop(0)
					w.commitBlocks(2, 1, 2, 3)
				})
			})
		}
	}
}

func TestBuilderRuleAppliesAgainOnceAllAreDrawn(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newFoundedCluster(t, 1, "pool.size >= 3")
		w.addNewcomers()
		advanceTime(5 * time.Second)

		w.mint(1, openAccount(t, 1), 1)
		w.expectIdle()

		// The first record starts a block, which the others may miss.
		if head, want := w.nodes[1].Head(), w.lastStakeHeight()+15; head != want {
			t.Errorf("the chain rests at height %d, want %d", head, want)
		}
	})
}

// lastStakeHeight returns the height of the newest block with a stake record.
func (w *testCluster) lastStakeHeight() uint64 {
	w.t.Helper()

	for height := w.nodes[0].Head(); height > 0; height-- {
		raw, _, err := w.nodes[0].data.Store.Block(height)
		if err != nil {
			w.t.Fatal(err)
		}
		block, err := types.DecodeBlock(raw)
		if err != nil {
			w.t.Fatal(err)
		}

		if slices.ContainsFunc(block.Records, func(r *types.Record) bool { return r.Type == types.StakeChange }) {
			return height
		}
	}

	w.t.Fatal("no block has a stake record")
	return 0
}

func TestStatusNamesTheMissingProposer(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newFoundedCluster(t, 3, onDemand)
		w.addNewcomers()
		w.waitHeight(10, 1, 2, 3)
		w.stop(0)
		advanceTime(time.Minute)

		s, err := w.nodes[1].Status(t.Context())
		if err != nil || s.Halt == nil || s.Halt.Reason != message.HaltNoProposer || !strings.Contains(s.Warning, "offline: v0") {
			t.Errorf("halt %v, warning %q: %v", s.Halt, s.Warning, err)
		}
		if len(s.Withholding) > 0 {
			t.Errorf("%v had no turn, but count as withholding", s.Withholding)
		}

		w.start(0)
		w.waitHeight(16, 1)
	})
}
