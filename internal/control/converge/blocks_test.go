package converge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// leavingLoop returns a network at height 5000 whose full node a has left the spec. Only a has the blocks 4001 to 4499.
func leavingLoop(backfill *message.Backfill) *loop {
	l := movingLoop(0, 9, 9)
	l.ReplacesOnDrain = false
	l.placeOf("a").Host.Taints = nil
	l.node("a").IsLeaving = true
	l.beginOthersAt(4500, backfill)

	return l
}

func TestRemovalKeepsTheLastCopy(t *testing.T) {
	active, blocked := &message.Backfill{Active: true}, &message.Backfill{Obstacle: "why"}

	for name, tt := range map[string]struct {
		backfill   *message.Backfill
		eachMinute func(*loop)
		want       string // the minute of the removal, and its loss
	}{
		"a peer fetches the blocks": {active, func(l *loop) { l.node("b").OldestBlock -= 100 }, "5 []"},
		"it makes no progress":      {active, noChange, "never"},
		"it cannot":                 {blocked, noChange, "1 [blocks 4001 to 4499]"},
		"it never begins":           {&message.Backfill{}, noChange, "1 [blocks 4001 to 4499]"},
		"it omits its backfill":     {nil, noChange, "1 [blocks 4001 to 4499]"},
	} {
		l := leavingLoop(tt.backfill)

		got := "never"
		a := l.step()
		for minute := 0; minute < 20 && got == "never"; minute++ {
			if len(a.Remove) > 0 {
				var lost []string
				for _, gap := range a.RemovedBlocks {
					lost = append(lost, gap.Blocks.String())
				}
				got = fmt.Sprint(minute, " ", lost)
			} else if len(a.Progress) != 1 || !strings.Contains(a.Progress[0], "blocks 4001 to") || !a.Recheck {
				t.Errorf("%s: while it waits, the actions are %+v", name, a)
			}

			tt.eachMinute(l)
			a = l.stepAfter(time.Minute)
		}

		if got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
		if len(a.RemovedBlocks) > 0 || (len(a.Remove) == 0) != (got == "never") {
			t.Errorf("%s: the next step removes %v, and announces %v", name, a.Remove, a.RemovedBlocks)
		}
	}
}

func TestRemovedArchiveWaitsForItsSuccessor(t *testing.T) {
	l := leavingLoop(&message.Backfill{Active: true})
	l.node("a").IsArchive = true
	l.node("a").OldestBlock = 1

	for _, oldest := range []int64{2, 1} {
		l.makeArchive("b", oldest)
		if a := l.step(); (len(a.Remove) > 0) != (oldest == 1) || len(a.RemovedBlocks) > 0 {
			t.Errorf("b begins at block %d: it removes %v, and loses %v", oldest, a.Remove, a.RemovedBlocks)
		}
	}
}
