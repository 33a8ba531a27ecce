package engine

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

var fourEqual = []uint64{1000, 1000, 1000, 1000}

// Builder rules.
const (
	always   = "true"
	never    = "false"
	onDemand = "pool.size >= 1"
)

const testWindow = 8

// prepareStakingCluster creates a network with short periods, in which jail also burns tokens.
func prepareStakingCluster(t *testing.T, stakes []uint64, rule string) *testCluster {
	return prepareTestCluster(t, stakes, func(g *genesis.Genesis, configs []*config.Config) {
		g.Params.Guests = false
		g.Params.Staking = genesis.DefaultStaking()
		g.Params.Staking.EpochBlocks = 4
		g.Params.Staking.UnbondingBlocks = 30
		g.Params.Staking.Downtime = genesis.Downtime{
			WindowBlocks: testWindow, MinSignedPercent: 50, SlashPercent: 1, JailBlocks: 5,
		}
		g.ProtocolVersion = g.Params.LowestVersion()
		g.Accounts = []genesis.Account{{Account: testchain.Account("delegator"), Balance: 500}}

		for _, c := range configs {
			c.Builder.When = rule
		}
	})
}

func newStakingCluster(t *testing.T, stakes []uint64, rule string) *testCluster {
	w := prepareStakingCluster(t, stakes, rule)
	w.startAll()
	return w
}

// startAll starts the nodes and waits until they may vote.
func (w *testCluster) startAll() {
	w.t.Helper()
	for i := range w.nodes {
		w.start(i)
	}
	for i := range w.nodes {
		w.waitFor("the node votes", func() bool { return w.status(i).Voting })
	}
}

// pools returns the staking state of a node.
func (w *testCluster) pools(node int) *staking.State {
	view := w.nodes[node].chain.View()
	defer view.Close()

	return view.State().Staking()
}

// standing returns a validator as the first node sees it.
func (w *testCluster) standing(i int) staking.Validator {
	v, _ := w.pools(0).Validator(w.nodes[i].key())
	return v
}

func (w *testCluster) waitStatus(i int, want staking.Status) {
	w.t.Helper()
	w.waitFor("the validator is "+string(want), func() bool { return w.standing(i).Status == want })
}

// waitBlocks waits until the first node has more blocks, and returns how long that took.
func (w *testCluster) waitBlocks(blocks uint64) time.Duration {
	w.t.Helper()
	start := time.Now()
	w.waitHeight(w.nodes[0].Head()+blocks, 0)

	return time.Since(start)
}

func (w *testCluster) expectNoPenalty(node int) {
	w.t.Helper()
	for _, v := range w.pools(node).Validators() {
		if v.Slashed > 0 || v.Status != staking.Active {
			w.t.Errorf("%s is %s and has lost %d tokens", v.Name, v.Status, v.Slashed)
		}
	}
}

// expectIdle checks that the chain comes to rest.
func (w *testCluster) expectIdle() {
	w.t.Helper()
	advanceTime(3 * time.Second)
	before := w.nodes[0].Head()
	advanceTime(3 * time.Second)

	if s := w.nodes[0].consensusStatus.Load(); s.Height != before+1 || s.Round > 0 {
		w.t.Errorf("after block %d the chain continues to height %d, round %d", before, s.Height, s.Round)
	}
}

// send signs a record and submits it to the first node.
func (w *testCluster) send(signer string, r *types.Record) {
	w.t.Helper()
	r.Time = types.TimeOf(time.Now())
	r.Sign(w.genesis.Network(), testKey(signer))

	if err := w.nodes[0].Merge(w.t.Context(), []*types.Record{r}); err != nil {
		w.t.Fatal(err)
	}
}

// setLostKind makes all nodes lose the messages of a kind; 0: of none.
func (w *testCluster) setLostKind(lost p2p.Kind) {
	for _, n := range w.nodes {
		n.setLostKind(lost)
	}
}

func (n *testNode) setLostKind(lost p2p.Kind) {
	n.links.setDropMessage(func(_ *testNode, kind p2p.Kind, _ []byte) bool { return kind == lost })
}

func (w *testCluster) countSent(kind p2p.Kind) (sum int) {
	for _, n := range w.nodes {
		sum += n.links.count(kind)
	}

	return sum
}

func TestSystemRecordsArriveWithTheProposal(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, always)
		w.waitBlocks(10)
		if requests := w.countSent(p2p.KindRecordsRequest); requests > 0 {
			t.Errorf("%d requests for records", requests)
		}

		w.setLostKind(p2p.KindSystemRecords)
		w.waitBlocks(5)
		if w.countSent(p2p.KindRecordsRequest) == 0 {
			t.Error("lost system records are not fetched")
		}
	})
}

// Only the first node sees a quorum of prevotes. After a power cut, its lock has the only copy of the signers record.
func TestLockedSystemRecordsOutlastARestart(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, []uint64{2000, 1000, 1000, 1000}, onDemand)
		w.commitBlocks(3, 0, 1, 2, 3)

		w.nodes[0].setLostKind(p2p.KindVote)
		w.mint(0, openAccount(t, 1), 1)
		w.waitFor("the lock", func() bool {
			s := w.nodes[0].consensusStatus.Load() // can still be that of the head
			return s.Height == 4 && !s.Locked.IsZero()
		})
		locked := w.nodes[0].consensusStatus.Load().Locked

		for i := range w.nodes {
			w.stop(i)
		}
		w.setLostKind(0)
		w.startAll()
		w.waitHeight(4, 0, 1, 2, 3)

		block, _, err := w.nodes[1].chain.Block(4)
		if err != nil || block.Header.Hash() != locked || len(block.Records[0].Certificate.Signatures) != 4 {
			t.Errorf("the block is %+v, want %s with four signers: %v", block, locked, err)
		}
	})
}

func TestNoStakingMessagesWithoutStaking(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w, s := newClusterWithEquivocator(t)
		s.node.links.Broadcast(p2p.KindVote, s.prevote(1, 0, "a"))
		s.node.links.Broadcast(p2p.KindVote, s.prevote(1, 0, "b"))
		w.commitBlocks(3, 0, 1, 2)
		w.wipe(2)
		advanceTime(5 * time.Second)

		for kind := p2p.KindSystemRecords; kind <= p2p.KindBlockNeeded; kind++ {
			if sent := w.countSent(kind); sent > 0 {
				t.Errorf("%d messages of kind %v", sent, kind)
			}
		}
	})
}

func TestIdleChainBondsAndPaysOut(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, onDemand)
		sender, validator := testchain.Account("delegator"), w.nodes[1].key()

		w.send("delegator", &types.Record{Type: types.Delegate, Sender: sender, Validator: validator, Amount: 500})
		w.waitFor("the deposit is bonded", func() bool { return w.standing(1).Delegated >= 499 })
		w.expectIdle()

		w.send("delegator", &types.Record{
			Type: types.Undelegate, Sender: sender, Validator: validator, All: true, Nonce: 1,
		})
		if took := w.waitBlocks(21); took < 20*duties.Pace || took > 22*duties.Pace {
			t.Errorf("20 paced blocks took %v", took)
		}
		w.waitFor("the payout", func() bool {
			b, err := w.nodes[0].Balance(t.Context(), sender)
			return err == nil && b.Balance >= 499
		})
		w.expectIdle()

		var rewards uint64
		for _, v := range w.pools(0).Validators() {
			rewards += v.Rewards
		}
		if head := w.nodes[0].Head(); rewards != head {
			t.Errorf("%d of %d blocks paid a reward", rewards, head)
		}
	})
}

func TestStakeRecordNeedsNoBuilderRule(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, never)
		n := w.nodes[1]

		w.send("authority", &types.Record{
			Type: types.StakeChange, Name: n.config.Name, Validator: n.key(), VRFKey: n.keys.VRF.Public(),
			Stake: 1000, Maintenance: true,
		})
		w.waitFor("the maintenance", func() bool { return w.standing(1).Maintenance })
		w.expectIdle()
	})
}

func TestStakingMetrics(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		registry := prometheus.NewPedanticRegistry()
		w := prepareStakingCluster(t, fourEqual, onDemand)
		w.genesis.Params.BlockReward = 0
		w.nodes[0].registry = registry
		w.startAll()

		w.commitBlocks(3, 0, 1, 2, 3)
		w.equivocate(0, 3, 3)
		w.expectIdle()

		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		values := map[string]float64{}
		for _, family := range families {
			for _, m := range family.Metric {
				name := family.GetName()
				for _, label := range m.Label {
					name += " " + label.GetValue()
				}
				values[name] = m.GetGauge().GetValue() + m.GetCounter().GetValue()
			}
		}

		for name, want := range map[string]float64{
			"staking_own_tokens v3": 950, "staking_slashed_tokens v3": 50, "staking_voting_stake v3": 0,
			"staking_banned v3": 1, "staking_jailed v3": 0, "staking_banned v0": 0, "staking_voting_stake v0": 1000,
			"staking_uptime_ratio v0": 1, "staking_burned_tokens": 50, "records_committed_total": 4,
		} {
			if got, ok := values["posnet_"+name]; !ok || got != want {
				t.Errorf("%s is %v (present: %v), want %v", name, got, ok, want)
			}
		}
	})
}
