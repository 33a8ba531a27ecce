package proposals

import (
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

// These limit what faulty validators can add to the status of a node, to 3 KiB.
const (
	maxRejections  = 8
	maxReasonBytes = 200
)

// Rejection is a proposal whose block breaks a rule of the chain.
type Rejection struct {
	Proposer types.PublicKey
	Height   uint64
	Reason   string
}

// Rejections keeps the newest rejection of each proposer. It is safe for concurrent use.
type Rejections struct {
	mu   sync.Mutex
	list []Rejection
}

func (r *Rejections) add(p *types.Proposal, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.list = slices.DeleteFunc(r.list, func(old Rejection) bool { return old.Proposer == p.Validator })
	r.list = slices.Insert(r.list, 0, Rejection{p.Validator, p.Height, printable.Line(reason.Error(), maxReasonBytes)})
	r.list = r.list[:min(len(r.list), maxRejections)]
}

// List returns the rejections, the newest first.
func (r *Rejections) List() []Rejection {
	r.mu.Lock()
	defer r.mu.Unlock()

	return slices.Clone(r.list)
}
