package proposer

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/parttest"
)

// countingClock counts the timers that are set.
type countingClock struct {
	clock.Clock
	timers int
}

func (c *countingClock) AfterFunc(d time.Duration, f func()) clock.Timer {
	c.timers++
	return c.Clock.AfterFunc(d, f)
}

// timedBuilder is a builder whose idle time begins now, and whose alarm evaluates the rule.
type timedBuilder struct {
	*Builder
	counter countingClock
	wakeUps int
}

func newTimedBuilder(n *parttest.Node, when string) *timedBuilder {
	b := &timedBuilder{Builder: newBuilder(n, when), counter: countingClock{Clock: n.Clock}}

	start := time.Now()
	b.Rule.Idle = func() time.Duration { return time.Since(start) }
	b.Alarm.Clock = &b.counter
	b.Alarm.Call = func() {
		b.wakeUps++
		b.Evaluate(false)
	}
	return b
}

func TestWaitingSetsNoTimer(t *testing.T) {
	for _, rule := range []string{
		"false", "manual", "pool.size >= 3", "pool.age >= duration('1s')", "pool.size >= 1 && idle >= duration('1s')",
		"idle >= duration('1h')",
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			b := newTimedBuilder(n, rule)
			for range 10 {
				b.Evaluate(true)
				n.Wait(300 * time.Millisecond)
			}

			if b.counter.timers > 0 {
				t.Errorf("%q has set %d timers", rule, b.counter.timers)
			}
		})
	}
}

func TestBusyPoolKeepsOneTimer(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		b := newTimedBuilder(n, "pool.age >= duration('1s') || idle >= duration('1s')")
		for range 20 {
			n.AddToPool(n.Forged.Transfer("anna", "ben", 1))
			b.Evaluate(false)
			n.Wait(10 * time.Millisecond)
		}
		if b.counter.timers != 1 || b.HasCandidate() {
			t.Fatalf("%d timers, candidate %v", b.counter.timers, b.HasCandidate())
		}

		n.Wait(time.Second)
		if !b.HasCandidate() {
			t.Errorf("no candidate after %d wake-ups", b.wakeUps)
		}
	})
}

func TestEarlierThresholdReplacesTheTimer(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		b := newTimedBuilder(n, "idle >= duration('2s') || pool.age >= duration('500ms')")
		b.Evaluate(false)
		n.AddToPool(n.Forged.Transfer("anna", "ben", 1))
		b.Evaluate(false)

		n.Wait(500*time.Millisecond + TurnGracePeriod)
		if !b.HasCandidate() {
			t.Fatal("no candidate")
		}

		before := b.wakeUps
		n.Wait(time.Minute)
		if b.wakeUps != before {
			t.Error("the replaced timer went off")
		}
	})
}

func TestNextHeightCancelsTheAlarm(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		b := newTimedBuilder(n, "idle >= duration('1s')")
		b.Evaluate(false)
		b.StartHeight()

		n.Wait(time.Minute)
		if b.counter.timers != 1 || b.wakeUps > 0 {
			t.Errorf("%d timers, %d wake-ups", b.counter.timers, b.wakeUps)
		}
	})
}
