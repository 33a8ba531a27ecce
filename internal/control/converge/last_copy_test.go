package converge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/node/rpc/message"
)

// defaultLoop is like movingLoop, without any setting of replaceOnDrain.
func defaultLoop(stakes ...uint64) *loop {
	l := movingLoop(stakes...)
	l.ReplacesOnDrain = false
	l.Spec.Validators = l.Stored.Spec.Validators

	return l
}

func (l *loop) keepAllBlocks() {
	l.Spec.Storage.KeepBlocks = new(int64(0))
	for i := range l.Validators {
		l.Validators[i].OldestBlock = 1
	}
}

func TestBudgetHoldsOnlyTheLastCopy(t *testing.T) {
	single, withFullNode := []uint64{9}, []uint64{9, 0}
	twoArchives := func(l *loop) {
		l.makeArchive("a", 1)
		l.makeArchive("b", 1)
	}
	onOneHost := func(l *loop) { l.placeOf("b").Host = l.placeOf("a").Host }
	both := func(first, second func(*loop)) func(*loop) {
		return func(l *loop) {
			first(l)
			second(l)
		}
	}

	for name, tt := range map[string]struct {
		stakes []uint64
		change func(*loop)
		held   string
	}{
		"the only node":          {single, noChange, "a"},
		"it is not ready":        {single, func(l *loop) { l.node("a").CountsForQuorum, l.node("a").PodReady = false, false }, "a"},
		"its volume is unread":   {single, func(l *loop) { l.placeOf("a").Volume = hosts.UnknownVolume }, "a"},
		"the network is paused":  {single, func(l *loop) { l.Spec.Paused = true }, "a"},
		"it is suspended":        {single, func(l *loop) { l.Spec.Hibernate = true }, ""},
		"a network disk":         {single, func(l *loop) { l.placeOf("a").Volume = hosts.MovableVolume }, ""},
		"its pod does not run":   {single, func(l *loop) { takeDown(l.node("a")) }, ""},
		"the user takes it":      {single, func(l *loop) { l.Spec.Disruption.ReplaceOnDrain = new(false) }, ""},
		"there are no budgets":   {single, func(l *loop) { l.LacksBudgets = true }, ""},
		"a full node has a copy": {withFullNode, (*loop).keepAllBlocks, ""},
		"but is down":            {withFullNode, func(l *loop) { takeDown(l.node("b")) }, "a"},
		"or stuck in a young chain": {withFullNode, func(l *loop) {
			l.keepAllBlocks()
			l.Stored.Status.Height, l.node("a").Height = 15, 15
			l.node("b").CountsForQuorum, l.node("b").Height = false, 0
		}, "a"},

		"all keep all blocks":   {four, (*loop).keepAllBlocks, ""},
		"two of them on a host": {four, both((*loop).keepAllBlocks, onOneHost), ""},
		"the others lack one":   {four, func(l *loop) { l.beginOthersAt(4002, &message.Backfill{}) }, "a"},
		"or only its events":    {four, func(l *loop) { l.executeOthersFrom(4002) }, ""},
		"the only archive":      {four, func(l *loop) { l.makeArchive("a", 1) }, "a"},
		"it is a full node":     {[]uint64{0, 9, 9, 9, 9}, func(l *loop) { l.makeArchive("a", 1) }, "a"},
		"it is critical":        {critical, func(l *loop) { l.makeArchive("a", 1) }, "a"},
		"two archives":          {four, both(twoArchives, func(l *loop) { l.placeOf("a").Host.Taints = nil }), ""},
		"one is about to leave": {four, twoArchives, "b"},
		"on the same host":      {four, both(twoArchives, onOneHost), "a"},
		"on two draining hosts": {four, both(twoArchives, func(l *loop) { cordon(l.node("b")) }), "a"},
	} {
		l := defaultLoop(tt.stakes...)
		tt.change(l)
		l.step()
		a := l.stepAfter(15 * time.Second)

		b := a.Budget
		if got := strings.Join(b.LastCopies, " "); got != tt.held {
			t.Errorf("%s: the budget holds %q", name, got)
		}
		if isReported := strings.Contains(fmt.Sprint(a.BlockedDrains), "replaceOnDrain to false"); isReported != (tt.held == "a") {
			t.Errorf("%s: the blocked drains are %v", name, a.BlockedDrains)
		}

		unshared := slices.Concat(b.Critical, b.Drained, b.LastCopies)
		if !b.CoversFullNodes {
			unshared = append(unshared, b.FullNodes...)
		}
		slices.Sort(unshared)
		if len(slices.Compact(unshared))+b.NonCritical != len(l.Validators) || b.MaxUnavailable > b.NonCritical {
			t.Errorf("%s: the budget %+v does not add up", name, b)
		}
	}
}

// Each condition alone decides whether the second archive counts as a copy of the first. No host is draining at first, because a
// drain can evict both before the operator reacts.
func TestArchivesThatMayLeaveTogetherAreNoCopies(t *testing.T) {
	onOneHost := func(l *loop) { l.placeOf("b").Host = l.placeOf("a").Host }

	for name, tt := range map[string]struct {
		change func(*loop)
		held   string
	}{
		"on two hosts":             {noChange, ""},
		"on one host":              {onOneHost, "a"},
		"the other host is closed": {func(l *loop) { cordon(l.node("b")) }, "a"},
		"the other has a network disk": {func(l *loop) {
			onOneHost(l)
			l.placeOf("b").Volume = hosts.MovableVolume
		}, ""},
		"all nodes are archives": {func(l *loop) {
			onOneHost(l)
			l.keepAllBlocks()
		}, ""},
	} {
		l := defaultLoop(four...)
		l.placeOf("a").Host.Taints = nil
		l.makeArchive("a", 1)
		l.makeArchive("b", 1)
		tt.change(l)

		if got := strings.Join(l.step().Budget.LastCopies, " "); got != tt.held {
			t.Errorf("%s: the budget holds %q, want %q", name, got, tt.held)
		}
	}
}

// Only the validator a and the full node e have the blocks 4001 to 4499, and e is removed because a has them.
func TestRemovedNodeIsNoCopy(t *testing.T) {
	for name, change := range map[string]func(*loop){
		"by default":          func(l *loop) { l.ReplacesOnDrain = false },
		"with replaceOnDrain": noChange,
	} {
		for _, isRemoved := range []bool{false, true} {
			l := movingLoop(20, 3, 3, 3, 0, 3, 3, 3, 3) // a cannot move, and the budget can spare several pods
			l.beginOthersAt(4500, &message.Backfill{})
			l.node("e").OldestBlock = 4001
			l.node("e").IsLeaving = isRemoved
			change(l)

			a := l.step()
			isHeld := slices.Contains(a.Budget.LastCopies, "a") || (a.Budget.HoldsUnready && len(a.Budget.Drained) == 0)
			if isHeld != isRemoved || slices.Contains(a.Remove, "e") != isRemoved {
				t.Errorf("%s: it removes %v, and the budget is %+v", name, a.Remove, a.Budget)
			}
		}
	}
}

// A budget would not keep their blocks, and a policy that refuses it would hold up the removal.
func TestRemovedNodesAreNotHeld(t *testing.T) {
	l := leavingLoop(&message.Backfill{Obstacle: "why"})
	if a := l.step(); !slices.Contains(a.Budget.LastCopies, "a") {
		t.Fatalf("while the removal waits, the budget is %+v", a.Budget)
	}

	if a := l.stepAfter(time.Minute); len(a.Remove) != 1 || len(a.Budget.LastCopies) > 0 {
		t.Errorf("it removes %v, and the budget is %+v", a.Remove, a.Budget)
	}
}

func TestLastCopyWithoutItsBudgetIsAtRisk(t *testing.T) {
	for _, isCordoned := range []bool{true, false} {
		l := defaultLoop(9)
		l.node("a").HasBudgetFailed = true
		if !isCordoned {
			l.placeOf("a").Host.Taints = nil
		}

		l.step()
		a := l.stepAfter(time.Hour)
		isAtRisk := len(a.Risks) == 1 && a.Risks[0].Reason == conditions.ReasonVolumeAtRisk
		if !isAtRisk || len(a.BlockedDrains) > 0 || len(a.Budget.LastCopies) != 1 {
			t.Errorf("with a cordon %t: got %+v", isCordoned, a)
		}
	}
}

func TestLastCopyLeavesTheOtherPodsEvictable(t *testing.T) {
	for name, tt := range map[string]struct {
		stakes []uint64
		change func(*loop)
		want   converge.Budget
	}{
		"a healthy network":        {four, noChange, converge.Budget{NonCritical: 3, MaxUnavailable: 1}},
		"the archive is not ready": {four, func(l *loop) { l.node("a").PodReady = false }, converge.Budget{NonCritical: 3}},
		"its host has lost a peer": {seven, func(l *loop) {
			l.placeOf("b").Host = l.placeOf("a").Host
			evict(l.node("b"))
		}, converge.Budget{NonCritical: 6}},
		"it is critical": {critical, func(l *loop) { l.Spec.Disruption.AllowQuorumLoss = new(false) },
			converge.Budget{NonCritical: 3, MaxUnavailable: 1}},
	} {
		l := defaultLoop(tt.stakes...)
		l.makeArchive("a", 1)
		tt.change(l)

		tt.want.LastCopies = []string{"a"}
		if got := *l.step().Budget; fmt.Sprint(got) != fmt.Sprint(tt.want) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestLastCopyOnAnOpenHostIsNoIssue(t *testing.T) {
	l := defaultLoop(9)
	l.placeOf("a").Host.Taints = nil

	if a := l.step(); len(a.Budget.LastCopies) != 1 || !a.IsAtRest() {
		t.Errorf("got %+v", a)
	}
}

// The user follows the advice of a blocked drain. The pod ends either with its claim, or by a restart that keeps the volume.
func TestReplacedVolumeIsNotAtRisk(t *testing.T) {
	for _, isReplaced := range []bool{true, false} {
		l := movingLoop(four...)
		l.executeOthersFrom(4002)
		l.step()
		l.stepAfter(time.Minute)

		takeDown(l.node("a"))
		l.node("a").HasNewVolume = isReplaced
		if risks := l.step().Risks; (len(risks) == 0) != isReplaced {
			t.Errorf("the claim is deleted: %v, and the risks are %v", isReplaced, risks)
		}
	}
}
