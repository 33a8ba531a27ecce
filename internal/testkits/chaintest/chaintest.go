// Package chaintest extends the chain of a node by the blocks of package testchain.
package chaintest

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Open returns a new chain in memory.
func Open(t testing.TB, g *genesis.Genesis) *chain.Chain {
	t.Helper()
	c, err := chain.Open(g, store.NewMemory().Store)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Commit executes blocks and writes them to disk, one by one.
func Commit(t testing.TB, c *chain.Chain, blocks ...testchain.Block) {
	t.Helper()
	for _, b := range blocks {
		records := make([]types.VerifiedRecord, len(b.Records))
		for i, r := range b.Records {
			records[i] = types.AssumeRecordVerified(r)
		}
		x, err := c.Next().Execute(b.Header, records)
		if err == nil {
			err = c.Advance(chain.DecidedBlock{ExecutedBlock: x, Raw: b.Encode(), Certificate: b.Certificate})
		}
		if err == nil {
			_, err = c.Persist(func([]chain.DecidedBlock) {})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
