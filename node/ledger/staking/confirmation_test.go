package staking

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

func newVersion3Chain(t failer, stakes ...uint64) *chain {
	c := newChainOf(t, 3, shortRules(), stakes...)
	c.next()
	return c
}

func TestEpochWaitsForTheValidatorThatGainsWeight(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000, 1000, 1000)
	c.ok(c.delegate(anna, dave, 600))
	c.signUntil(10, dave)
	c.holds("dave is awaited", slices.Equal(c.Awaited(), []types.PublicKey{dave}) && c.NeedsBlocks())
	c.equal("the open epoch", c.EpochEnd(), 4)
	c.equal("weight", c.view(dave).Weight, 1000)

	c.ok(c.undelegate(anna, dave, 100))
	c.equal("refund while the epoch waits", c.paid[anna], 100)
	c.signUntil(12, dave)
	c.equal("weight with exactly a third", c.view(dave).Weight, 1000)

	c.signUntil(13)
	c.equal("weight once he signs", c.view(dave).Weight, 1500)
	c.equal("the next epoch", c.EpochEnd(), 16)
	c.holds("no one is awaited", c.Awaited() == nil)
}

func TestBlockWithoutCertificateConfirmsNothing(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000)
	c.ok(c.ban(bob, 1))
	c.ok(c.delegate(anna, alice, 10))
	c.until(9)
	c.holds("bob is kept", c.view(bob).Kept && c.view(bob).Weight == 1000 && c.view(alice).Pending == 10)
}

func TestRemovedValidatorUnbondsAfterItsLastVote(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000, 1000, 1000)
	c.ok(c.stake(bob, 0))
	c.next()
	c.signUntil(29, dave)
	c.holds("bob is kept, and not paid", c.view(bob).Kept && c.paid[bob] == 0 && c.EpochEnd() == 32)
	c.fails(c.configure(bob, types.Record{Stake: 1000, Name: "robert"}), "has not left the set yet")

	c.signUntil(42)
	c.holds("his pool unbonds with the next epoch", c.Delegations(bob)[0].Unbonding[0] == Unbonding{1000, 43})
	c.signUntil(43)
	c.equal("payout", c.paid[bob], 1000)
}

func TestLastActiveValidatorCannotBeRemoved(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000)
	c.ok(c.stake(bob, 0))
	c.fails(c.stake(alice, 0), "last validator")

	c.ok(c.configure(twin, types.Record{Stake: 1000, Name: "bob"}))
	c.fails(c.stake(alice, 0), "last validator") // bob could be left as the only member, and block his successor
	c.next()

	c.signUntil(10)
	c.ok(c.stake(alice, 0))
}

func TestSuccessorWaitsForTheNameOfAKeptValidator(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000, 1000, 1000)
	c.ok(c.stake(bob, 0))
	c.ok(c.configure(twin, types.Record{Stake: 10, Name: "bob"}))
	c.next()

	c.signUntil(6, dave)
	c.holds("only the old bob votes", c.view(bob).Kept && c.view(twin).Weight == 0)
	c.signUntil(7)
	c.holds("only the new bob votes", c.view(bob).Weight == 0 && c.view(twin).Weight == 10)
}

func TestFullSetMakesASuccessorWait(t *testing.T) {
	c := newVersion3Chain(t, 1e6)
	for i := range types.MaxValidators - 1 {
		c.ok(c.stake(named(fmt.Sprint("v", i)), 1))
	}
	c.next()
	c.signUntil(3)

	c.ok(c.stake(named("v0"), 0))
	c.ok(c.stake(bob, 1))
	c.next()
	c.signUntil(5)
	c.equal("weight before the place is free", c.view(bob).Weight, 0)
	c.signUntil(6)
	c.equal("weight afterwards", c.view(bob).Weight, 1)
}

func TestSmallestSetCanGrow(t *testing.T) {
	c := newVersion3Chain(t, 1)
	c.ok(c.stake(bob, 1000))
	c.fails(c.ban(bob, 2), "not in the validator set")
	c.next()

	c.signUntil(5)
	c.holds("bob has entered", c.view(bob).Weight == 1 && c.view(bob).WantedWeight == 1000)
	c.signUntil(6)
	c.equal("weight after his first signature", c.view(bob).Weight, 1000)
}

func TestJailNeedsAThirdOfTheWeight(t *testing.T) {
	for aliceStake, want := range map[uint64]Status{999: Active, 1000: Jailed} {
		c := newVersion3Chain(t, aliceStake, 1500, 500)
		for range 8 {
			c.CountBlock(alice, keySet{carol: false})
			c.next()
		}
		c.holds("carol is "+string(want), c.view(carol).Status == want)
	}
}

func TestAccusationEndsWhenAProposerListsTheValidator(t *testing.T) {
	c := newVersion3Chain(t, 1000, 1000, 1000, 1000)
	block := func(proposer types.PublicKey, present bool) {
		c.CountBlock(proposer, keySet{dave: present})
		c.next()
	}

	block(bob, false)
	block(carol, true)
	for range 6 {
		block(alice, false)
	}
	block(dave, false)
	c.holds("only alice accuses dave", c.view(dave).Status == Active)

	block(bob, false)
	c.holds("alice and bob jail him", c.view(dave).Status == Jailed)
}

// payoutDelay returns by how many blocks tiny delegations to bob delay an exit from alice. It checks no invariants,
// which would visit each delegation in each block.
func payoutDelay(c *chain, tiny int) uint64 {
	block := func(records func()) {
		c.sign()
		records()
		c.begin(c.Finish())
	}

	block(func() { c.ok(c.Delegate(anna, alice, 1000)) })
	for c.height < 5 {
		block(func() {})
	}
	block(func() { c.ok(c.Undelegate(anna, alice, 0, true)) })
	for c.height < 12 {
		block(func() {})
	}

	due := c.Delegations(anna)[0].Unbonding[0].Due
	block(func() {
		for i := range tiny {
			c.ok(c.Delegate(named(fmt.Sprint(i)), bob, 1))
		}
	})
	for c.paid[anna] == 0 {
		block(func() {})
	}

	return c.height - due
}

func TestTinyDelegationsDelayPayoutsOnlyInVersion2(t *testing.T) {
	for version, want := range map[int]uint64{2: 9, 3: 0} {
		c := newChainOf(t, version, shortRules(), 1e6, 1e6)
		c.equal("the delay", payoutDelay(c, 1000), want)
	}
}

func TestExitsComeBeforeABacklogOfDeposits(t *testing.T) {
	suitetest.FullOnly(t, "it settles 100,000 delegations")

	// The deposits are due one block before the exit, and fill two blocks.
	c := newChainOf(t, 3, shortRules(), 1e6, 1e6)
	c.equal("the delay", payoutDelay(c, 2*maxPayouts), 0)
}

// The API reads a state while the next blocks clone its trees. The library documents concurrent use only after
// Clone, so this runs with the race detector.
func TestReadersDoNotRaceWithBlocks(t *testing.T) {
	c := newChain(t, shortRules(), 1e6)
	for i := range 50 {
		c.ok(c.delegate(named(fmt.Sprint(i)), alice, 10))
	}
	c.until(3)

	s := c.parent
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			for range 100 {
				d := s.Delegations(named("7"))
				if d[0].Pending != 10 || s.Validators()[0].Pending != 500 || !s.NeedsBlocks() {
					t.Errorf("the state has changed: %+v", d)
				}
			}
		})
	}

	for range 100 {
		b := s.Begin(func(types.PublicKey, uint64) {})
		c.ok(b.Undelegate(named("7"), alice, 0, true))
		b.Finish()
	}
	readers.Wait()
}

// BenchmarkSettlements executes one block that settles 20,000 delegations, and encodes its changes.
func BenchmarkSettlements(b *testing.B) {
	const owners = 20_000

	c := newChainOf(b, 3, shortRules(), 1e9)
	until := func(height uint64) {
		for c.height < height {
			c.sign()
			c.begin(c.Finish())
		}
	}
	measure := func(b *testing.B) {
		for b.Loop() {
			next := c.parent.Begin(func(types.PublicKey, uint64) {}).Finish()
			if changes := len(next.Changes(c.parent)); changes < owners {
				b.Fatalf("the block has only %d changes", changes)
			}
		}
	}

	for i := range owners {
		c.ok(c.Delegate(named(fmt.Sprint(i)), alice, 100))
	}
	until(5)
	b.Run("deposits", measure)

	for i := range owners {
		c.ok(c.Undelegate(named(fmt.Sprint(i)), alice, 0, true))
	}
	until(18)
	b.Run("exits", measure)
}
