package testrun

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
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
		"she began at a snapshot":     {wipingDave("").oldest("dave", 3000).oldest("carol", 2), true},
		"but alice has the beginning": {wipingDave("").oldest("dave", 3000).oldest("carol", 2).oldest("alice", 1), false},
	} {
		current, s := tt.step()
		if evidence, isHeld := faultWatch(tt.viewFixture).findEffect(current, s, current.faults[0]); isHeld != tt.isHeld {
			t.Errorf("%s: got %v: %s", name, isHeld, evidence)
		}
	}
}
