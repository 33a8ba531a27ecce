package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/proposer"
	"github.com/posnet/posnet/node/store"
)

// An online validator with a true rule keeps its turns while its proposal reaches a quorum within the propose timeout.
// These tests make the validators disagree on when the head was committed: by slow disks, wrong clocks and restarts.

const defaultProposeTimeout = 3 * time.Second

// slowStore and slowSignState sleep outside of the disk. MemoryDisk.BeforeSync runs with a lock, and virtual time stands
// still once a reader waits for that lock.
type slowStore struct {
	store.Store
	fsync time.Duration
}

func (s slowStore) Commit(heights ...store.Commit) error {
	time.Sleep(s.fsync)
	return s.Store.Commit(heights...)
}

type slowSignState struct {
	store.SignState
	fsync time.Duration
}

func (s slowSignState) Save(value store.SignValue, data []byte) error {
	time.Sleep(s.fsync)
	return s.SignState.Save(value, data)
}

func (n *testNode) slowDownDisk(fsync time.Duration) {
	n.data.Store = slowStore{n.data.Store, fsync}
	n.data.SignState = slowSignState{n.data.SignState, fsync}
}

// skewedClock is ahead of the other clocks by a time, which can be negative.
type skewedClock struct {
	clock.System
	ahead time.Duration
}

func (c skewedClock) Now() time.Time { return time.Now().Add(c.ahead) }

// startWithRule starts four validators with equal rules and the default timeout, and commits the first block.
func (w *testCluster) startWithRule(rule string) {
	w.t.Helper()
	w.setRules(shortInterval, fourTimes(rule)...)
	for _, n := range w.nodes {
		n.config.Consensus.ProposeTimeout = config.Duration(defaultProposeTimeout)
	}

	w.startAll()
	w.mineTo(1)
}

// playTurns calls eachHeight and waits for the next block, until a node has been drawn first three times.
// No validator may lose a turn.
func (w *testCluster) playTurns(node int, eachHeight func()) {
	w.t.Helper()
	for turns := 0; turns < 3; {
		height, drawn := w.nodes[0].Head()+1, w.firstDrawn()
		if drawn == node {
			turns++
		}

		eachHeight()
		if winner := w.winnerAt(0, height); winner.Round > 0 {
			w.t.Fatalf("v%d was drawn first for block %d, but %s has won it in round %d", drawn, height, winner.Validator, winner.Round)
		}
	}
}

func TestSlowDiskCostsNoTurn(t *testing.T) {
	suitetest.Long(t)

	const slow = 2

	for _, c := range []struct {
		rule       string
		fsync      time.Duration
		hasRecords bool
	}{
		{"pool.size >= 3 || idle >= duration('10s')", 100 * time.Millisecond, false},
		{"pool.size >= 3 || idle >= duration('10s')", time.Second, true},
		{"idle > duration('700ms')", 100 * time.Millisecond, false},
		{"idle >= duration('2s') && idle < duration('3s')", 100 * time.Millisecond, false},
		{unforeseen(everyTwoSeconds), 100 * time.Millisecond, false},
		{"pool.size >= 1 && idle >= duration('2s')", 100 * time.Millisecond, true},
		{"pool.age >= duration('2s')", 100 * time.Millisecond, true},
	} {
		t.Run(fmt.Sprintf("%s/fsync=%v", c.rule, c.fsync), func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, fourEqual, nil)
				w.nodes[slow].slowDownDisk(c.fsync)
				w.startWithRule(c.rule)

				w.playTurns(slow, func() {
					if c.hasRecords {
						w.mint(0, openAccount(t, 1), 1)
					}
				})
			})
		})
	}
}

func TestSlowDiskCostsNoTurnWithStaking(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const slow = 2
		w := prepareStakingCluster(t, fourEqual, never)
		w.nodes[slow].slowDownDisk(100 * time.Millisecond)
		w.startWithRule(everyTwoSeconds)

		w.playTurns(slow, func() { w.expectNextBlock(2*time.Second, time.Second) })
		w.expectNoPenalty(slow)
	})
}

// forEachSkew runs a test in which the clock of one validator is wrong, and with it the time in its headers.
func forEachSkew(t *testing.T, skewed int, test func(w *testCluster)) {
	for _, ahead := range []time.Duration{-4 * time.Second, -time.Second, 0, time.Second} {
		t.Run(fmt.Sprint("ahead=", ahead), func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, fourEqual, nil)
				w.nodes[skewed].engineClock = skewedClock{ahead: ahead}
				w.startWithRule("idle >= duration('5s')")
				test(w)
			})
		})
	}
}

// No block comes early, neither after a header that seems old to all, nor from the validator to which all headers seem old.
func TestWrongClockGainsNoBlock(t *testing.T) {
	suitetest.Long(t)

	const skewed = 2
	forEachSkew(t, skewed, func(w *testCluster) {
		w.playTurns(skewed, func() {
			w.expectNextBlock(5*time.Second, roundTime)
		})
		w.playTurns(skewed, func() {
			w.expectNextBlock(5*time.Second, roundTime, time.Second) // with a record
		})
	})
}

// A restarted validator has only the header to count from. It may take its own turn early, but no turn of another.
func TestRestartTakesNoTurn(t *testing.T) {
	suitetest.Long(t)

	const restarted = 2
	forEachSkew(t, restarted, func(w *testCluster) {
		w.playTurns(restarted, func() {
			isBehind := w.nodes[restarted].engineClock.Now().Before(time.Now())
			if isBehind && w.firstDrawn() == restarted {
				return // after a restart, its rule would be false by all that it knows
			}

			advanceTime(time.Second)
			w.stop(restarted)
			w.start(restarted)
		})
	})
}

// Restarted validators cannot know whether the first-drawn one is down, or has committed the head late.
func TestRestartsDelayTheBlockOfAStoppedValidatorWithinLimits(t *testing.T) {
	suitetest.Long(t)

	const due, byIdle, byAge = 10 * time.Second, "idle >= duration('10s')", "pool.age >= duration('10s')"

	for name, c := range map[string]struct {
		rule     string
		restarts int           // of the three running validators
		after    time.Duration // from the head to the restarts
		delay    time.Duration // in addition to the grace period
	}{
		"one validator has committed the head": {byIdle, 2, 5 * time.Second, 0},
		"by the age of the head":               {byIdle, 3, time.Second, time.Second},
		"by the propose timeout":               {byIdle, 3, 5 * time.Second, defaultProposeTimeout},
		"the rule is false again by then":      {byIdle + " && idle < duration('11s')", 3, 5 * time.Second, 0},
		"pool.age does not count from a block": {byAge, 3, 5 * time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, fourEqual, nil)
				w.startWithRule(c.rule)
				advanceTime(roundTime)
				start := commitTimeOf(w.winnerAt(0, 1))

				down := w.firstDrawn()
				running := []int{(down + 1) % 4, (down + 2) % 4, (down + 3) % 4}
				w.stop(down)

				advanceTime(time.Until(start.Add(c.after)))
				for _, i := range running[:c.restarts] {
					w.stop(i)
					w.start(i)
				}
				if c.rule == byAge {
					advanceTime(time.Second)
					start = time.Now()
					w.mint(running[0], openAccount(t, 1), 1)
				}

				want := due + proposer.TurnGracePeriod + c.delay
				if took := commitTimeOf(w.winnerAt(running[0], 2)).Sub(start); (took - want).Abs() > 2*roundTime {
					t.Errorf("the block came after %v, want %v", took, want)
				}
			})
		})
	}
}
