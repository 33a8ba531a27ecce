package posnettest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
)

// Shared is one network for many tests. Each begins with the prepared chain.
type Shared struct {
	nodes    *nodes
	prepared *Network    // its client stays open, because the application under test may have it
	suite    *attachment // nil unless a surrounding posnet up has saved the chain before the preparation
	origin   Checkpoint  // the prepared chain, if the network can revert
	close    func() error
	turns    *turnQueue
}

// turnsOfUp has the turns of all suites that attach to the surrounding posnet up. To wait for one would not help, because
// each suite reverts to its own prepared chain, which can lack the preparation of another.
var turnsOfUp = newTurnQueue(0)

// StartShared starts a network without a test, as in TestMain. Then it calls prepare, unless that is nil. If a method of
// the Network fails there, StartShared returns the error. The network ends with Close, or with the test program.
func StartShared(prepare func(*Network) error, with ...Option) (*Shared, error) {
	setup := setupReporter{result: make(chan error, 1)}
	nodes, err := startNodes(with, setup)
	if err != nil {
		return nil, fmt.Errorf("posnettest: %w", err)
	}

	s := &Shared{nodes: nodes, prepared: newNetwork(setup, nodes), turns: newTurnQueue(nodes.timeout)}
	s.close = sync.OnceValue(func() error {
		wasUsed := s.turns.refuse(errors.New("the shared network is closed"))
		s.prepared.disconnect()
		return errors.Join(s.detach(wasUsed), nodes.stop(setup), nodes.remove())
	})

	err = setup.run(func() error { return s.setUp(prepare) })
	s.prepared.calls.close()

	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Shared) setUp(prepare func(*Network) error) error {
	s.prepared.connect(anyNetwork)
	if s.nodes.attachment != nil {
		s.suite, _ = s.nodes.posnet.host.attach(s.prepared.t, true)
	}

	if prepare != nil {
		if err := prepare(s.prepared); err != nil {
			return err
		}
	}

	if s.prepared.CanRevert() {
		s.origin = s.prepared.Checkpoint()
	}
	return nil
}

// detach cleans up an attached network, which outlasts the tests. If no test has used it, the preparation stays: the
// program may have run only to seed the chain.
func (s *Shared) detach(wasUsed bool) error {
	if s.nodes.process != nil || !s.nodes.canRevert() {
		return nil
	}

	err := s.deleteCheckpoints(s.prepared.t, func(name string) bool {
		_, isOfPreparation := s.prepared.saved.Load(name)
		return name == s.origin.Name || (wasUsed && isOfPreparation)
	})
	if s.suite == nil {
		return err
	}
	return errors.Join(err, s.suite.detach(s.prepared.t, wasUsed))
}

// Close stops and deletes the network. An attached network keeps running. If a test has used it, it goes back to the state in
// which StartShared has found it. If other suites still share it, that happens when the last one ends.
func (s *Shared) Close() error { return s.close() }

// Use returns the network for one test, with a client of its own. At the end of the test, the network goes back to the
// prepared state, and the test's checkpoints are deleted. If the test has failed, the logs are printed.
//
// Parallel tests take turns, so call t.Parallel before Use. A subtest begins with the state that its parent has made.
// If the waiting tests fill all slots of -parallel, and the test whose turn it is needs one to continue, Use fails.
// With Attach under "posnet test", the network cannot go back, and the log of the test says so.
func (s *Shared) Use(t testing.TB) *Network {
	t.Helper()

	isNested, err := s.turns.take(t)
	if err != nil {
		t.Fatalf("posnettest: %v", err)
	}

	if s.suite != nil {
		if err := turnsOfUp.takeNow(t); err != nil {
			t.Fatalf("posnettest: %v through another StartShared, and their reverts would undo each other's payments: "+
				"let both tests use one Shared, or remove t.Parallel", err)
		}
	}

	n := newNetwork(t, s.nodes)
	n.isShared = true
	n.connect(s.prepared.Client.ID())
	t.Cleanup(n.disconnect)

	if !n.CanRevert() {
		t.Logf("posnettest: the network of POSNET_URLS cannot revert, so later tests see the changes of this one")
		return n
	}

	before := s.origin
	if isNested {
		before = n.Checkpoint()
	}

	t.Cleanup(func() {
		n.calls.close()
		n.endCalls(client.ErrReverted)
		n.disconnect()
		s.nodes.logFailure(t)

		if err := s.restore(before, n); err != nil {
			s.turns.refuse(fmt.Errorf("the shared network did not go back after %s: %w", t.Name(), err))
			t.Errorf("posnettest: %v", err)
		}
	})
	return n
}

// restore reverts, and deletes the checkpoints that a user of the network has saved.
func (s *Shared) restore(to Checkpoint, user *Network) error {
	s.prepared.endCalls(client.ErrReverted)
	if _, err := s.nodes.posnet.run(context.Background(), user.t, "revert", "--", to.Name); err != nil {
		return err
	}
	if err := s.nodes.refresh(); err != nil {
		return err
	}

	return s.deleteCheckpoints(user.t, func(name string) bool {
		_, isOfUser := user.saved.Load(name)
		return isOfUser
	})
}

func (s *Shared) deleteCheckpoints(log reporter, isSelected func(name string) bool) error {
	for _, name := range s.nodes.checkpoints() {
		if !isSelected(name) {
			continue
		}
		if _, err := s.nodes.posnet.run(context.Background(), log, "checkpoint", "delete", "--", name); err != nil {
			return err
		}
	}
	return nil
}

// setupReporter stands in for a test while a shared network is prepared.
type setupReporter struct{ result chan error }

// run returns the error of a function, or that of its first Fatalf.
func (r setupReporter) run(prepare func() error) error {
	go func() {
		defer r.report(errors.New("posnettest: the function that prepares the network did not return"))
		r.report(prepare())
	}()
	return <-r.result
}

func (r setupReporter) report(err error) {
	select {
	case r.result <- err:
	default: // only the first result counts
	}
}

func (setupReporter) Helper() {}

func (setupReporter) Logf(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

func (r setupReporter) Fatalf(format string, args ...any) {
	r.report(fmt.Errorf(format, args...))
	runtime.Goexit()
}
