package supervisor

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/config"
)

// ProcessState is what is known about the processes of one validator.
type ProcessState struct {
	lifecycle.Validator
	// IsOutdated is true if the process has to restart for the planned configuration. Peers change without a restart.
	IsOutdated bool
	// ExitErr is why there is no process until the next restart.
	ExitErr error
	// LastCrash is like ExitErr, but outlasts the restart. Only a start on purpose clears it.
	LastCrash error

	History     nettest.Process
	Transitions []nettest.Transition // must not be modified
}

// process is a validator, across its restarts.
type process struct {
	name string
	log  *logs.File

	// These fields belong to the method that changes the network, or to the reconciler.
	planned    topology.Node  // of the current manifest
	links      topology.Links // likewise
	config     *config.Config // of the running process, except for its peers
	hasNewKeys bool           // no process has used them on this network
	starts     int            // on purpose, not after an exit
	startID    string         // of the last such start; unlike their number, it differs after a removal and a return
	cancel     context.CancelCauseFunc
	done       chan error // receives the result of supervise; nil: the validator does not run

	mu      sync.Mutex
	current ProcessState
}

func (v *process) state() ProcessState {
	v.mu.Lock()
	defer v.mu.Unlock()

	return v.current
}

func (v *process) update(change func(*ProcessState)) {
	v.mu.Lock()
	defer v.mu.Unlock()

	change(&v.current)
}

// halt stops the process and waits until it has exited. The cause validator.ErrKill kills it.
func (v *process) halt(cause error) error {
	if v.done == nil {
		return nil
	}

	v.cancel(cause)
	err := <-v.done
	v.done = nil
	v.update(func(s *ProcessState) {
		s.IsSupervised = false
		s.IsOutdated = false
	})

	if err != nil {
		return fmt.Errorf("validator %s: %w", v.name, err)
	}
	return nil
}

func (v *process) setStopped(isStopped bool) {
	v.update(func(s *ProcessState) { s.Stopped = isStopped })
}

func (v *process) setExitError(err error) { v.update(func(s *ProcessState) { s.ExitErr = err }) }

func (v *process) setLastHeight(height uint64) {
	v.update(func(s *ProcessState) { s.LastHeight = height })
}

func (v *process) setPID(pid int) {
	v.update(func(s *ProcessState) {
		if pid != s.PID {
			s.Transitions = plan.AddTransition(s.Transitions, nettest.Transition{Time: time.Now(), IsStart: pid != 0})
		}
		s.PID = pid
	})
}

func (v *process) recordStart() {
	v.starts++
	v.startID = rand.Text()

	v.update(func(s *ProcessState) {
		s.IsSupervised = true
		s.ExitErr = nil
		s.LastCrash = nil
		s.History.Instance = strconv.Itoa(v.starts)
	})
}

// recordCrash counts across starts, so that a restart on purpose cannot hide a crash just before it.
func (v *process) recordCrash(reason error) {
	v.update(func(s *ProcessState) {
		s.LastCrash = reason
		s.History.Crashes++
		s.History.Exit = reason.Error()
	})
}

// processList is replaced as a whole, so that a copy stays valid.
type processList []*process

func (l processList) names() (names []string) {
	for _, v := range l {
		names = append(names, v.name)
	}
	return names
}

// find returns nil if no validator has the name.
func (l processList) find(name string) *process {
	if i := slices.IndexFunc(l, func(v *process) bool { return v.name == name }); i >= 0 {
		return l[i]
	}
	return nil
}

// interrupt lets all processes shut down at the same time. Otherwise, the last ones could jail the first.
func (l processList) interrupt(cause error) {
	for _, v := range l {
		if v.done != nil {
			v.cancel(cause)
		}
	}
}
