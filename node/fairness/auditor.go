// Package fairness audits the draws of a chain: whether each validator wins as often as
// its stake entitles it to.
package fairness

import (
	"log/slog"
	"sync"

	"github.com/posnet/posnet/node/blockmeta"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/lottery/audit"
	"github.com/posnet/posnet/node/types"
)

// History is the draws of the committed blocks.
type History interface {
	LatestHeight() uint64
	EarliestHeight() uint64
	BlockMeta(height uint64) (blockmeta.BlockMeta, error)
	Participants(hash types.Hash) ([]lottery.Participant, error)
}

// Auditor audits the draws on disk, one height after the other. It starts with the earliest
// block at each start of the node.
type Auditor struct {
	history History
	log     *slog.Logger

	mu          sync.Mutex
	audit       *audit.Audit
	firstHeight uint64
	nextHeight  uint64 // the first height that is not audited yet
	err         error  // reason why the audit ended

	participants     []lottery.Participant // of the last height
	participantsHash types.Hash
}

// NewAuditor returns an auditor of these draws.
func NewAuditor(h History, log *slog.Logger) *Auditor {
	earliest := h.EarliestHeight()
	return &Auditor{history: h, log: log, audit: audit.New(), firstHeight: earliest, nextHeight: earliest}
}

// AuditNext audits one height. It reports false if there is none.
func (a *Auditor) AuditNext() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.err != nil || a.nextHeight > a.history.LatestHeight() || a.nextHeight < a.history.EarliestHeight() {
		return false
	}

	err := a.add(a.nextHeight)
	if err != nil && a.nextHeight < a.history.EarliestHeight() {
		return false // a state sync has deleted the block meanwhile, and Reset follows
	}
	if a.err = err; err != nil {
		a.log.Error("fairness audit failed", "height", a.nextHeight, "error", a.err)
		return false
	}
	a.nextHeight++
	return true
}

func (a *Auditor) add(height uint64) error {
	meta, err := a.history.BlockMeta(height)
	if err != nil {
		return err
	}
	if meta.Participants != a.participantsHash {
		list, err := a.history.Participants(meta.Participants)
		if err != nil {
			return err
		}
		a.participantsHash, a.participants = meta.Participants, list
	}
	draw, err := lottery.NewDraw(meta.Seed, height, a.participants)
	if err != nil {
		return err
	}
	return a.audit.Add(draw, meta.Round)
}

// Reset starts a new audit at a height.
func (a *Auditor) Reset(height uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.audit, a.firstHeight, a.nextHeight, a.err = audit.New(), height, height, nil
}

// FirstNeededHeight returns the lowest height that must not be pruned yet.
func (a *Auditor) FirstNeededHeight() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.err != nil {
		return a.history.LatestHeight()
	}
	return a.nextHeight
}

// Report returns the result for the heights audited so far, and the first of them.
func (a *Auditor) Report() (report audit.Report, firstHeight uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.audit.Report(), a.firstHeight
}
