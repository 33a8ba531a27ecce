package staking

import (
	"testing"

	"github.com/posnet/posnet/node/types"
)

func TestSmallStakesAreSlashed(t *testing.T) {
	c := newChain(t, shortRules(), 3, 3)
	c.ok(c.delegate(anna, bob, 2))
	c.until(4)
	c.ok(c.undelegate(anna, bob, 0))
	c.until(8)
	c.ok(c.ban(bob, 8))
	c.until(18)

	c.equal("pool", c.view(bob).Own, 2)
	c.equal("payout", c.paid[anna], 1)
}

// The exit of epoch 8 votes up to height 9, and the evidence arrives in the last block that accepts it.
func TestUnbondingIsSlashedOnceIfItVoted(t *testing.T) {
	for offense, want := range map[uint64]uint64{6: 950, 9: 950, 10: 1000} {
		c := newChain(t, shortRules(), 1000, 1000)
		c.ok(c.delegate(anna, bob, 1000))
		c.until(4)
		c.ok(c.undelegate(anna, bob, 0))
		c.ok(c.delegate(anna, alice, 300))

		c.until(offense + 7)
		c.fails(c.ban(bob, offense-1), "expires after 8 blocks")
		c.ok(c.ban(bob, offense))
		c.fails(c.ban(bob, offense+1), "already banned")
		c.until(18)

		c.equal("payout", c.paid[anna], want)
		c.equal("pool", c.view(bob).Own, 950)
		c.equal("her delegation to another validator", c.view(alice).Delegated, 300)
	}
}

func TestRemovedValidatorAnswersForItsVotes(t *testing.T) {
	c := newChain(t, shortRules(), 1000, 1000)
	c.ok(c.stake(bob, 0))
	c.ok(c.stake(carol, 1000))
	c.attend("--------", bob)

	c.fails(c.ban(carol, 2), "not in the validator set")
	c.fails(c.ban(bob, 3), "not in the validator set")
	c.fails(c.ban(alice, 11), "after this block")
	c.ok(c.ban(bob, 2))

	c.until(30)
	c.equal("payout", c.paid[bob], 950)
	c.holds("bob is gone", len(c.Validators()) == 2 && !c.NeedsBlocks())
	c.fails(c.stake(bob, 1000), "banned")
}

func TestPoolSlashedToZero(t *testing.T) {
	p := shortRules()
	p.Downtime.SlashPercent = 100
	c := newChain(t, p, 100, 100)
	c.ok(c.delegate(anna, bob, 50))
	c.attend("---", bob)
	c.ok(c.delegate(ben, bob, 30))
	c.attend("-", bob)
	c.until(9)

	c.equal("burned", c.Totals().Burned, 150)
	c.equal("refund of the pending deposit", c.paid[ben], 30)
	for _, err := range []error{c.delegate(ben, bob, 1), c.undelegate(anna, bob, 0), c.stake(bob, 101), c.unjail(bob)} {
		c.fails(err, "slashed to zero")
	}
}

func TestLastValidatorStaysUntilAnotherIsActive(t *testing.T) {
	p := shortRules()
	p.DoubleSign.SlashPercent = 100
	c := newChain(t, p, 100, 100)
	c.attend("----", alice, bob)
	c.holds("bob is kept", c.view(bob).Kept && c.view(bob).Status == Jailed && len(c.Voters()) == 1)

	c.ok(c.ban(bob, 5))
	c.reward(bob, 10)
	c.until(8)
	c.holds("bob votes without tokens", c.view(bob).Weight == 1 && c.view(bob).Own == 0)
	c.fails(c.stake(bob, 0), "last validator")
	c.fails(c.unjail(bob), "banned")

	c.ok(c.unjail(alice))
	c.next()
	c.holds("alice replaces bob", len(c.Voters()) == 1 && c.Voters()[0].Key == alice)
}

func TestDowntimeWindow(t *testing.T) {
	for pattern, want := range map[string]Status{
		"---":        Active, // the window is not full
		"--++--++--": Active,
		"---+":       Jailed,
		"+++++-+--":  Jailed,
	} {
		c := newChain(t, shortRules(), 100, 100)
		c.attend(pattern, bob)
		c.holds(pattern+" makes bob "+string(want), c.view(bob).Status == want)
	}
}

func TestJailingTwiceCountsOnce(t *testing.T) {
	p := shortRules()
	p.Downtime.SlashPercent = 10
	c := newChain(t, p, 100, 100)
	c.attend("-----", bob)
	c.equal("slashed", c.view(bob).Slashed, 10)
	c.fails(c.unjail(bob), "jailed until height 8")
	c.holds("the term needs blocks", c.NeedsBlocks())

	c.next()
	c.holds("a served term needs no blocks", !c.NeedsBlocks())
	c.ok(c.unjail(bob))
	c.fails(c.unjail(bob), "which is active")

	c.attend("---", bob)
	c.equal("weight with a new window", c.view(bob).Weight, 90)
}

func TestMaintenanceExcusesOnlyAbsences(t *testing.T) {
	c := newChain(t, shortRules(), 100, 100)
	c.ok(c.configure(bob, types.Record{Stake: 100, Maintenance: true}))
	c.attend("--------", bob)
	c.holds("bob is active", c.view(bob).Status == Active && c.view(bob).Blocks == 0)

	c.ok(c.ban(bob, 9))
	c.equal("slashed", c.view(bob).Slashed, 5)
}
