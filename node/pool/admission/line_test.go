package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// fillLine gives each link a backlog that leaves with 1,000 bytes per second.
func (f *fixture) fillLine(seconds int64) {
	start := time.Now()
	f.Line = congestion.New(func(types.PublicKey, p2p.LinkKind) p2p.Traffic {
		return p2p.Traffic{Offered: 1e9, Backlog: max(0, 1000*seconds-time.Since(start).Milliseconds())}
	}, clock.System{}, time.Second)
	f.Line.SetValidators(f.Chain.Next().Validators)

	f.Line.IsFull()
	time.Sleep(time.Second)
	f.Line.IsFull()
}

func TestFullLineRefusesOnlyNewRecordsThatCanWait(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		known := f.transfer("alice", 1, 0)
		if err := f.submit(known); err != nil {
			t.Fatal(err)
		}
		f.fillLine(60)

		if err := f.submit(known); err != nil {
			t.Errorf("a known record gets %v", err)
		}
		if err := f.submit(known, f.transfer("alice", 1, 1)); !errors.Is(err, errdefs.ErrLineFull) {
			t.Errorf("a new record gets %v", err)
		}
		if err := f.checkLine([]*types.Record{{Type: types.StakeChange}, {Type: types.Unjail}}); err != nil {
			t.Errorf("the records of validators get %v", err)
		}
		f.checkPool(known)

		f.SetDeciding(true)
		time.Sleep(StallTimeout + time.Second)
		if err := f.submit(f.transfer("bob", 1, 0)); !errors.Is(err, errStalled) {
			t.Errorf("without blocks, a new record gets %v", err)
		}
	})
}

func TestSlowLineLimitsThePoolOnlyIfABlockIsDue(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		f.fillLine(3)
		time.Sleep(2 * time.Second)

		const twoBlocks = 64
		f.SetBlockDue(true)
		for nonce := range uint64(twoBlocks + 1) {
			if err := f.submit(f.transfer("alice", 1, nonce)); err != nil {
				t.Fatalf("record %d gets %v", nonce, err)
			}
		}

		next := f.transfer("bob", 1, 0)
		if err := f.submit(next); !errors.Is(err, errdefs.ErrLineFull) {
			t.Errorf("a record for a third block gets %v", err)
		}
		f.SetBlockDue(false)
		if err := f.submit(next); err != nil {
			t.Errorf("a record that the rule waits for gets %v", err)
		}
	})
}
