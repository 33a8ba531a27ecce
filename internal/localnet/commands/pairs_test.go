package commands

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/types"
)

// scope is how a command relates to the chain on which it begins.
type scope int

const (
	anyChain scope = iota
	thisChain
	replacesChain
)

type command struct {
	name  string
	scope scope
	run   func(*fixture) error
}

// allCommands meet at validator b wherever they can.
var allCommands = []command{
	{"set", thisChain, func(f *fixture) error { return f.set(`{"name": "b", "stake": 2}`, admin.Settings{}) }},
	{"set another", thisChain, func(f *fixture) error { return f.set(`{"name": "c", "stake": 3}`, admin.Settings{}) }},
	{"stop", thisChain, func(f *fixture) error { return f.Stop("b") }},
	{"start", thisChain, func(f *fixture) error { return f.Start("b") }},
	{"fault", thisChain, func(f *fixture) error { return f.fault("stop b") }},
	{"wipe", thisChain, func(f *fixture) error { return f.fault("wipe c") }},
	{"mine", thisChain, func(f *fixture) error { return f.Mine(f.t.Context(), 5, func(mining.Progress) {}) }},
	{"advance", thisChain, func(f *fixture) error { return f.Advance(f.t.Context(), time.Hour, 1, func(mining.Progress) {}) }},

	{"clear", anyChain, func(f *fixture) error { return f.Faults.Clear(f.t.Context(), "") }},
	{"checkpoint", anyChain, func(f *fixture) error { return onlyError(f.Checkpoints.Save(f.t.Context(), "second")) }},
	{"delete", anyChain, func(f *fixture) error { return f.Checkpoints.Delete(f.t.Context(), "first") }},
	{"manifest", anyChain, applyManifest},

	{"reset", replacesChain, func(f *fixture) error { return f.Reset("") }},
	{"set with reset", replacesChain, func(f *fixture) error { return f.set(`{"name": "d", "stake": 4}`, admin.Settings{Reset: true}) }},
	{"revert", replacesChain, func(f *fixture) error { return onlyError(f.Checkpoints.Revert(f.t.Context(), "first")) }},
}

// applyManifest makes the two polls that apply a saved manifest without the pause between them.
func applyManifest(f *fixture) error {
	f.save("stake: 90", "stake: 95")
	for range 2 {
		f.commands.editor.checkManifest(f.t.Context())
	}
	return nil
}

// prepare leaves a checkpoint and a fault, so that each command has something to do.
func prepare(f *fixture) {
	f.must(onlyError(f.Checkpoints.Save(f.t.Context(), "first")))
	f.must(f.fault("stop d"))
}

// outcome is that of two commands.
type outcome struct {
	first, second error
	state         string
}

// The second command of a pair begins at one of these times after the first.
const (
	duringChange = stepTime / 2
	duringWait   = stepTime + stepTime/2
	afterwards   = 10 * stepTime
)

func playPair(t *testing.T, first, second command, delay time.Duration) (o outcome) {
	o.state = simulate(t, func(f *fixture) {
		prepare(f)

		var wg sync.WaitGroup
		wg.Go(func() { o.first = first.run(f) })
		time.Sleep(delay)
		o.second = second.run(f)
		wg.Wait()
	})
	return o
}

// Commands that overlap leave the network as if one had followed the other. The exception is a command that was meant for a
// chain which is being replaced: it fails, and has no effect.
func TestEachPairOfCommands(t *testing.T) {
	nothing := command{run: func(*fixture) error { return nil }}

	for _, first := range allCommands {
		t.Run(first.name, func(t *testing.T) {
			alone := playPair(t, first, nothing, afterwards)
			if alone.first != nil {
				t.Fatal(alone.first)
			}

			for _, second := range suitetest.Sample(t, allCommands, 8) {
				t.Run(second.name, func(t *testing.T) { checkPair(t, first, second, alone) })
			}
		})
	}
}

func checkPair(t *testing.T, first, second command, alone outcome) {
	inOrder := playPair(t, first, second, afterwards)

	// A command must say so if its effect is gone before it has seen that.
	mayBeUndone := second.scope == replacesChain && first.scope == thisChain
	if strings.HasPrefix(first.name, "set") {
		mayBeUndone = second.scope == replacesChain || second.name == "manifest"
	}

	for _, delay := range []time.Duration{duringChange, duringWait} {
		wantState, mustFail := inOrder.state, inOrder.second != nil
		if first.scope == replacesChain && second.scope == thisChain && delay == duringChange {
			wantState, mustFail = alone.state, true
		}

		got := playPair(t, first, second, delay)
		if got.state != wantState {
			t.Errorf("with a delay of %v:\n got %s\nwant %s", delay, got.state, wantState)
		}
		if (got.second != nil) != mustFail {
			t.Errorf("with a delay of %v, the second command returns %v", delay, got.second)
		}
		if got.first != nil && !mayBeUndone {
			t.Errorf("with a delay of %v, the first command returns %v", delay, got.first)
		}
	}
}

func TestNoFaultOutlastsItsChain(t *testing.T) {
	for _, c := range allCommands {
		simulate(t, func(f *fixture) {
			prepare(f)
			f.must(c.run(f))
			f.rest()

			mustEnd := c.scope == replacesChain || c.name == "clear"
			if hasEnded := f.Info().Nodes[3].Running; hasEnded != mustEnd {
				t.Errorf("after %s: %v", c.name, f.model)
			}
		})
	}
}

// The nodes read the stored lead, and mining waits for the new time. If these disagree, an advance hangs or sets the time back.
func TestAdvancesAddUp(t *testing.T) {
	simulate(t, func(f *fixture) {
		var sum time.Duration
		for _, by := range []time.Duration{336 * time.Hour, time.Hour, time.Hour} {
			sum += by
			wantTime := types.TimeOf(time.Now().Add(sum))
			f.must(f.Advance(f.t.Context(), by, 1, func(mining.Progress) {}))

			lead, err := clockfile.Read(f.env.Dir.Path())
			f.must(err)
			if newTime := f.model.chain.advancedTo; lead != sum || newTime != wantTime {
				t.Errorf("the lead is %v, and the time %v; want %v and %v", lead, newTime, sum, wantTime)
			}
		}
	})
}

// The supervisor unlocks the directory after Close, so a later change could harm another network.
func TestNothingChangesAfterClose(t *testing.T) {
	for _, c := range allCommands {
		var closed string
		final := simulate(t, func(f *fixture) {
			prepare(f)

			var wg sync.WaitGroup
			wg.Go(func() { c.run(f) })
			time.Sleep(duringChange)
			f.commands.Close()
			closed = f.model.String()

			wg.Wait()
			c.run(f)
		})

		if final != closed {
			t.Errorf("%s:\nat Close: %s\n   later: %s", c.name, closed, final)
		}
	}
}

// A fault can wait for half a minute. Meanwhile, the user can look and repair, but cannot overtake a revert with an edit.
func TestCommandsDuringAConfirmation(t *testing.T) {
	simulate(t, func(f *fixture) {
		prepare(f)
		f.model.locked(func() { f.model.isDeaf = true })

		var wg sync.WaitGroup
		var revertErr, setErr error
		for _, run := range []func(){
			func() { f.fault("stop b") },
			func() { _, revertErr = f.Checkpoints.Revert(f.t.Context(), "first") },
			func() { setErr = f.set(`{"name": "b", "stake": 2}`, admin.Settings{}) },
		} {
			wg.Go(run)
			time.Sleep(afterwards)
		}

		f.must(errors.Join(f.Stop("c"), f.Start("c"), onlyError(f.Faults.List(f.t.Context()))))
		if f.model.State().Reverts > 0 {
			t.Error("stop, start or list has waited for the fault")
		}

		if wg.Wait(); revertErr != nil || setErr == nil {
			t.Errorf("the revert returns %v, and the later edit %v", revertErr, setErr)
		}
	})
}

// Mining can take hours. An advance that waits for it must not hold up the commands that would not.
func TestCommandsOvertakeAnAdvanceThatWaitsForMining(t *testing.T) {
	for _, c := range allCommands {
		if c.name == "mine" || c.name == "advance" {
			continue
		}

		simulate(t, func(f *fixture) {
			prepare(f)
			miner, err := f.env.turns.take(f.t.Context(), toMine)
			f.must(err)

			var wg sync.WaitGroup
			var advanceErr error
			wg.Go(func() { advanceErr = f.Advance(f.t.Context(), time.Hour, 1, func(mining.Progress) {}) })
			time.Sleep(afterwards)

			const miningTime = time.Minute
			start := time.Now()
			wg.Go(func() {
				time.Sleep(miningTime)
				miner.end()
			})
			if err := c.run(f); err != nil || time.Since(start) >= miningTime {
				t.Errorf("%s returns %v after %v", c.name, err, time.Since(start))
			}

			if wg.Wait(); (advanceErr != nil) != (c.scope == replacesChain) {
				t.Errorf("after %s, the advance returns %v", c.name, advanceErr)
			}
		})
	}
}
