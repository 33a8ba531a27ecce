package ledger_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

func delegator(i int) types.Account {
	return types.KeyedAccount(types.PublicKey(types.SumHash(fmt.Append(nil, i))))
}

func delegation(c *testchain.Chain, kind types.RecordType, i int, amount uint64) *types.Record {
	return &types.Record{
		Type: kind, Sender: delegator(i), Validator: testchain.Key("dave").Public(), Amount: amount,
		Nonce: c.State.Account(delegator(i)).Nonce,
	}
}

// delegatedChain has 100,000 accounts, some of which have delegated to dave. Its next block ends the epoch.
func delegatedChain(b *testing.B, delegations int) *testchain.Chain {
	g := testchain.StakingGenesis()
	g.Validators[3].Stake = 1e13
	g.Origin = &genesis.Origin{} // the accounts need no valid keys
	for i := range 100_000 {
		g.Accounts = append(g.Accounts, genesis.Account{Account: delegator(i), Balance: 1e7})
	}

	c := testchain.New(g)
	var records []*types.Record
	for i := range delegations {
		records = append(records, delegation(c, types.Delegate, i, 1e6))
	}

	addBlock(b, c.State, records...)
	addBlock(b, c.State)
	addBlock(b, c.State)
	return c
}

// BenchmarkDelegations shows that the cost of a block does not follow the number of delegations.
func BenchmarkDelegations(b *testing.B) {
	for _, n := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			c := delegatedChain(b, n)
			b.Run("epoch with all deposits", func(b *testing.B) { benchmarkExecution(b, c) })

			for c.State.NeedsBlocks() {
				addBlock(b, c.State)
			}

			b.Run("slash and removal", func(b *testing.B) {
				removal := c.Stake("dave", 0)
				removal.Nonce = 0 // no block with it is committed
				benchmarkExecution(b, c, c.DoubleSign("dave", c.State.Height()), removal)
			})
			b.Run("reward", func(b *testing.B) { benchmarkCommit(b, c, 0) })
			b.Run("20 records", func(b *testing.B) { benchmarkCommit(b, c, 20) })
		})
	}
}

// benchmarkExecution executes the same block again and again, without a commit.
func benchmarkExecution(b *testing.B, c *testchain.Chain, records ...*types.Record) {
	s := c.State
	dave := testchain.Key("dave").Public()
	records = append([]*types.Record{{Type: types.Signers, Height: s.Height()}}, records...)

	for b.Loop() {
		e := s.NewExecution(s.Height()+1, s.NextTime(0), dave, dave)
		for _, r := range records {
			if err := e.Apply(types.AssumeRecordVerified(r)); err != nil {
				b.Fatal(err)
			}
		}
		if _, err := e.Finalize(lottery.Output{}); err != nil {
			b.Fatal(err)
		}
	}
}

// benchmarkCommit commits and hashes blocks in which accounts delegate and undelegate.
func benchmarkCommit(b *testing.B, c *testchain.Chain, size int) {
	records := make([]*types.Record, size)
	next := 0

	c.State.Digest()
	for b.Loop() {
		for i := range records {
			records[i] = delegation(c, types.Delegate+types.RecordType(i%2), next%1000, 1)
			next++
		}

		addBlock(b, c.State, records...)
		c.State.Digest()
	}
}
