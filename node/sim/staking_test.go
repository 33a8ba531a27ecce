package sim

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// TestStakingSeeds runs random networks of whole nodes with staking.
func TestStakingSeeds(t *testing.T) {
	total := testSeeds(t, suitetest.Seeds(t, 12, 60), randomStakingScenario)

	requireEvents(t, map[string]int{
		"delegation": total.Delegations, "payout": total.Payouts, "ban": total.Banned, "unjail": total.Unjailed,
		"lost disk": total.LostDisks, "restart in a height": total.Resumed, "state sync": total.StateSyncs,
		"crash": total.Crashes, "equivocation": total.Evidence,
	})
}

// Only a full node receives conflicting votes. If it cannot pass them on, the checker must notice.
func TestEvidenceMustReachABlock(t *testing.T) {
	const offender, fullNode = 3, 4

	for _, isLost := range []bool{false, true} {
		s := newEngineScenario(5)
		s.Engines.staking = genesis.DefaultStaking()
		s.MaxStall = 10 * time.Second
		s.Adversaries[offender] = honest{}
		s.addFullNode()

		span := Span{400 * time.Millisecond, 500 * time.Millisecond}
		s.Faults = []Fault{{span, "two votes", func(w *Simulation, _ int) {
			n := w.nodes[offender]
			n.transmit(fullNode, n.voteFor(&types.Vote{Kind: types.Prevote, Height: 1, Round: 5}, w.unknownHash()))
		}}}
		s.DropMessage = func(_ *Simulation, from, _ int, message any) bool {
			kind := newRawMessage(message).kind
			return from == fullNode && (kind == p2p.KindVote || kind == p2p.KindEvidence && isLost)
		}

		r := Run(s, nil)
		isNoticed := r.Err != nil && strings.Contains(r.Err.Error(), "is not slashed")
		if isLost && !isNoticed || !isLost && (r.Err != nil || r.Banned != 1) {
			t.Errorf("lost: %v; %d bans, %v", isLost, r.Banned, r.Err)
		}
	}
}

// randomStakingScenario returns a network with delegations, random faults, and a node that is down for long.
//
// Jail can remove all honest validators but one, and the adversary must stay below a third even then. So
// even seeds have jail and a small adversary, and odd seeds no jail and a large one.
func randomStakingScenario(seed, heights uint64) *Scenario {
	rng := seeded(seed, 10)
	hasJail := seed%2 == 0
	n := 3 + rng.IntN(4)

	s := faultFree(seed, heights, n, randomEngines(rng))
	s.Engines.staking = randomStaking(rng, hasJail)
	s.Engines.KeepBlocks = []uint64{0, 3, 5, 10}[rng.IntN(4)]
	s.Interval = Range{0, 200 * time.Millisecond}.pick(rng)
	s.ProposeTimeout = Range{100 * time.Millisecond, 500 * time.Millisecond}.pick(rng)
	s.Start = Range{0, 300 * time.Millisecond}
	s.Delay.To = Range{2 * time.Millisecond, 40 * time.Millisecond}.pick(rng)
	s.DownNotice = []Range{promptNotice, lateNotice}[rng.IntN(2)]
	s.HealTime = time.Duration(heights) * (s.Interval + 4*s.Delay.To)
	s.MaxStall = maxEngineStall

	if rng.IntN(4) > 0 {
		s.Adversaries[n-1] = []Adversary{Equivocator{}, randomAdversary(rng)}[rng.IntN(2)]
	}
	s.setBonds(rng, hasJail)
	s.addTwins()
	if rng.IntN(3) == 0 {
		s.addFullNode()
	}

	s.addFaults(rng)
	s.addAbsence(rng, n, hasJail)
	return s
}

func randomStaking(rng *rand.Rand, hasJail bool) genesis.Staking {
	rules := genesis.Staking{
		EpochBlocks:          1 + rng.Uint64N(8),
		UnbondingBlocks:      25 + rng.Uint64N(20),
		MaxDelegationPercent: 10,
		DoubleSign:           genesis.DoubleSign{SlashPercent: 1 + rng.Uint64N(100)},
		Downtime: genesis.Downtime{
			WindowBlocks: 4 + rng.Uint64N(8), SlashPercent: rng.Uint64N(2), JailBlocks: 1 + rng.Uint64N(10),
		},
	}
	if hasJail {
		rules.Downtime.MinSignedPercent = 50
	}

	return rules
}

// setBonds chooses the stakes. Later the authority raises one and lowers it again.
func (s *Scenario) setBonds(rng *rand.Rand, hasJail bool) {
	const least = 2000
	spread := []uint64{1, least, 4 * least}[rng.IntN(3)]

	var honestStake uint64
	stakes := make([]uint64, len(s.Keys))
	for i := range stakes {
		switch {
		case !s.byzantine(i):
			stakes[i] = least + rng.Uint64N(spread)
			honestStake += stakes[i]
		case hasJail:
			stakes[i] = least / 3
		default:
			stakes[i] = honestStake / (3 + rng.Uint64N(6))
		}
	}

	first := s.makeSet(stakes)
	stakes[0] += 1 + rng.Uint64N(least)
	s.Epochs = []Epoch{{From: 1, Set: first}, {From: 5, Set: s.makeSet(stakes)}, {From: 15, Set: first}}
}

// addAbsence stops the second of n validators, which may lose its disk. The hosts sleep several times, so that the
// others take snapshots and prune blocks.
func (s *Scenario) addAbsence(rng *rand.Rand, n int, hasJail bool) {
	const node, suspensions = 1, 5

	span := Span{Range{s.HealTime / 8, s.HealTime / 2}.pick(rng), s.HealTime}
	if rng.IntN(3) == 0 {
		span.To = Range{span.From, span.From + s.HealTime/10}.pick(rng)
	}
	for i := range suspensions {
		offset := (span.To - span.From) * time.Duration(i) / suspensions
		s.Faults = append(s.Faults, suspension(span.From+offset, 2*time.Minute))
	}

	// If the honest rest is no quorum, the validator waits for the report of the adversary, which may never come.
	set := s.Epochs[0].Set
	faulty := s.stake(set, func(i int) bool { return i == node || s.byzantine(i) })
	canReturn := !s.byzantine(n-1) || s.Adversaries[n-1] == Equivocator{} || !hasJail && 10*faulty < 3*set.Total()

	if canReturn && rng.IntN(4) > 0 {
		s.Faults = append(s.Faults, recoverableDiskLoss(span, node))
	} else {
		s.Faults = append(s.Faults, crash(span, node))
	}
}
