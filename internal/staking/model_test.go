package staking

import (
	"math"
	"math/big"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// modelPool is a pool in exact fractions, without shares and batches: each event visits each stake.
type modelPool struct {
	stakes     map[types.PublicKey]*modelStake
	commission uint64
	attendance string
	status     Status
}

type modelStake struct {
	pending, bonded, exiting big.Rat
	unbonding                map[uint64]*big.Rat // by the height of the last vote
	refused                  bool                // the next block refunds pending
}

type model struct {
	rules genesis.Staking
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

func (m *model) attend(p *modelPool, mark string, height uint64) {
	rule := m.rules.Downtime
	p.attendance += mark

	start := len(p.attendance) - int(rule.WindowBlocks)
	if p.status != Active || start < 0 {
		return
	}

	if 100*uint64(strings.Count(p.attendance[start:], "+"))/rule.WindowBlocks < rule.MinSignedPercent {
		p.status = Jailed
		p.scale(fraction(100-rule.SlashPercent, 100), height)
	}
}

func (m *model) finish(height uint64) {
	for _, p := range m.pools {
		for owner, s := range p.stakes {
			if s.refused {
				move(&s.pending, m.paid[owner], nil)
			}

			if height%m.rules.EpochBlocks == 0 {
				s.unbonding[height+1] = new(big.Rat)
				move(&s.exiting, s.unbonding[height+1], nil)
				s.refused = p.status == Banned
				if !s.refused {
					move(&s.pending, &s.bonded, nil)
				}
			}

			if due := s.unbonding[height-m.rules.UnbondingBlocks-1]; due != nil {
				move(due, m.paid[owner], nil)
			}
		}
	}
}

// compare allows a difference of some tokens, which rounding explains.
func (m *model) compare(c *chain, tolerance float64) {
	near := func(what string, got uint64, exact *big.Rat) {
		if want, _ := exact.Float64(); math.Abs(float64(got)-want) > tolerance {
			c.t.Fatalf("after height %d: %s is %d, and %.2f in the model", c.height, what, got, want)
		}
	}

	for key, p := range m.pools {
		c.holds("the status is that of the model", c.view(key).Status == p.status)
		if c.height%m.rules.EpochBlocks == 0 && p.status == Active {
			near("the weight", c.view(key).Weight, p.tokens())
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
	anyOwner     = rapid.SampledFrom([]types.PublicKey{anna, ben})
)

func TestAgainstExactFractions(t *testing.T) {
	const bond = 1_000_000_007

	rapid.Check(t, func(t *rapid.T) {
		rules := drawRules(t, rapid.Uint64Range(0, 20))
		c := newChain(t, rules, bond, bond)
		m := model{rules: rules, pools: map[types.PublicKey]*modelPool{}}
		m.paid = map[types.PublicKey]*big.Rat{alice: {}, bob: {}, anna: {}, ben: {}}

		for _, key := range []types.PublicKey{alice, bob} {
			p := &modelPool{stakes: map[types.PublicKey]*modelStake{}, status: Active}
			for owner := range m.paid {
				p.stakes[owner] = &modelStake{unbonding: map[uint64]*big.Rat{}}
			}
			p.stakes[key].bonded.SetUint64(bond)
			p.commission = rapid.Uint64Range(0, 100).Draw(t, "commission")

			m.pools[key] = p
			c.ok(c.configure(key, types.Record{Stake: bond, CommissionPercent: p.commission}))
		}
		c.next()

		for step := range 40 {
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
				move(&s.pending, m.paid[owner], rest)
				move(&s.bonded, &s.exiting, rest)
			case action == 3 && c.undelegate(owner, key, 0) == nil:
				move(&s.pending, m.paid[owner], nil)
				move(&s.bonded, &s.exiting, nil)
			case action == 4 && step > 20 && c.ban(key, c.height-amount%4) == nil:
				p.status = Banned
				p.scale(fraction(100-rules.DoubleSign.SlashPercent, 100), c.height-amount%4)
			case c.unjail(key) == nil:
				p.status = Active
				p.attendance = ""
			default:
				c.reward(key, amount)
				m.reward(key, amount)
			}

			mark := rapid.SampledFrom([]string{"+", "+", "-"}).Draw(t, "signature")
			m.attend(p, mark, c.height)
			c.attend(mark, key)
			m.finish(c.height)
			m.compare(c, float64(step+2))
		}
	})
}

// The invariants of chain.next hold for tiny and huge amounts, wiped pools, and validators that come and go.
func TestInvariantsAtTheExtremes(t *testing.T) {
	amounts := rapid.SampledFrom([]uint64{1, 2, 3, 100, 1e7, 1e13, 1 << 51})

	rapid.Check(t, func(t *rapid.T) {
		rules := drawRules(t, rapid.SampledFrom([]uint64{5, 99, 100, 0}))
		c := newChain(t, rules, amounts.Draw(t, "alice"), amounts.Draw(t, "bob"))

		for range 100 {
			key := anyValidator.Draw(t, "validator")
			owner := anyOwner.Draw(t, "owner")
			amount := min(amounts.Draw(t, "amount"), types.MaxAmount-c.added)

			actions := []func(){
				c.next,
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

		c.until(c.payoutHeight(c.EpochEnd()))
		c.holds("nothing is stranded", !c.NeedsBlocks() && c.Totals().Pending+c.Totals().Unbonding == 0)
	})
}
