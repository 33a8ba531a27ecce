package equivocation

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// ProposalPool stores pairs of conflicting proposals. One goroutine may call Add while others read.
type ProposalPool struct {
	store store.Store
	list  atomic.Pointer[[]types.ProposalEvidence]
}

// OpenProposalPool reads the stored evidence.
func OpenProposalPool(db store.Store) (*ProposalPool, error) {
	entries, err := db.MetaRange([]byte{blockmeta.KeyProposalEvidence}, nil, MaxStored)
	if err != nil {
		return nil, fmt.Errorf("cannot read the stored evidence: %w", err)
	}

	list := make([]types.ProposalEvidence, len(entries))
	for i, entry := range entries {
		if err := json.Unmarshal(entry.Value, &list[i]); err != nil {
			return nil, fmt.Errorf("cannot read the stored evidence: %w: %w", err, blockmeta.ErrCorrupt)
		}
	}
	slices.Reverse(list)

	p := &ProposalPool{store: db}
	p.list.Store(&list)
	return p, nil
}

// List returns the evidence, the newest first. The caller must not change it.
func (p *ProposalPool) List() []types.ProposalEvidence { return *p.list.Load() }

// Add stores evidence. It reports false if Admit rejects it.
func (p *ProposalPool) Add(e types.ProposalEvidence) (added bool, err error) {
	replaces, ok := Admit(p.List(), &e, proposalSlot)
	if !ok {
		return false, nil
	}

	value, err := json.Marshal(e)
	if err != nil {
		return false, fmt.Errorf("cannot encode evidence: %w", err)
	}

	list := slices.Clone(p.List())
	changes := []store.Change{{Key: proposalKey(&e), Value: value}}
	if replaces >= 0 {
		changes = append(changes, store.Change{Key: proposalKey(&list[replaces])})
		list = slices.Delete(list, replaces, replaces+1)
	}
	if err := p.store.PutMeta(changes...); err != nil {
		return false, fmt.Errorf("cannot write evidence: %w", err)
	}

	list = slices.Insert(list, 0, e)
	p.list.Store(&list)
	return true, nil
}

func proposalSlot(e *types.ProposalEvidence) Slot {
	return Slot{Validator: e.Validator, Height: e.Height, Round: e.Round}
}

func proposalKey(e *types.ProposalEvidence) []byte {
	key := binary.BigEndian.AppendUint64([]byte{blockmeta.KeyProposalEvidence}, e.Height)
	key = binary.BigEndian.AppendUint32(key, e.Round)
	return append(key, e.Validator[:]...)
}
