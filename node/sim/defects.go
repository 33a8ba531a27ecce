package sim

import (
	"time"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Defect is an error in the program of a node, which tests should find. Apart from it, the node is
// honest.
type Defect func(*engineProcess)

// LostRecords accepts some records of clients without adding them to the pool.
func LostRecords(p *engineProcess) {
	p.submit = func(records []*types.Record) (<-chan error, error) {
		var kept []*types.Record
		for _, r := range records {
			if r.ID()[0] != 0 {
				kept = append(kept, r)
			}
		}
		return p.engine.Backend().Submit(kept)
	}
}

// ForgottenVotes forgets all signed messages, and the block on which the node is locked, at each start.
func ForgottenVotes(p *engineProcess) { p.clearSignState(p.signState) }

// FailingDisk makes a node exit once: from three seconds after its first start, it cannot write its
// double-sign state.
func FailingDisk(p *engineProcess) {
	p.signStateFails = false
	if p.exits == 0 {
		p.after(3*time.Second, func() { p.signStateFails = true })
	}
}

func (n *node) clearSignState(state store.SignState) {
	for _, value := range []store.SignValue{store.LastProposal, store.LastVotes, store.LastLock} {
		if err := state.Save(value, nil); err != nil {
			n.w.fail("%s cannot clear its double-sign state: %v", n.name, err)
		}
	}
}
