package staking

import (
	"math"
	"math/big"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// modelPool is a pool in exact fractions, without shares and batches: each event visits each stake.
type modelPool struct {
	stakes     map[types.PublicKey]*modelStake
	commission uint64
	attendance string
	accusers   keySet // the proposers that omitted it since it was last present
	status     Status
}

type modelStake struct {
	pending, bonded, exiting big.Rat
	unbonding                map[uint64]*big.Rat // by the height of the last vote
	refundAt                 uint64              // the height that refunds pending, if it was refused
}

type model struct {
	rules Rules
	pools map[types.PublicKey]*modelPool
	paid  map[types.PublicKey]*big.Rat
}

func fraction(a, b uint64) *big.Rat { return new(big.Rat).SetFrac(wide(a), wide(b)) }

// move moves at most limit, or everything if limit is nil. It deducts the amount from limit.
func move(from, to, limit *big.Rat) {
	amount := new(big.Rat).Set(from)
	if limit != nil {
		if limit.Cmp(amount) < 0 {
			amount.Set(limit)
		}
		limit.Sub(limit, amount)
	}

	from.Sub(from, amount)
	to.Add(to, amount)
}

func (p *modelPool) tokens() *big.Rat {
	sum := new(big.Rat)
	for _, s := range p.stakes {
		sum.Add(sum, &s.bonded).Add(sum, &s.exiting)
	}
	return sum
}

// scale multiplies the pool, and the unbondings that voted at a height.
func (p *modelPool) scale(factor *big.Rat, height uint64) {
	for _, s := range p.stakes {
		s.bonded.Mul(&s.bonded, factor)
		s.exiting.Mul(&s.exiting, factor)
		for lastVote, amount := range s.unbonding {
			if lastVote >= height {
				amount.Mul(amount, factor)
			}
		}
	}
}

func (m *model) reward(key types.PublicKey, tokens uint64) {
	if p := m.pools[key]; p.status == Active {
		move(fraction(tokens*p.commission, 100), m.paid[key], nil)

		after := fraction(tokens*(100-p.commission), 100)
		after.Add(after, p.tokens())
		p.scale(after.Quo(after, p.tokens()), math.MaxUint64)
	}
}

// attend counts the block after a height for one validator. set is the newest one.
func (m *model) attend(key, proposer types.PublicKey, mark string, height uint64, set []types.Validator) {
	rule := m.rules.Downtime
	p := m.pools[key]
	p.attendance += mark

	p.accusers[proposer] = proposer != key
	if mark == "+" {
		clear(p.accusers)
	}
	accusers, total := weightOf(set, func(other types.PublicKey) bool { return p.accusers[other] })

	start := len(p.attendance) - int(rule.WindowBlocks)
	if p.status != Active || start < 0 || m.rules.SignersConfirm && 3*accusers < total {
		return
	}

	if 100*uint64(strings.Count(p.attendance[start:], "+"))/rule.WindowBlocks < rule.MinSignedPercent {
		p.status = Jailed
		p.scale(fraction(100-rule.SlashPercent, 100), height)
	}
}

func (m *model) endEpoch(height uint64) {
	for _, p := range m.pools {
		for _, s := range p.stakes {
			s.unbonding[height+1] = new(big.Rat)
			move(&s.exiting, s.unbonding[height+1], nil)

			if p.status != Banned {
				move(&s.pending, &s.bonded, nil)
			} else if s.refundAt == 0 && s.pending.Sign() > 0 {
				s.refundAt = height + 1
			}
		}
	}
}

func (m *model) pay(height uint64) {
	for _, p := range m.pools {
		for owner, s := range p.stakes {
			if s.refundAt == height {
				move(&s.pending, m.paid[owner], nil)
			}
			if due := s.unbonding[height-m.rules.UnbondingBlocks-1]; due != nil {
				move(due, m.paid[owner], nil)
			}
		}
	}
}

// compare allows a difference of some tokens, which rounding explains.
func (m *model) compare(c *chain, hasNewWeights bool, tolerance float64) {
	near := func(what string, got uint64, exact *big.Rat) {
		if want, _ := exact.Float64(); math.Abs(float64(got)-want) > tolerance {
			c.t.Fatalf("after height %d: %s is %d, and %.2f in the model", c.height, what, got, want)
		}
	}

	for key, p := range m.pools {
		c.holds("the status is that of the model", c.view(key).Status == p.status)
		if hasNewWeights && p.status == Active {
			near("the weight", c.view(key).WantedWeight, p.tokens())
		}
	}

	for owner, paid := range m.paid {
		near("the paid amount", c.paid[owner], paid)

		for key, p := range m.pools {
			d := c.describe(c.find(key), owner)
			s := p.stakes[owner]
			near("a deposit", d.Pending, &s.pending)
			near("a bond", d.Tokens-d.Exiting, &s.bonded)
			near("an exit", d.Exiting, &s.exiting)
			for _, u := range d.Unbonding {
				near("an unbonding", u.Amount, s.unbonding[u.Due-m.rules.UnbondingBlocks-1])
			}
		}
	}
}

func drawRules(t *rapid.T, slash *rapid.Generator[uint64]) genesis.Staking {
	p := shortRules()
	p.EpochBlocks = rapid.Uint64Range(1, 4).Draw(t, "epoch")
	p.UnbondingBlocks = p.EpochBlocks + rapid.Uint64Range(0, 6).Draw(t, "unbonding")
	p.MaxDelegationPercent = 1_000_000
	p.DoubleSign.SlashPercent = slash.Draw(t, "double signing")
	p.Downtime.SlashPercent = slash.Draw(t, "downtime")
	p.Downtime.WindowBlocks = rapid.Uint64Range(1, 10).Draw(t, "window")
	return p
}

var (
	anyValidator = rapid.SampledFrom([]types.PublicKey{alice, bob})
	anyAbsent    = rapid.SampledFrom([]types.PublicKey{carol, alice, bob}) // carol is no validator
	anyVersion   = rapid.SampledFrom([]int{2, 3})
	anyOwner     = rapid.SampledFrom([]types.PublicKey{anna, ben})
)

// newModel returns a chain with the validators alice and bob after its first block, and its model.
func newModel(t *rapid.T) (*chain, *model) {
	const bond = 1_000_000_007

	c := newChainOf(t, anyVersion.Draw(t, "version"), drawRules(t, rapid.Uint64Range(0, 20)), bond, bond)
	m := &model{rules: c.params, pools: map[types.PublicKey]*modelPool{}}
	m.paid = map[types.PublicKey]*big.Rat{alice: {}, bob: {}, anna: {}, ben: {}}

	for _, key := range []types.PublicKey{alice, bob} {
		p := &modelPool{stakes: map[types.PublicKey]*modelStake{}, status: Active, accusers: keySet{}}
		for owner := range m.paid {
			p.stakes[owner] = &modelStake{unbonding: map[uint64]*big.Rat{}}
		}
		p.stakes[key].bonded.SetUint64(bond)
		p.commission = rapid.Uint64Range(0, 100).Draw(t, "commission")

		m.pools[key] = p
		c.ok(c.configure(key, types.Record{Stake: bond, CommissionPercent: p.commission}))
	}

	c.next()
	return c, m
}

func (m *model) applySigners(t *rapid.T, c *chain) {
	proposer := anyValidator.Draw(t, "proposer")
	present := keySet{}
	for _, key := range []types.PublicKey{alice, bob} {
		mark := rapid.SampledFrom([]string{"+", "+", "-"}).Draw(t, "presence")
		present[key] = mark == "+"
		m.attend(key, proposer, mark, c.height, c.parent.Voters())
	}

	c.CountBlock(proposer, present)
	c.sign(anyAbsent.Draw(t, "without a signature"))
}

// applyRecord reports whether it has left the pools as they are.
func (m *model) applyRecord(t *rapid.T, c *chain) (samePools bool) {
	key := anyValidator.Draw(t, "validator")
	owner := anyOwner.Draw(t, "owner")
	amount := 99_991 * rapid.Uint64Range(1, 1000).Draw(t, "amount")
	p := m.pools[key]
	s := p.stakes[owner]

	switch action := rapid.IntRange(0, 6).Draw(t, "action"); {
	case action <= 1 && p.status == Active:
		c.ok(c.delegate(owner, key, 3*amount))
		move(fraction(3*amount, 1), &s.pending, nil)
	case action == 2 && c.undelegate(owner, key, amount) == nil:
		rest := fraction(amount, 1)
		if s.refundAt != 0 {
			rest.Sub(rest, &s.pending) // a refused deposit is refunded as a whole
			move(&s.pending, m.paid[owner], nil)
		}
		if rest.Sign() > 0 {
			move(&s.pending, m.paid[owner], rest)
			move(&s.bonded, &s.exiting, rest)
		}
	case action == 3 && c.undelegate(owner, key, 0) == nil:
		move(&s.pending, m.paid[owner], nil)
		move(&s.bonded, &s.exiting, nil)
	case action == 4 && c.height > 20 && c.ban(key, c.height-amount%4) == nil:
		p.status = Banned
		p.scale(fraction(100-m.rules.DoubleSign.SlashPercent, 100), c.height-amount%4)
	case c.unjail(key) == nil:
		p.status = Active
		p.attendance = ""
		clear(p.accusers)
	default:
		c.reward(key, amount)
		m.reward(key, amount)
		return false
	}

	return true
}

// In version 3, the model takes from the chain in which block an epoch ends. The simulation checks that.
func TestAgainstExactFractions(t *testing.T) {
	suitetest.Long(t)

	rapid.Check(t, func(t *rapid.T) {
		c, m := newModel(t)

		for step := range 40 {
			height, epoch := c.height+1, c.EpochEnd()

			m.applySigners(t, c)
			confirmed := c.EpochEnd() != epoch
			if confirmed {
				m.endEpoch(height)
			}

			samePools := m.applyRecord(t, c)
			c.next()

			scheduled := !c.Confirms() && height%m.rules.EpochBlocks == 0
			if scheduled {
				m.endEpoch(height)
			}
			m.pay(height)
			m.compare(c, scheduled || confirmed && samePools, float64(step+2))
		}
	})
}

// The invariants of chain.next hold for tiny and huge amounts, wiped pools, and validators that come and go.
func TestInvariantsAtTheExtremes(t *testing.T) {
	suitetest.Long(t)

	amounts := rapid.SampledFrom([]uint64{1, 2, 3, 100, 1e7, 1e13, 1 << 51})

	rapid.Check(t, func(t *rapid.T) {
		rules := drawRules(t, rapid.SampledFrom([]uint64{5, 99, 100, 0}))
		c := newChainOf(t, anyVersion.Draw(t, "version"), rules, amounts.Draw(t, "alice"), amounts.Draw(t, "bob"))
		next := func() {
			c.next()
			c.sign(anyAbsent.Draw(t, "absent"))
		}

		for range 100 {
			key := anyValidator.Draw(t, "validator")
			owner := anyOwner.Draw(t, "owner")
			amount := min(amounts.Draw(t, "amount"), types.MaxAmount-c.added)

			actions := []func(){
				next,
				func() { c.delegate(owner, key, amount) },
				func() { c.undelegate(owner, key, amount) },
				func() { c.reward(key, amount) },
				func() { c.stake(key, amount) },
				func() { c.undelegate(owner, key, 0) },
				func() { c.attend("--", key) },
				func() { c.stake(key, 0) },
				func() { c.ban(key, c.height-amount%7) },
				func() { c.unjail(key) },
			}
			actions[rapid.IntRange(0, len(actions)-1).Draw(t, "action")]()
		}

		// In version 3, a removed validator is kept until an active one replaces it.
		c.next()
		if c.Confirms() && c.stake(carol, 1) != nil {
			return // no more tokens can exist
		}

		c.next()
		c.signUntil(c.height + 10 + 2*rules.EpochBlocks + rules.UnbondingBlocks)
		c.holds("nothing is stranded", !c.NeedsBlocks() && c.Totals().Pending+c.Totals().Unbonding == 0)
	})
}
