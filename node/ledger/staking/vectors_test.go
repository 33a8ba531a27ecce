package staking

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func TestVectors(t *testing.T) {
	const row = "%-6v  %-22v  %5v  %11v  %7v  %9v  %6v  %4v\n"

	c := newChain(t, shortRules(), 1000, 1000)
	c.ok(c.configure(bob, types.Record{Stake: 1000, CommissionPercent: 10}))

	table := fmt.Sprintf(row, "height", "event", "P", "Q", "pending", "unbonding", "burned", "paid")
	block := func(height uint64, event string, apply func()) {
		c.until(height - 1)
		apply()
		c.next()

		v := c.find(bob)
		table += fmt.Sprintf(row, height, event, v.Pool.Tokens, v.Pool.Shares, v.Pending, v.Unbonding, c.burned, c.paid[anna])
	}

	block(1, "reward of 15", func() { c.reward(bob, 15) })
	block(2, "anna delegates 500", func() { c.ok(c.delegate(anna, bob, 500)) })
	block(4, "the epoch ends", func() {})
	block(5, "reward of 15", func() { c.reward(bob, 15) })
	block(6, "anna undelegates 200", func() { c.ok(c.undelegate(anna, bob, 200)) })
	block(7, "bob is counted absent", func() { c.CountBlock(alice, map[types.PublicKey]bool{bob: false}) })
	block(8, "the epoch ends", func() {})
	block(10, "evidence of height 9", func() { c.ok(c.ban(bob, 9)) })

	var entries string
	for _, e := range c.Entries() {
		if !bytes.Contains(e.Key, alice[:]) {
			entries += fmt.Sprintf("key   %x\nvalue %x\n", e.Key, e.Value)
		}
	}
	block(18, "the exit is due", func() {})

	checkListing(t, table)
	checkListing(t, entries)
}

func checkListing(t *testing.T, listing string) {
	t.Helper()

	page, err := os.ReadFile("testdata/vectors.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.ReplaceAll(string(page), "\r", ""), listing) {
		t.Errorf("testdata/vectors.md does not have:\n%s", listing)
	}
}

func TestVectorsOfVersion3(t *testing.T) {
	const row = "%-6v  %-30v  %5v  %4v  %6v  %7v  %7v  %9v  %4v\n"

	c := newChainOf(t, 3, shortRules(), 1000, 1000, 1000, 1000)
	table := fmt.Sprintf(row, "height", "event", "epoch", "P", "wanted", "granted", "awaited", "unbonding", "paid")
	block := func(height uint64, event string, apply func()) {
		c.signUntil(height - 1)
		apply()
		c.next()

		v := c.find(bob)
		table += fmt.Sprintf(row, height, event, c.EpochEnd(), v.Pool.Tokens, v.wanted(), v.Granted, v.Awaited,
			v.Unbonding, c.paid[anna])
	}
	omitBob := func(proposer types.PublicKey) func() {
		return func() {
			c.CountBlock(proposer, keySet{alice: true, bob: false, carol: true, dave: true})
			c.sign(bob)
		}
	}

	block(2, "anna delegates 600", func() { c.sign(); c.ok(c.delegate(anna, bob, 600)) })
	block(5, "alice omits bob", omitBob(alice))
	block(6, "no certificate", func() {})
	block(7, "all sign; anna undelegates 200", func() { c.sign(); c.ok(c.undelegate(anna, bob, 200)) })
	block(9, "alice omits bob", omitBob(alice))

	var entries string
	for _, e := range c.Entries() {
		if e.Key[1] == epochKind || e.Key[1] != delegationKind && bytes.Contains(e.Key, bob[:]) {
			entries += fmt.Sprintf("key   %x\nvalue %x\n", e.Key, e.Value)
		}
	}

	block(10, "alice omits bob", omitBob(alice))
	block(11, "alice omits bob", omitBob(alice))
	block(12, "carol omits bob, who is jailed", omitBob(carol))
	block(15, "bob unjails", func() { c.sign(); c.ok(c.unjail(bob)) })
	block(16, "all sign", func() { c.sign() })
	block(19, "the exit is due", func() { c.sign() })

	checkListing(t, table)
	checkListing(t, entries)
}

// Each of these vectors decides a detail that a second implementation could get wrong.
func TestVectorsOfDetails(t *testing.T) {
	var listing string
	for _, vector := range []func(*chain) string{
		refusedDeposit, exitingShares, dust, sharesOfOneToken, oneSettlement, removedPool, unjailAndReturn, clearedJail,
	} {
		c := newChain(t, shortRules(), 1000, 1000)
		c.ok(c.delegate(anna, bob, 500))
		c.until(5)
		c.reward(bob, 7)

		listing += vector(c) + "\n"
	}

	checkListing(t, listing)
}

func refusedDeposit(c *chain) string {
	c.ok(c.delegate(ben, bob, 70))
	c.ok(c.ban(bob, 5))
	c.until(8)
	pending := c.find(bob).Pending
	c.until(9)

	return fmt.Sprintf("ben delegates 70, bob is banned: pending %d after block 8, %d after 9",
		pending, c.find(bob).Pending)
}

func exitingShares(c *chain) string {
	c.ok(c.undelegate(anna, bob, 200))
	d := c.delegations.get(pair{bob, anna})

	return fmt.Sprintf("anna undelegates 200: her entry has %s shares and an exit of %s", d.shares, d.exits[0].Shares)
}

func dust(c *chain) string {
	c.reward(bob, 2)
	amount := c.Delegations(anna)[0].Tokens - 1
	c.ok(c.undelegate(anna, bob, amount))
	rest := c.delegations.get(pair{bob, anna}).shares

	return fmt.Sprintf("2 more reward, anna undelegates %d of her %d: %s shares stay, worth %d",
		amount, amount+1, rest, c.find(bob).Pool.value(rest))
}

func sharesOfOneToken(c *chain) string {
	c.ok(c.ban(bob, 5))
	c.ok(c.stake(bob, 1))
	v := c.find(bob)

	return fmt.Sprintf("bob is banned, and his stake is lowered to 1: P %d, Q %s, he keeps %s shares",
		v.Pool.Tokens, v.Pool.Shares, c.delegations.get(v.ownBond()).shares)
}

// oneSettlement has 101 delegations whose deposit and exit are both due in one block.
func oneSettlement(c *chain) string {
	const owners = maxPayoutsVersion2 + 1

	rules := shortRules()
	rules.UnbondingBlocks = 7
	c = newChain(c.t, rules, 1000, 1000)
	forAll := func(height uint64, record func(owner types.PublicKey) error) {
		c.until(height - 1)
		for i := range owners {
			c.ok(record(named(fmt.Sprint(i))))
		}
	}

	forAll(1, func(owner types.PublicKey) error { return c.delegate(owner, bob, 1) })
	forAll(6, func(owner types.PublicKey) error { return c.undelegate(owner, bob, 1) })
	forAll(14, func(owner types.PublicKey) error { return c.delegate(owner, bob, 1) })
	c.until(17)

	return fmt.Sprintf(
		"with unbonding of 7, %d owners delegate 1 in block 1, undelegate it in 6, and delegate 1 in 14:\n"+
			"  block 17 pays %d exits, and leaves %d deposits unsettled", owners, total(c.paid), c.deposits.len())
}

func removedPool(c *chain) string {
	c.ok(c.configure(bob, types.Record{CommissionPercent: 9, Maintenance: true}))
	v := *c.find(bob)
	c.until(9)
	c.ok(c.ban(bob, 5))
	c.until(18)

	return fmt.Sprintf(
		"bob is removed with commission 9 and maintenance: configured %d, commission %d, maintenance %t\n"+
			"  then banned in block 10: block 18 pays anna %d and bob %d, configured %d",
		v.Configured, v.CommissionPercent, v.Maintenance, c.paid[anna], c.paid[bob], c.find(bob).Configured)
}

func unjailAndReturn(c *chain) string {
	c.attend("----", bob)
	c.until(11)
	c.ok(c.unjail(bob))
	unjailed := *c.find(bob)

	c.attend("-", bob)
	c.ok(c.stake(bob, 0))
	c.next()
	c.ok(c.stake(bob, 1000))
	returned := c.find(bob)

	return fmt.Sprintf("bob misses blocks 6 to 9, and unjails in 12: drawFrom %d, %d blocks in the window\n"+
		"  then misses 12, is removed in 13 and returns in 14: drawFrom %d, %d blocks in the window, votesFrom %d",
		unjailed.EligibleFrom, unjailed.window.blocks, returned.EligibleFrom, returned.window.blocks, returned.VotesFrom)
}

func clearedJail(c *chain) string {
	c.attend("----", bob)
	jailed := c.find(bob).JailedUntil

	removed := c.parent.Begin(func(types.PublicKey, uint64) {})
	c.ok(removed.remove(bob))
	c.ok(c.ban(bob, 9))

	return fmt.Sprintf("bob misses blocks 6 to 9: jailedUntil %d; %d after a ban, %d after a removal",
		jailed, c.find(bob).JailedUntil, removed.find(bob).JailedUntil)
}
