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
	block(7, "bob is counted absent", func() { c.CountSignature(bob, false) })
	block(8, "the epoch ends", func() {})
	block(10, "evidence of height 9", func() { c.ok(c.ban(bob, 9)) })

	var entries string
	for _, e := range c.Entries() {
		if !bytes.Contains(e.Key, alice[:]) {
			entries += fmt.Sprintf("key   %x\nvalue %x\n", e.Key, e.Value)
		}
	}
	block(18, "the exit is due", func() {})

	page, err := os.ReadFile("../../docs/protocol-staking.md")
	c.ok(err)
	for _, listing := range []string{table, entries} {
		if !strings.Contains(strings.ReplaceAll(string(page), "\r", ""), listing) {
			t.Errorf("the specification does not have:\n%s", listing)
		}
	}
}
