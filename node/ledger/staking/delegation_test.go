package staking

import (
	"fmt"
	"math/big"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func TestDelegationFromDepositToPayout(t *testing.T) {
	c := newChain(t, shortRules(), 1000)
	c.ok(c.delegate(anna, alice, 1000))
	c.until(3)
	c.equal("weight in the epoch", c.view(alice).Weight, 1000)
	c.holds("the deposit needs blocks", c.NeedsBlocks())

	c.until(5)
	c.reward(alice, 200)
	c.next()
	c.equal("weight before the reward counts", c.view(alice).Weight, 2000)
	c.holds("a reward needs no blocks", !c.NeedsBlocks())

	c.ok(c.undelegate(anna, alice, 0))
	c.equal("exiting", c.view(alice).Exiting, 1100)
	c.until(17)
	c.equal("weight after the exit", c.view(alice).Weight, 1100)
	c.holds("it is unbonding", c.NeedsBlocks() && c.Delegations(anna)[0].Unbonding[0] == Unbonding{1100, 18})

	c.next()
	c.equal("payout", c.paid[anna], 1100)
	c.holds("only alice and her bond are left", len(c.Entries()) == 2 && !c.NeedsBlocks())
}

func TestCommissionCarriesItsRemainder(t *testing.T) {
	c := newChain(t, shortRules(), 1000)
	c.ok(c.configure(alice, types.Record{Stake: 1000, CommissionPercent: 7}))
	for range 100 {
		c.reward(alice, 1)
		c.next()
	}

	c.equal("commission", c.paid[alice], 7)
	c.equal("pool", c.view(alice).Own, 1093)
}

func TestRoundingNeverPaysMoreThanWasDeposited(t *testing.T) {
	for amount := uint64(1); amount < 30; amount++ {
		c := newChain(t, shortRules(), 97)
		c.reward(alice, 34)
		c.ok(c.delegate(anna, alice, amount))
		c.until(4)
		c.ok(c.undelegate(anna, alice, 0))
		c.until(18)

		c.holds("rounding costs anna at most a token", amount-c.paid[anna] <= 1)
		c.equal("the pool with the dust", c.view(alice).Own, 131+amount-c.paid[anna])
	}
}

// Each exit is worth 1.6 tokens. Rounded one by one, they would leave a token of their batch without an owner.
func TestDustOfABatchIsPaid(t *testing.T) {
	c := newChain(t, shortRules(), 8)
	c.ok(c.delegate(anna, alice, 1))
	c.ok(c.delegate(ben, alice, 1))
	c.until(4)

	c.reward(alice, 6)
	c.ok(c.undelegate(anna, alice, 0))
	c.ok(c.undelegate(ben, alice, 0))
	c.until(18)

	c.equal("both payouts", c.paid[anna]+c.paid[ben], 3)
	c.equal("unbonding", c.Totals().Unbonding, 0)
}

func TestShownAmountIsWhatCanBeUndelegated(t *testing.T) {
	c := newChain(t, shortRules(), 997)
	c.ok(c.delegate(anna, alice, 333))
	c.ok(c.delegate(ben, alice, 211))
	c.until(4)
	c.reward(alice, 101)

	shown := c.Delegations(anna)[0].Tokens
	c.fails(c.undelegate(anna, alice, shown+1), fmt.Sprint("the sender has ", shown))
	c.ok(c.undelegate(anna, alice, shown))
	c.ok(c.undelegate(ben, alice, 100))
	c.until(18)

	c.equal("anna's payout", c.paid[anna], shown)
	c.equal("ben's payout", c.paid[ben], 100)
	c.holds("anna has no shares left", c.Delegations(anna) == nil)
}

func TestAmountsNearTheMaximum(t *testing.T) {
	const half = types.MaxAmount / 2

	p := shortRules()
	p.MaxDelegationPercent = 1_000_000
	c := newChain(t, p, half)
	c.ok(c.delegate(anna, alice, half))
	c.fails(c.stake(alice, half+2), "only 1 more can exist")
	c.until(4)

	c.fails(c.undelegate(anna, alice, types.MaxAmount), "the sender has")
	c.ok(c.ban(alice, 4))
	c.ok(c.undelegate(anna, alice, 0))
	c.until(18)
	c.equal("payout", c.paid[anna], half*95/100)
}

func TestSharesCannotOverflow(t *testing.T) {
	var v validator
	v.Pool = pool{Tokens: 2, Shares: toShares(new(big.Int).Lsh(wide(1), 127))}

	if v.checkDeposit("amount", 1) != nil || v.checkDeposit("amount", 2) == nil {
		t.Error("the pool must have room for exactly one token")
	}
}

func TestInflatedSharesTakeNoDeposit(t *testing.T) {
	c := newChain(t, shortRules(), 1, 1)
	c.reward(alice, 999_999)
	c.ok(c.delegate(anna, alice, 499_999))
	c.until(4)
	c.equal("value of the deposit", c.Delegations(anna)[0].Tokens, 499_999)

	c.ok(c.delegate(ben, bob, 1))
	c.reward(bob, 1e9)
	c.fails(c.delegate(anna, bob, 999), "less than one share")
	c.until(9)
	c.equal("refund of a deposit that has become too small", c.paid[ben], 1)
}

func TestFaucetCannotBuyTheChain(t *testing.T) {
	c := newChain(t, shortRules(), 30, 70)
	c.fails(c.delegate(anna, alice, 1_000_000), "at most 30 more, because staking.maxDelegationPercent")
	c.ok(c.delegate(anna, alice, 20))
	c.fails(c.delegate(ben, alice, 11), "at most 10 more")

	c.until(4)
	c.fails(c.delegate(ben, alice, 11), "at most 10 more")
	c.ok(c.stake(alice, 10))
	c.fails(c.delegate(ben, alice, 1), "at most 0 more")
}

func TestInvalidDelegations(t *testing.T) {
	c := newChain(t, shortRules(), 100, 100, 100)
	c.attend("----", bob)
	c.ok(c.ban(carol, 1))

	c.fails(c.delegate(anna, ben, 1), "not a validator")
	c.fails(c.delegate(anna, bob, 1), "bob, which is jailed")
	c.fails(c.delegate(anna, carol, 1), "carol, which is banned")
	c.fails(c.delegate(anna, alice, 0), "amount adds 0")
	c.fails(c.delegate(alice, alice, 1), "in the manifest")
	c.fails(c.undelegate(alice, alice, 1), "in the manifest")
	c.fails(c.undelegate(anna, ben, 1), "not a validator")
	c.fails(c.undelegate(anna, alice, 0), "no tokens left")
}

func TestUndelegationCancelsThePendingDepositFirst(t *testing.T) {
	c := newChain(t, shortRules(), 100)
	c.ok(c.delegate(anna, alice, 50))
	c.until(4)
	c.ok(c.delegate(anna, alice, 20))
	c.ok(c.undelegate(anna, alice, 30))

	c.equal("refund", c.paid[anna], 20)
	c.equal("exiting", c.Delegations(anna)[0].Exiting, 10)
}

func TestUnbondingsAreLimited(t *testing.T) {
	p := shortRules()
	p.EpochBlocks = 1
	c := newChain(t, p, 100)
	c.ok(c.delegate(anna, alice, 50))
	c.next()

	for range maxExits {
		c.ok(c.undelegate(anna, alice, 1))
		c.ok(c.undelegate(anna, alice, 1))
		c.next()
	}

	c.fails(c.undelegate(anna, alice, 1), "maximum of 7 unbondings: wait until height 12")
	c.until(12)
	c.ok(c.undelegate(anna, alice, 1))
}

func TestWorkPerBlockIsLimited(t *testing.T) {
	const owners = 5 * maxPayoutsVersion2

	c := newChain(t, shortRules(), 1e6, 1e6)
	for i := range owners {
		c.ok(c.Delegate(named(fmt.Sprint(i)), bob, 100))
		c.added += 100
	}
	c.next()

	for c.NeedsBlocks() {
		if c.height == 4 {
			c.equal("weight with all deposits", c.view(bob).Weight, 1e6+100*owners)
			c.ok(c.ban(bob, 4))
			c.ok(c.stake(bob, 0))
		}

		parent := c.parent
		block := c.Block
		c.next()
		c.holds("the block changes few entries", len(block.Changes(parent)) <= maxPayoutsVersion2+3 && c.height < 30)
	}

	for i := range owners {
		c.equal("payout", c.paid[named(fmt.Sprint(i))], 95)
	}
}

func TestOwnBondFollowsOnlyEdits(t *testing.T) {
	p := shortRules()
	p.Downtime.SlashPercent = 10
	c := newChain(t, p, 1000, 1000)
	c.ok(c.delegate(anna, bob, 500))
	c.attend("----", bob)

	for _, step := range []struct{ configured, own uint64 }{{1000, 900}, {1090, 990}, {910, 810}, {5, 1}} {
		c.ok(c.stake(bob, step.configured))
		c.until(c.EpochEnd())
		c.equal("own bond", c.view(bob).Own, step.own)
		c.equal("delegated", c.Delegations(anna)[0].Tokens, 450)
	}

	c.until(40)
	c.equal("unbonded, rounded down", c.paid[bob], 988)
}

func TestRemovalReturnsEverything(t *testing.T) {
	c := newChain(t, shortRules(), 1000, 1000)
	c.ok(c.delegate(anna, bob, 500))
	c.until(4)
	c.ok(c.undelegate(anna, bob, 100))
	c.ok(c.delegate(ben, bob, 70))
	c.ok(c.stake(bob, 0))

	c.fails(c.delegate(anna, bob, 1), "returns its delegations from height 18")
	c.fails(c.stake(alice, 0), "last validator")
	c.holds("anna sees her tokens unbond", c.Delegations(anna)[0].Unbonding[0] == Unbonding{500, 18})

	c.until(18)
	c.holds("all are paid", c.paid[anna] == 500 && c.paid[ben] == 70 && c.paid[bob] == 1000)
	c.holds("bob is forgotten", len(c.Entries()) == 2 && !c.NeedsBlocks())
}

func TestRemovedValidatorReturnsWithOneBond(t *testing.T) {
	for _, height := range []uint64{0, 5, 20} {
		c := newChain(t, shortRules(), 1000, 1000)
		c.ok(c.stake(bob, 0))
		c.until(height)
		c.ok(c.stake(bob, 1200))
		c.until(40)
		c.equal("weight", c.view(bob).Weight, 1200)
	}
}
