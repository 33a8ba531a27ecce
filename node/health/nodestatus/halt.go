package nodestatus

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// Source is a node, or a connection to one.
type Source interface {
	Validators(ctx context.Context, height uint64) (message.Validators, error)
	Peers(ctx context.Context) ([]message.Peer, error)
}

// Halts diagnoses one node again and again. The zero value is ready, and safe for concurrent use.
type Halts struct {
	mu    sync.Mutex
	cache liveness.Cache
}

// Query returns the halt that liveness.Diagnose finds with the lists of a node. Without them, it returns that of the status.
func (h *Halts) Query(ctx context.Context, node Source, s message.Status) *message.Halt {
	return h.diagnose(ctx, node, s).Halt
}

func (h *Halts) diagnose(ctx context.Context, node Source, s message.Status) liveness.Diagnosis {
	reported := liveness.Diagnosis{Halt: s.Halt} // its quorum may ignore faults

	list, err := node.Validators(ctx, 0)
	if err != nil || len(list.Validators) == 0 {
		return reported
	}

	peers, err := node.Peers(ctx)
	if err != nil {
		return reported
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	return h.cache.Diagnose(s, list, peers)
}

// Revise corrects a status that was made without knowing its faults.
func (h *Halts) Revise(ctx context.Context, node Source, s message.Status) message.Status {
	d := h.diagnose(ctx, node, s)

	absences := liveness.Absences(s)
	isHidden := func(a message.Absence) bool { return !absences[a.Name].IsAbsence() }
	onlyWaits := func(a message.Absence) bool { // for the end of a halt that the faults cause
		if d.Quorum == nil || a.Reason != message.AbsentSilent {
			return false
		}
		_, isExcluded := liveness.ExclusionOf(d.Quorum, a.Name)
		return !isExcluded
	}

	switch {
	case s.Halt == nil:
	case d.Halt == nil && slices.ContainsFunc(s.Absent, isHidden):
		s.Warning = strings.TrimPrefix(strings.TrimPrefix(s.Warning, s.Halt.Message), "; ")
	case d.Halt != nil && slices.ContainsFunc(s.Absent, onlyWaits):
		s.Warning = strings.Replace(s.Warning, s.Halt.Message, d.Halt.Message, 1)
	}

	s.Halt, s.Quorum = d.Halt, d.Quorum
	s.Absent = slices.DeleteFunc(slices.Clone(s.Absent), func(a message.Absence) bool { return isHidden(a) || onlyWaits(a) })
	return s
}
