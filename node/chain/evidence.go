package chain

import (
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// EvidencePool stores pairs of conflicting votes. It is safe for concurrent use.
type EvidencePool struct {
	store store.Store

	mu   sync.RWMutex
	list []types.Evidence // as stored; the newest last, after a restart by height
}

// OpenEvidencePool reads the stored evidence.
func OpenEvidencePool(db store.Store) (*EvidencePool, error) {
	entries, err := db.MetaRange([]byte{blockmeta.KeyEvidence}, nil, equivocation.MaxStored)
	if err != nil {
		return nil, fmt.Errorf("cannot read the stored evidence: %w", err)
	}
	p := &EvidencePool{store: db}
	for _, entry := range entries {
		evidence, err := types.DecodeEvidence(entry.Value)
		if err != nil {
			return nil, fmt.Errorf("cannot read the stored evidence: %w: %w", err, blockmeta.ErrCorrupt)
		}
		p.list = append(p.list, evidence)
	}
	return p, nil
}

// Add stores evidence. It reports false if the pool has evidence of the same equivocation or is full.
// In a full pool, evidence of a greater height replaces the oldest against the same validator. Only one
// goroutine may call Add. Readers do not wait for the disk.
func (p *EvidencePool) Add(evidence types.Evidence) (added bool, err error) {
	replaces, ok := equivocation.Admit(p.list, &evidence, voteSlot)
	if !ok {
		return false, nil
	}

	changes := []store.Change{{Key: blockmeta.EvidenceKey(&evidence), Value: evidence.Encode()}}
	if replaces >= 0 {
		changes = append(changes, store.Change{Key: blockmeta.EvidenceKey(&p.list[replaces])})
	}
	if err := p.store.PutMeta(changes...); err != nil {
		return false, fmt.Errorf("cannot write evidence: %w", err)
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if replaces >= 0 {
		p.list = slices.Delete(p.list, replaces, replaces+1)
	}
	p.list = append(p.list, evidence)
	return true, nil
}

func voteSlot(e *types.Evidence) equivocation.Slot {
	v := &e.First
	return equivocation.Slot{Validator: v.Validator, Height: v.Height, Round: v.Round, Kind: v.Kind}
}

// Len returns the number of pieces.
func (p *EvidencePool) Len() int {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return len(p.list)
}

// Newest returns at most limit pieces, the newest first.
func (p *EvidencePool) Newest(limit int) []types.Evidence {
	p.mu.RLock()
	defer p.mu.RUnlock()
	out := slices.Clone(p.list[max(0, len(p.list)-limit):])
	slices.Reverse(out)
	return out
}
