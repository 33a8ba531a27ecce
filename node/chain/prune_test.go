package chain

import (
	"math"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/store"
)

func TestPrune(t *testing.T) {
	want := testchain.TransferChain(50, 1)
	db := store.NewMemory().Store
	c := reopen(t, want.Genesis, db)
	needed := uint64(30)
	commit(t, c, want.Blocks[:10]...)
	if pruned, err := c.Prune(10, needed); pruned || err != nil {
		t.Errorf("it deletes one of the newest ten blocks: %v", err)
	}
	commit(t, c, want.Blocks[10:]...)
	if pruned, err := c.Prune(math.MaxUint64, needed); pruned || err != nil {
		t.Errorf("it deletes a block although the chain is shorter than the limit: %v", err)
	}
	for {
		if pruned, err := c.Prune(10, needed); err != nil {
			t.Fatal(err)
		} else if !pruned {
			break
		}
	}
	if c.EarliestHeight() != needed {
		t.Errorf("the earliest block is %d, and %d is needed", c.EarliestHeight(), needed)
	}
	for _, b := range want.Blocks[:needed-1] {
		if _, _, ok, err := db.RecordLocation(b.Records[0].ID()); ok || err != nil {
			t.Errorf("a record of block %d is still found: %v", b.Header.Height, err)
		}
	}
}
