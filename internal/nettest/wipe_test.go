package nettest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

// wipingDave returns a second step, with further faults. Carol and dave are archives, and the others have pruned.
func wipingDave(faults string) viewFixture {
	f := viewOf("{}, {wipe: [dave], "+faults+"}").advance(time.Second, 3000)
	f.Network.Spec.Storage.KeepBlocks = new(int64(1000))
	f.Network.Spec.Validators[2].Storage = &v1alpha1.StorageOverride{Archive: true}
	f.Network.Spec.Validators[3].Storage = &v1alpha1.StorageOverride{Archive: true}

	return f.oldest("alice", 2000).oldest("bob", 2000).oldest("carol", 1).oldest("dave", 1)
}

func (f viewFixture) oldest(name string, height uint64) viewFixture {
	return f.reports(name, func(s *message.Status) { s.EarliestHeight = height })
}

// begunAgain begins the current step again.
func (f viewFixture) begunAgain() viewFixture {
	f.status.Steps = f.status.Steps[:len(f.status.Steps)-1]
	(&run{view: f.view}).beginStep()
	return f
}

func TestWipeWaitsForAnotherArchive(t *testing.T) {
	review := func(f viewFixture) { wipeGuard(f).review() }
	spareDave := func(f viewFixture) { f.status.Network.Spared = []string{"dave"} }
	release := func(f viewFixture) { outageGuard(f).release() }

	for name, tt := range map[string]struct {
		viewFixture
		isOrdered bool
	}{
		"carol has all blocks":          {wipingDave("").begunAgain(), true},
		"she lacks one":                 {wipingDave("").oldest("carol", 2).begunAgain(), false},
		"she does not respond":          {wipingDave("").down("carol").begunAgain().with(review), false},
		"the step stops her":            {wipingDave("stop: [carol]").begunAgain(), false},
		"it cuts her link to dave":      {wipingDave("cut: [{from: [carol], to: [dave]}]").begunAgain(), false},
		"she has the blocks later":      {wipingDave("").oldest("carol", 2).begunAgain().oldest("carol", 1).with(review), true},
		"she fails after the order":     {wipingDave("").begunAgain().down("carol").with(review), true},
		"she fails while he was spared": {wipingDave("").begunAgain().with(spareDave).down("carol").with(review).with(release), false},
	} {
		o := tt.test.Orders(tt.status, tt.Network)
		if slices.Contains(o.Wipe, "dave") != tt.isOrdered || slices.Contains(o.Stop, "dave") != tt.isOrdered {
			t.Errorf("%s: it stops %q, and wipes %q", name, o.Stop, o.Wipe)
		}
	}
}

func TestWipedArchiveNeedsItsOldestBlock(t *testing.T) {
	for name, tt := range map[string]struct {
		viewFixture
		isHeld bool
	}{
		"it is back":                  {wipingDave(""), true},
		"it is not":                   {wipingDave("").oldest("dave", 2), false},
		"carol has failed meanwhile":  {wipingDave("").oldest("dave", 3000).down("carol"), false},
		"she began at a snapshot":     {wipingDave("").oldest("dave", 2).oldest("carol", 2), true},
		"but alice has the beginning": {wipingDave("").oldest("dave", 2).oldest("carol", 2).oldest("alice", 1), false},
	} {
		current, s := tt.step()
		if evidence, isHeld := faultWatch(tt.viewFixture).findEffect(current, s, current.faults[0]); isHeld != tt.isHeld {
			t.Errorf("%s: got %v: %s", name, isHeld, evidence)
		}
	}
}

// pruningNetwork returns a second step that wipes dave at height 3000. Only he has the blocks 2001 to 2499.
func pruningNetwork(backfill *message.Backfill) viewFixture {
	f := viewOf("{}, {wipe: [dave]}").advance(time.Second, 2970)
	f.Network.Spec.Storage.KeepBlocks = new(int64(1000))
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		f = f.reports(name, func(s *message.Status) { s.EarliestHeight, s.Backfill = 2500, backfill })
	}

	return f.oldest("dave", 2001)
}

func TestWipeWaitsForBackfill(t *testing.T) {
	for name, tt := range map[string]struct {
		backfill  *message.Backfill
		perMinute uint64
		want      string
	}{
		"alice fetches the blocks": {&message.Backfill{Active: true}, 25, "wipe after 20 minutes"},
		"she makes no progress":    {&message.Backfill{Active: true}, 0, "Error"},
		"her release is too old":   {nil, 0, "Error"},
	} {
		hasNoOldEvents := func(s *message.Status) { s.Backfill = &message.Backfill{ExecutedFrom: 2500} }
		f := pruningNetwork(tt.backfill).reports("dave", hasNoOldEvents).begunAgain()

		got := ""
		for minute := uint64(0); got == ""; minute++ {
			o := faultWatch(f).confirm()

			switch isOrdered := len(f.test.Orders(f.status, f.Network).Wipe) > 0; {
			case o.verdict != "" && strings.Contains(o.message, "blocks 2001 to 2499"):
				got = string(o.verdict)
			case o.verdict != "":
				got = o.message
			case isOrdered:
				got = fmt.Sprintf("wipe after %d minutes", minute)
			}

			f.Time = f.Time.Add(time.Minute)
			wipeGuard(f.oldest("alice", 2500-(minute+1)*tt.perMinute)).review()
		}
		if got != tt.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestWipeKeepsTheLastEvents(t *testing.T) {
	// A peer that does not respond may have the events.
	for absent, want := range map[string]v1alpha1.Verdict{"": v1alpha1.VerdictError, "carol": ""} {
		f := pruningNetwork(&message.Backfill{ExecutedFrom: 2500}).oldest("alice", 2001)
		f = f.reports("dave", func(s *message.Status) { s.Backfill = &message.Backfill{ExecutedFrom: 2001} })
		(&run{view: f.down(strings.Fields(absent)...).begunAgain().view}).updateStep()

		s := f.status.Steps[1]
		if s.Verdict != want || !strings.Contains(s.LostBlocks, "events of blocks 2001 to 2499") {
			t.Errorf("without %q, the step is %+v", absent, s)
		}
		if wiped := f.test.Orders(f.status, f.Network).Wipe; len(wiped) > 0 {
			t.Errorf("without %q, the test wipes %v", absent, wiped)
		}
	}
}

func TestWipedNodeNeedsItsOlderBlocks(t *testing.T) {
	f := pruningNetwork(&message.Backfill{Active: true}).oldest("alice", 2001)
	current, s := f.step()

	for _, poll := range []struct {
		oldest            uint64
		isHeld, hasFailed bool
	}{{2900, false, false}, {2800, false, false}, {2800, false, true}, {2001, true, false}} {
		f.Time = f.Time.Add(time.Minute)
		w := faultWatch(f.oldest("dave", poll.oldest))

		evidence, isHeld := w.findEffect(current, s, current.faults[0])
		hasFailed := !isHeld && w.awaitEffect(w.check(s.Name, testfault.Wipe), time.Hour).verdict != ""
		if isHeld != poll.isHeld || hasFailed != poll.hasFailed {
			t.Errorf("%+v: got %v and %v: %s", poll, isHeld, hasFailed, evidence)
		}
	}
}
