package transfers

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestDueCountIsTheInverseOfDueTime(t *testing.T) {
	rng := rand.New(rand.NewPCG(suitetest.Seed(t), 0))
	for range 2000 {
		table := timetable{start: time.Unix(1000, 0), rate: 1 + rng.Int64N(1<<rng.IntN(17)), seed: rng.Uint64()}
		number := rng.Int64N(table.rate << rng.IntN(17)) // up to 18 hours
		due := table.dueTime(number)

		slot := func(n int64) time.Time { return table.start.Add(time.Duration(n * int64(time.Second) / table.rate)) }
		if due.Before(slot(number).Add(-time.Nanosecond)) || due.After(slot(number+1)) {
			t.Fatalf("%+v: transfer %d is due outside its slot, at %v", table, number, due)
		}

		for _, now := range []time.Time{due.Add(-time.Nanosecond), due} {
			count := table.dueCount(now)
			if !table.dueTime(count).After(now) || (count > 0 && table.dueTime(count-1).After(now)) {
				t.Fatalf("%+v: %d transfers are due at %v, and transfer %d at %v", table, count, now, number, due)
			}
		}
	}
}

// With a block and a transfer per second, the transfers must arrive in all parts of the block interval.
func TestTransfersDoNotLockOntoBlocks(t *testing.T) {
	for seed := range byte(5) {
		c := newFundedChain(Options{Rate: 1, Nodes: 1, FaucetMax: tokens, Seed: [32]byte{1, 2, 3, 4, 5, 6, 7, seed}})

		var tenths [10]int
		for range 1000 {
			c.now = c.NextDue(c.now)
			tenths[time.Duration(c.now.Nanosecond())/tick]++
		}
		for _, count := range tenths {
			if count < 60 || count > 140 {
				t.Fatalf("seed %d: the tenths of a second have %v transfers, want about 100 each", seed, tenths)
			}
		}
	}
}
