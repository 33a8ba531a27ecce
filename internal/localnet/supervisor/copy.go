package supervisor

import (
	"errors"

	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// Draft is the part of checkpoint.Draft that copies the files of a network.
type Draft interface{ CopyAtRest() error }

// CopyTo fills the draft of a checkpoint, and returns the network as it was copied.
//
// If the nodes never rest, it suspends them all, so that none misses a block. That is short, because the first attempt has copied
// most files. A restart is the last resort, because it ends their connections and empties their pools.
func (s *Supervisor) CopyTo(draft Draft) (copied watch.Network, hasRestarted bool, err error) {
	err = s.exclusive(func() error {
		copied = s.State().Network

		err := draft.CopyAtRest()
		if errors.Is(err, checkpoint.ErrBusy) {
			err = s.Suspend(s.runningProcesses(), draft.CopyAtRest)
		}

		hasRestarted = errors.Is(err, checkpoint.ErrBusy) || errors.Is(err, validator.ErrCannotSuspend)
		if !hasRestarted {
			return err
		}

		s.validators.interrupt(validator.ErrKill)
		for _, v := range s.validators {
			_ = v.halt(validator.ErrKill) // a node survives a kill, and also a failure just before it
		}
		return errors.Join(draft.CopyAtRest(), s.runAll(false))
	})

	return copied, hasRestarted, err
}

func (s *Supervisor) runningProcesses() (processes []validator.Suspendable) {
	for _, node := range s.State().Nodes {
		if node.PID != 0 {
			processes = append(processes, validator.Suspendable{PID: node.PID, HasOwnGroup: node.Program != ""})
		}
	}
	return processes
}
