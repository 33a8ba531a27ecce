// Package fairness audits the draws of a chain: whether each validator wins as often as
// its stake entitles it to.
package fairness

import (
	"log/slog"
	"sync"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/lottery/audit"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// History is the draws of the committed blocks.
type History interface {
	LatestHeight() uint64
	EarliestHeight() uint64
	BlockMeta(height uint64) (blockmeta.BlockMeta, error)
	Participants(hash types.Hash) ([]lottery.Participant, error)
	// BackfilledDraw returns the draw of a height for which BlockMeta fails.
	BackfilledDraw(height uint64) (blockmeta.BlockMeta, []lottery.Participant, error)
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

	replaced *pausedAudit // by Extend, until the new audit has caught up with it; otherwise nil

	participants     []lottery.Participant // of the last height
	participantsHash types.Hash
}

// pausedAudit is an audit that gets no more draws.
type pausedAudit struct {
	audit                   *audit.Audit
	firstHeight, nextHeight uint64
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
	if paused := a.replaced; err != nil && paused != nil {
		a.log.Warn("fairness audit leaves out the backfilled draws", "height", a.nextHeight, "error", err)
		a.audit, a.firstHeight, a.nextHeight = paused.audit, paused.firstHeight, paused.nextHeight
		a.replaced = nil
		return true
	}
	if a.err = err; err != nil {
		a.log.Error("fairness audit failed", "height", a.nextHeight, "error", a.err)
		return false
	}
	a.nextHeight++
	if a.replaced != nil && a.nextHeight >= a.replaced.nextHeight {
		a.replaced = nil
	}
	return true
}

func (a *Auditor) add(height uint64) error {
	meta, participants, err := a.readDraw(height)
	if err != nil {
		return err
	}
	draw, err := lottery.NewDraw(meta.Seed, height, participants)
	if err != nil {
		return err
	}
	return a.audit.Add(draw, meta.Round)
}

func (a *Auditor) readDraw(height uint64) (blockmeta.BlockMeta, []lottery.Participant, error) {
	meta, err := a.history.BlockMeta(height)
	if errdefs.KindOf(err) == errdefs.Pruned {
		return a.history.BackfilledDraw(height)
	}
	if err != nil {
		return meta, nil, err
	}

	if meta.Participants != a.participantsHash {
		list, err := a.history.Participants(meta.Participants)
		if err != nil {
			return meta, nil, err
		}
		a.participantsHash, a.participants = meta.Participants, list
	}
	return meta, a.participants, nil
}

// Extend starts the audit again at a lower height, because an audit takes draws only in their order. Report keeps its
// result until the new audit has caught up, so that no count falls.
func (a *Auditor) Extend(height uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if isDeleted := height < a.history.EarliestHeight(); isDeleted || height >= a.firstHeight {
		return
	}

	if a.replaced == nil {
		a.replaced = &pausedAudit{audit: a.audit, firstHeight: a.firstHeight, nextHeight: a.nextHeight}
	}
	a.restart(height)
}

func (a *Auditor) restart(height uint64) {
	a.audit, a.firstHeight, a.nextHeight, a.err = audit.New(), height, height, nil
}

// Reset starts a new audit at a height.
func (a *Auditor) Reset(height uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.replaced = nil
	a.restart(height)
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

// Counts returns the draws of each validator in the heights audited so far, without Low and High.
func (a *Auditor) Counts() map[[32]byte]audit.ParticipantStats {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.replaced != nil {
		return a.replaced.audit.Counts()
	}
	return a.audit.Counts()
}

// Report returns the result for the heights audited so far, and the first of them.
func (a *Auditor) Report() (report audit.Report, firstHeight uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.replaced != nil {
		return a.replaced.audit.Report(), a.replaced.firstHeight
	}
	return a.audit.Report(), a.firstHeight
}
