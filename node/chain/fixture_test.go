package chain

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// reopen opens the chain of a store as after a restart.
func reopen(t *testing.T, g *genesis.Genesis, db store.Store) *Chain {
	t.Helper()
	c, err := Open(g, db)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// advance executes blocks of another chain, and makes them the head.
func advance(t *testing.T, c *Chain, blocks ...testchain.Block) {
	t.Helper()
	for _, b := range blocks {
		records := make([]types.VerifiedRecord, len(b.Records))
		for i, r := range b.Records {
			records[i] = types.AssumeRecordVerified(r)
		}
		x, err := c.Next().Execute(b.Header, records)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Advance(DecidedBlock{ExecutedBlock: x, Raw: b.Encode(), Certificate: b.Certificate}); err != nil {
			t.Fatal(err)
		}
	}
}

// commit makes blocks of another chain the head, and writes them to disk one by one.
func commit(t *testing.T, c *Chain, blocks ...testchain.Block) {
	t.Helper()
	for _, b := range blocks {
		advance(t, c, b)
		if _, err := c.Persist(func([]DecidedBlock) {}); err != nil {
			t.Fatal(err)
		}
	}
}

// commitHook calls a function before each commit, which may change it.
type commitHook struct {
	store.Store
	before func([]store.Commit)
}

func (s *commitHook) Commit(commits ...store.Commit) error {
	s.before(commits)
	return s.Store.Commit(commits...)
}
