package staking

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// The invariants of a simulation, in addition to those of chain.next.
const (
	signersAreQuorum = "the signers of a block are a quorum in the set that it makes"
	livingAreQuorum  = "validators that have stopped never take the quorum from the others"
	jailNeedsAThird  = "the proposers that omit a jailed validator have a third of the weight"
	votesAreBacked   = "the tokens of a vote stay until its evidence has expired"
	exitsArePaid     = "an exit is paid when it is due"
	evidenceIsExact  = "evidence is valid for the heights in the set, and not before or after them"
	holdingsAreRight = "the holdings of an account are the sum of its delegations"
	waitingIsShown   = "Deferred, Awaited and NeedsBlocks show what waits"
	nothingIsStuck   = "all changes take effect once all validators sign"
)

func TestInvariantsWithRandomSigners(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 15, 300) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			for invariant, height := range simulate(t, 3, seed) {
				t.Errorf("height %d: it is false that %s", height, invariant)
			}
		})
	}
}

// Version 3 exists because of these three. The test also shows that the simulation can find them.
func TestVersion2BreaksOnlyTheInvariantsOfSigners(t *testing.T) {
	broken := map[string]uint64{}
	for seed := range suitetest.ByTier[uint64](t, 10, 100) {
		maps.Copy(broken, simulate(t, 2, seed))
	}

	want := []string{signersAreQuorum, livingAreQuorum, jailNeedsAThird}
	if got := slices.Sorted(maps.Keys(broken)); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("version 2 breaks %q, want %q", got, want)
	}
}

// simulation is a chain with random records, proposers, signers and excuses.
type simulation struct {
	*chain
	random  *rand.Rand
	stopped keySet                     // these sign and propose nothing
	omitted map[types.PublicKey]keySet // by whom each validator was omitted since it was last listed
	broken  map[string]uint64          // the first height at which an invariant was false
}

type keySet = map[types.PublicKey]bool

// twin has the name of bob, so it can join only after he was removed.
var (
	twin       = named("twin")
	candidates = []types.PublicKey{alice, bob, carol, dave, erin, twin}
)

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func simulate(t *testing.T, version int, seed uint64) (broken map[string]uint64) {
	r := rand.New(rand.NewPCG(seed, 0))

	p := shortRules()
	p.EpochBlocks = pick[uint64](r, 1, 2, 4)
	p.UnbondingBlocks = p.EpochBlocks + r.Uint64N(4)
	p.MaxDelegationPercent = 1_000_000
	p.DoubleSign.SlashPercent = pick[uint64](r, 0, 0, 5, 100)
	p.Downtime.SlashPercent = min(p.DoubleSign.SlashPercent, pick[uint64](r, 10, 100))
	p.Downtime.WindowBlocks = pick[uint64](r, 1, 4, 20)
	p.Downtime.MinSignedPercent = pick[uint64](r, 0, 50, 90, 100)
	p.Downtime.JailBlocks = pick[uint64](r, 1, 3)

	stakes := pick(r, [][]uint64{{1000, 1000, 1000, 1000}, {3000, 2700, 2300, 2000}, {1, 2, 100}, {1}}...)
	s := &simulation{
		chain:   newChainOf(seeded{t, seed}, version, p, stakes...),
		random:  r,
		stopped: keySet{},
		omitted: map[types.PublicKey]keySet{},
		broken:  map[string]uint64{},
	}

	s.next()
	for s.height < 50 && s.hasLivingQuorum(s.height) {
		s.addRandomBlock()
	}

	s.checkRecovery()
	return s.broken
}

// seeded names the seed in a failure.
type seeded struct {
	*testing.T
	seed uint64
}

func (t seeded) Fatalf(format string, args ...any) {
	t.Helper()
	t.T.Fatalf("seed %d: %s", t.seed, fmt.Sprintf(format, args...))
}

func (s *simulation) expect(invariant string, truth bool) {
	if _, known := s.broken[invariant]; !truth && !known {
		s.broken[invariant] = s.height
	}
}

func (s *simulation) oneIn(n int) bool { return s.random.IntN(n) == 0 }

func (s *simulation) addRandomBlock() {
	before := s.Voters()
	signed := keySet{}
	if !s.oneIn(10) {
		signed = s.applySigners()
	}

	for range s.random.IntN(3) {
		s.checkEvents(s.applyRecord)
	}
	s.checkEvents(s.next)

	s.checkNewSet(before, signed)
	s.checkBacking()
	s.checkDelegations()
	s.checkEvidence()

	// A validator stops after a block, if the others can commit all blocks whose sets are known.
	if key := pick(s.random, candidates...); s.oneIn(4) && !s.stopped[key] {
		s.stopped[key] = true
		s.stopped[key] = s.hasLivingQuorum(s.height) && s.hasLivingQuorum(s.height+1) && s.hasLivingQuorum(s.height+2)
	}
}

func weightOf(set []types.Validator, include func(types.PublicKey) bool) (weight, total uint64) {
	for _, v := range set {
		total += v.Stake
		if include(v.Key) {
			weight += v.Stake
		}
	}
	return weight, total
}

func hasQuorum(set []types.Validator, keys keySet) bool {
	weight, total := weightOf(set, func(key types.PublicKey) bool { return keys[key] })
	return 3*weight > 2*total
}

func (s *simulation) living(height uint64) keySet {
	keys := keySet{}
	for _, v := range s.sets[height] {
		if !s.stopped[v.Key] {
			keys[v.Key] = true
		}
	}
	return keys
}

func (s *simulation) hasLivingQuorum(height uint64) bool {
	return hasQuorum(s.sets[height], s.living(height))
}

// applySigners applies a certificate that lacks some validators, excuses some of those, and returns the signers.
func (s *simulation) applySigners() keySet {
	parent := s.sets[s.height]
	signed := s.living(s.height)
	present := keySet{}
	for _, v := range parent {
		if signed[v.Key] && s.oneIn(3) {
			signed[v.Key] = false
			signed[v.Key] = !hasQuorum(parent, signed)
		}
		present[v.Key] = signed[v.Key] || s.Confirms() && s.oneIn(4)
	}

	if proposer := pick(s.random, s.sets[s.height+1]...).Key; !s.stopped[proposer] {
		s.count(proposer, present)
		s.reward(proposer, pick[uint64](s.random, 0, 10))
	}

	hasSigned := func(key types.PublicKey) bool { return signed[key] }
	deferred := s.Deferred(hasSigned)
	s.Confirm(hasSigned)
	s.checkWaiting(deferred, signed)

	return signed
}

func (s *simulation) count(proposer types.PublicKey, present keySet) {
	for key, listed := range present {
		if listed || s.omitted[key] == nil {
			s.omitted[key] = keySet{}
		}
		if !listed && key != proposer {
			s.omitted[key][proposer] = true
		}
	}

	set := s.Voters()
	s.checkEvents(func() { s.CountBlock(proposer, present) })

	for _, event := range s.Events() {
		if event.Kind == EventJail {
			weight, total := weightOf(set, func(key types.PublicKey) bool { return s.omitted[event.Validator][key] })
			s.expect(jailNeedsAThird, 3*weight >= total)
		}
	}
}

// applyRecord applies a record. Many are invalid.
func (s *simulation) applyRecord() {
	key := pick(s.random, candidates...)
	owner := pick(s.random, anna, ben)
	amount := pick[uint64](s.random, 1, 300, 1000, 20_000)

	switch action := s.random.IntN(20); {
	case action < 6:
		s.delegate(owner, key, amount)
	case action < 10:
		s.undelegate(owner, key, pick(s.random, amount, 0))
	case action < 13:
		s.unjail(key)
	case action < 17:
		s.edit(key, types.Record{Stake: amount, Maintenance: s.oneIn(4)})
	case action < 19:
		s.edit(key, types.Record{})
	default:
		s.ban(key, s.height-s.random.Uint64N(2))
	}
}

// edit checks the name as the ledger does.
func (s *simulation) edit(key types.PublicKey, r types.Record) {
	r.Name = nameOf(key)
	if key == twin {
		r.Name = nameOf(bob)
	}

	if !slices.ContainsFunc(s.Members(), func(v types.Validator) bool { return v.Name == r.Name && v.Key != key }) {
		s.configure(key, r)
	}
}

func (s *simulation) checkNewSet(before []types.Validator, signed keySet) {
	after := s.Voters()
	if slices.Equal(before, after) {
		return
	}

	// The only exception: one validator enters with weight 1, and all others have signed.
	isNew := func(key types.PublicKey) bool {
		return !slices.ContainsFunc(before, func(v types.Validator) bool { return v.Key == key })
	}
	missing, _ := weightOf(after, func(key types.PublicKey) bool { return !signed[key] })
	entering, _ := weightOf(after, func(key types.PublicKey) bool { return !signed[key] && isNew(key) })
	if missing == 1 && entering == 1 {
		return
	}

	s.expect(signersAreQuorum, hasQuorum(after, signed))
	s.expect(livingAreQuorum, s.hasLivingQuorum(s.height+quorum.WeightDelay))
}

func (s *simulation) checkWaiting(deferred int, signed keySet) {
	if !s.Confirms() {
		s.expect(waitingIsShown, deferred == 0 && s.Awaited() == nil)
		return
	}

	waits := s.EpochEnd() <= s.height || s.hasUngrantedWeight()
	var awaited []types.PublicKey
	for _, v := range s.Validators() {
		if deferred > 0 && v.Status == Active && !signed[v.Key] {
			awaited = append(awaited, v.Key)
		}
	}

	s.expect(waitingIsShown, slices.Equal(s.Awaited(), awaited))
	s.expect(waitingIsShown, !waits || deferred > 0)
	s.expect(waitingIsShown, s.NeedsBlocks() || awaited == nil && !s.hasUngrantedWeight())
}

func (s *simulation) hasUngrantedWeight() bool {
	return slices.ContainsFunc(s.Validators(), func(v Validator) bool {
		isLast := v.Kept && len(s.Voters()) == 1
		return v.Weight != v.WantedWeight && !isLast
	})
}

func (s *simulation) checkBacking() {
	for height := s.height - min(s.height, s.params.UnbondingBlocks); height <= s.height+quorum.WeightDelay; height++ {
		for _, member := range s.sets[height] {
			v := s.find(member.Key)
			s.expect(votesAreBacked, v != nil && member.Stake <= max(1, v.Pool.Tokens+v.Unbonding+v.Slashed))
		}
	}
}

func (s *simulation) checkDelegations() {
	const rounding = 20 // tokens; less than one for each conversion

	holdings := s.parent.Holdings()
	for _, owner := range append([]types.PublicKey{anna, ben}, candidates...) {
		var sum uint64
		for _, d := range s.Delegations(owner) {
			sum += d.Tokens + d.Pending
			for _, u := range d.Unbonding {
				sum += u.Amount
				s.expect(exitsArePaid, u.Due > s.height)
			}
		}

		s.expect(holdingsAreRight, max(sum, holdings[owner])-min(sum, holdings[owner]) <= rounding)
	}
}

func (s *simulation) checkEvidence() {
	for _, v := range s.Validators() {
		var member []uint64
		for height := uint64(1); height <= s.height+quorum.WeightDelay; height++ {
			if slices.ContainsFunc(s.sets[height], func(m types.Validator) bool { return m.Key == v.Key }) {
				member = append(member, height)
			}
		}

		next := s.height + 1
		for offense := next - min(s.height, s.params.UnbondingBlocks); offense <= next && v.BannedAt == 0; offense++ {
			if valid := s.CheckEvidence(v.Key, offense) == nil; valid {
				// Version 2 counts from the record that adds a validator, even if the same block removes it again.
				hasEntered := len(member) > 0 && member[0] <= offense || !s.Confirms()
				s.expect(evidenceIsExact, hasEntered && offense <= slices.Max(append(member, 0)))
			} else {
				s.expect(evidenceIsExact, !slices.Contains(member, offense))
			}
		}
	}
}

// checkRecovery lets all validators sign. One that enters needs three blocks until its signature counts, and
// in a tiny set they enter one after the other.
func (s *simulation) checkRecovery() {
	const blocksToConfirm = 10

	s.signUntil(s.height + blocksToConfirm + s.params.EpochBlocks)

	// Only the authority can replace a last validator whose successor has its name.
	if last := s.view(s.Voters()[0].Key); last.Status == Removed && len(s.Voters()) == 1 {
		s.ok(s.stake(named("successor"), 1000))
		s.signUntil(s.height + blocksToConfirm + s.params.EpochBlocks)
	}

	s.expect(nothingIsStuck, !s.hasUngrantedWeight() && s.Awaited() == nil && s.Totals().Pending == 0)

	s.signUntil(s.height + quorum.WeightDelay + s.params.UnbondingBlocks)
	s.expect(nothingIsStuck, !s.NeedsBlocks() && s.Totals().Unbonding == 0)
}
