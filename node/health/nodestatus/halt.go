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

// Query is liveness.Diagnose with the lists of a node. If it cannot get them, it returns what the status has.
func (h *Halts) Query(ctx context.Context, node Source, s message.Status) *message.Halt {
	list, err := node.Validators(ctx, 0)
	if err != nil || len(list.Validators) == 0 {
		return s.Halt
	}

	peers, err := node.Peers(ctx)
	if err != nil {
		return s.Halt
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	return h.cache.Diagnose(s, list, peers)
}

// Revise corrects a status that was made without knowing its faults.
func (h *Halts) Revise(ctx context.Context, node Source, s message.Status) message.Status {
	absences := liveness.Absences(s)
	isHidden := func(a message.Absence) bool { return !absences[a.Name].IsAbsence() }

	halt := h.Query(ctx, node, s)
	if halt == nil && s.Halt != nil && slices.ContainsFunc(s.Absent, isHidden) {
		s.Warning = strings.TrimPrefix(strings.TrimPrefix(s.Warning, s.Halt.Message), "; ")
	}

	s.Halt = halt
	s.Absent = slices.DeleteFunc(slices.Clone(s.Absent), isHidden)
	return s
}
