package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/proposer"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// roundTime covers the messages of one round, and the announcement before it.
	roundTime = 10 * latency
	// commitLag is by how much the commits of validators may differ without the loss of a turn.
	commitLag = 50 * time.Millisecond
	// shortInterval is the shortest one that a manifest accepts.
	shortInterval = 10 * time.Millisecond

	everyTwoSeconds = "idle >= duration('2s')"
)

// unforeseen returns an equivalent rule that compares no variable with a constant. A node notices only at its ticks
// that this rule has become true.
func unforeseen(rule string) string {
	return strings.NewReplacer("idle", "idle + duration('0s')", "pool.age", "pool.age + duration('0s')").Replace(rule)
}

// prepareTimedCluster creates a network with one equal validator for each rule.
func prepareTimedCluster(t *testing.T, interval time.Duration, rules ...string) *testCluster {
	w := prepareTestCluster(t, fourEqual[:len(rules)], nil)
	w.setRules(interval, rules...)
	return w
}

func (w *testCluster) setRules(interval time.Duration, rules ...string) {
	for i, rule := range rules {
		w.nodes[i].config.Builder.When = rule
		w.nodes[i].config.Builder.Interval = config.Duration(interval)
	}
}

func fourTimes(rule string) []string { return slices.Repeat([]string{rule}, 4) }

// winnerAt waits until a node has a block, and returns its winner.
func (w *testCluster) winnerAt(node int, height uint64) message.Winner {
	w.t.Helper()
	w.waitHeight(height, node)

	winners, err := w.nodes[node].Winners(w.t.Context(), height, 1)
	if err != nil || len(winners) != 1 || winners[0].Height != height {
		w.t.Fatalf("the winners of height %d are %+v: %v", height, winners, err)
	}
	return winners[0]
}

func commitTimeOf(winner message.Winner) time.Time { return types.Time(winner.CommitTime).Std() }

// expectNextBlock checks the time from the head of the first node to its next block, and returns the winner.
// It sends a record at each of the arrivals, which count from the head.
func (w *testCluster) expectNextBlock(due, tolerance time.Duration, arrivals ...time.Duration) message.Winner {
	w.t.Helper()
	head := w.winnerAt(0, w.nodes[0].Head())

	for _, arrival := range arrivals {
		time.Sleep(time.Until(commitTimeOf(head).Add(arrival)))
		w.mint(0, openAccount(w.t, 1), 1)
	}

	next := w.winnerAt(0, head.Height+1)
	gap := commitTimeOf(next).Sub(commitTimeOf(head))
	if gap < due || gap > due+tolerance {
		w.t.Errorf("block %d of round %d came after %v, want %v to %v", next.Height, next.Round, gap, due, due+tolerance)
	}
	return next
}

// mineTo commits blocks on all nodes, whatever their rules say.
func (w *testCluster) mineTo(height uint64) {
	w.t.Helper()
	for _, n := range w.nodes {
		n.Engine.Mine(message.Mining{Height: height, Duration: time.Minute})
	}
	w.waitHeight(height, 0)
}

// ruleExample is a rule, with the times after a block at which records arrive and at which the next block is due.
type ruleExample struct {
	rule     string
	arrivals []time.Duration
	due      time.Duration
	head     uint64 // at the start
}

// ruleExamples returns those of docs/rules.md. No time is a multiple of a tick, unless the rule makes it one.
func ruleExamples() []ruleExample {
	const first, second, third = 130 * time.Millisecond, 470 * time.Millisecond, 710 * time.Millisecond
	one, three := []time.Duration{first}, []time.Duration{first, second, third}

	return []ruleExample{
		{"pool.size >= 3 || idle >= duration('10s')", one, 10 * time.Second, 1},
		{"pool.size >= 3 || idle >= duration('10s')", three, third, 1},
		{"pool.size >= 3", three, third, 1},
		{"pool.size >= 1", one, first, 1},
		{"pool.span >= duration('3m')", []time.Duration{first, second, 3*time.Minute + third}, 3*time.Minute + third, 1},
		{"pool.age >= duration('5s')", three, first + 5*time.Second, 1},
		{"pool.size >= 3 || pool.age >= duration('10s')", one, first + 10*time.Second, 1},
		{"pool.size >= 3 || pool.age >= duration('10s')", three, third, 1},
		{everyTwoSeconds, nil, 2 * time.Second, 1},
		{"pool.bytes >= 65536 || pool.age >= duration('1s')", three, first + time.Second, 1},
		{"height <= 20 || pool.size >= 3", three, third, 20},
		{"pool.size >= 1 && idle >= duration('1m')", one, time.Minute, 1},
		{"pool.size >= 1 && idle >= duration('1m')", []time.Duration{time.Minute + third}, time.Minute + third, 1},
	}
}

// forEachExample runs a test in virtual time for each example and interval.
func forEachExample(t *testing.T, test func(t *testing.T, e ruleExample, interval time.Duration)) {
	const defaultInterval = 3 * time.Second
	intervals := suitetest.ByTier(t,
		[]time.Duration{defaultInterval},
		[]time.Duration{shortInterval, 250 * time.Millisecond, 2 * time.Second, defaultInterval, time.Hour})

	for _, e := range ruleExamples() {
		for _, interval := range intervals {
			t.Run(fmt.Sprintf("%s/due=%v/interval=%v", e.rule, e.due, interval), func(t *testing.T) {
				runSynctest(t, func(t *testing.T) { test(t, e, interval) })
			})
		}
	}
}

func TestRuleFiresWhenItBecomesTrue(t *testing.T) {
	suitetest.Long(t)

	for _, validators := range []int{1, 4} {
		t.Run(fmt.Sprint("validators=", validators), func(t *testing.T) {
			forEachExample(t, func(t *testing.T, e ruleExample, interval time.Duration) {
				w := prepareTimedCluster(t, interval, fourTimes(e.rule)[:validators]...)
				w.startAll()
				w.mineTo(e.head)

				for range 2 {
					w.expectNextBlock(e.due, roundTime, e.arrivals...)
				}
				w.expectOnlyFirstDrawnWinners()
			})
		})
	}
}

// The others pass, which can take a round for each of them.
func TestRuleOfOneValidatorFiresWhenItBecomesTrue(t *testing.T) {
	suitetest.Long(t)

	forEachExample(t, func(t *testing.T, e ruleExample, interval time.Duration) {
		w := prepareTimedCluster(t, interval, e.rule, never, "idle >= duration('1h')", "pool.age >= duration('1h')")
		w.startAll()
		w.mineTo(e.head)

		tolerance := 4 * roundTime
		if isCausedByTime := !slices.Contains(e.arrivals, e.due); isCausedByTime {
			tolerance += proposer.TurnGracePeriod
		}
		for range 2 {
			if winner := w.expectNextBlock(e.due, tolerance, e.arrivals...); winner.Key != w.nodes[0].key() {
				t.Errorf("%s has won block %d although its rule is false", winner.Validator, winner.Height)
			}
		}
	})
}

// delayCommits makes a node commit each block later than the others. Announcements still reach it at once.
func (w *testCluster) delayCommits(late int) {
	for _, from := range w.nodes {
		from.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
			if to.index != late || kind != p2p.KindVote {
				return false
			}
			if vote, err := types.DecodeVote(payload); err != nil || vote.Kind != types.Precommit {
				return false
			}

			time.AfterFunc(latency+commitLag, func() { to.Message(from.key(), kind, payload) })
			return true
		})
	}
}

// expectLateWins checks that the test has covered a turn of a node after a late commit.
func (w *testCluster) expectLateWins(late int) {
	w.t.Helper()
	other := (late + 1) % len(w.nodes)

	for height := uint64(2); height <= w.nodes[other].Head(); height++ {
		lag := commitTimeOf(w.winnerAt(late, height-1)).Sub(commitTimeOf(w.winnerAt(other, height-1)))
		if lag >= commitLag && w.winnerAt(other, height).Key == w.nodes[late].key() {
			return
		}
	}
	w.t.Error("the node has won no block after a late commit")
}

func TestLateCommitCostsNoTurn(t *testing.T) {
	suitetest.Long(t)

	const late, rule = 2, "idle >= duration('300ms')"
	old := unforeseen(rule)

	for name, rules := range map[string][]string{
		"all foresee":                 {rule, rule, rule, rule},
		"only the late node foresees": {old, old, rule, old},
		"only the others foresee":     {rule, rule, old, rule},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTimedCluster(t, shortInterval, rules...) // so a tick comes before the late node is due
				w.delayCommits(late)
				w.startAll()

				w.waitBlocks(16)
				w.expectOnlyFirstDrawnWinners()
				w.expectLateWins(late)
				advanceTime(2 * commitLag) // the delayed votes arrive
			})
		})
	}
}

// pool.age counts from the arrival at each node.
func TestLateRecordCostsNoTurn(t *testing.T) {
	const rule = "pool.age >= duration('300ms')"
	old := unforeseen(rule)

	for name, rules := range map[string][]string{
		"all foresee":                {rule, rule, rule, rule},
		"only the receiver foresees": {rule, old, old, old},
		"only the others foresee":    {old, rule, rule, rule},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTimedCluster(t, shortInterval, rules...)
				w.nodes[0].links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
					if kind == p2p.KindRecords {
						time.AfterFunc(commitLag, func() { to.Message(w.nodes[0].key(), kind, payload) })
					}
					return kind == p2p.KindRecords
				})
				w.startAll()

				w.commitBlocks(8, 0, 1, 2, 3)
				w.expectOnlyFirstDrawnWinners()
			})
		})
	}
}

func TestSlowerRuleLosesItsTurn(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const slower = "idle >= duration('2300ms')"
		w := prepareTimedCluster(t, time.Hour, everyTwoSeconds, slower, slower, slower)
		w.startAll()
		w.mineTo(1)

		var rounds uint32
		for range 6 {
			winner := w.expectNextBlock(2*time.Second, proposer.TurnGracePeriod+4*roundTime)
			rounds += winner.Round
			if winner.Key != w.nodes[0].key() {
				t.Errorf("%s has won block %d although its rule is false", winner.Validator, winner.Height)
			}
		}
		if rounds == 0 {
			t.Error("no other validator was drawn")
		}
	})
}

func TestTimedRuleWhileAValidatorIsDown(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const down = 2
		w := prepareTimedCluster(t, time.Hour, fourTimes(everyTwoSeconds)...)
		w.startAll()
		w.mineTo(1)
		w.stop(down)

		var rounds uint32
		for range 12 {
			rounds += w.expectNextBlock(2*time.Second, proposer.TurnGracePeriod+2*roundTime).Round
		}
		if rounds == 0 {
			t.Error("the validator was not drawn")
		}
	})
}

// A restarted node counts idle from the time in the header of its newest block.
func TestTimedRuleAfterRestart(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const due = 10*time.Second + 300*time.Millisecond
		w := prepareTimedCluster(t, time.Hour, "idle >= duration('10.3s')")
		w.startAll()
		head := w.winnerAt(0, 1)

		w.stop(0)
		advanceTime(3 * time.Second)
		w.startAll()

		if gap := commitTimeOf(w.winnerAt(0, 2)).Sub(commitTimeOf(head)); gap != due {
			t.Errorf("the block came after %v, want %v", gap, due)
		}
	})
}

func TestTimedRuleWithMinBlockInterval(t *testing.T) {
	const idle = 250 * time.Millisecond

	for _, minInterval := range []time.Duration{idle / 2, idle, idle + proposer.TurnGracePeriod/2, 3 * idle} {
		t.Run(minInterval.String(), func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTimedCluster(t, idle, fourTimes("idle >= duration('250ms')")...)
				for _, n := range w.nodes {
					n.config.Consensus.MinBlockInterval = config.Duration(minInterval)
				}
				w.startAll()
				w.waitBlocks(2)

				for range 6 {
					w.expectNextBlock(max(idle, minInterval), roundTime)
				}
				w.expectOnlyFirstDrawnWinners()
			})
		})
	}
}

// With staking, the first-drawn validator proposes for the rule of another.
func TestTimedRuleWithStaking(t *testing.T) {
	for name, c := range map[string]struct {
		rules     []string
		tolerance time.Duration
	}{
		"equal rules": {fourTimes(everyTwoSeconds), roundTime},
		"one rule":    {[]string{everyTwoSeconds, never, never, never}, proposer.TurnGracePeriod + roundTime},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareStakingCluster(t, fourEqual, never)
				w.setRules(time.Hour, c.rules...)
				w.startAll()
				w.waitBlocks(2)

				for range 6 {
					w.expectNextBlock(2*time.Second, c.tolerance)
				}
				w.expectOnlyFirstDrawnWinners()
			})
		})
	}
}

// The hosts of guests without a reading pass, and no validator is first-drawn then.
func TestTimedRuleWithGuests(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTimedCluster(t, time.Hour, fourTimes(everyTwoSeconds)...)
		w.startAll()

		w.enterGuest(0, "guest", w.genesis.Params.MaxGuestBalance, 70)
		w.waitFor("the guest has won", func() bool { return w.nodes[0].Head() > 0 && w.winnerAt(0, w.nodes[0].Head()).Guest })
		w.waitBlocks(1)

		var rounds uint32
		for range 12 {
			rounds += w.expectNextBlock(2*time.Second, proposer.TurnGracePeriod+2*roundTime).Round
		}
		if rounds == 0 {
			t.Error("the guest was not drawn")
		}
	})
}

// The rule is false again before the grace period ends, and between two ticks.
func TestRuleThatIsTrueOnlyBriefly(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTimedCluster(t, time.Hour, "idle >= duration('1300ms') && idle < duration('1380ms')", never, never, never)
		w.startAll()
		w.mineTo(1)

		for range 6 {
			w.expectNextBlock(1300*time.Millisecond, 4*roundTime)
		}
	})
}
