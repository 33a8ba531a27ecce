package engine

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// A proposal lists only ids, and system records are in no pool. So a node sends them directly before each
// proposal, on the same link. If they are lost, the receiver fetches them like other records.

const (
	// maxBlockEvidence is the number of evidence records in a block of this node. More wait for the next block.
	maxBlockEvidence = 4
	// maxSystemRecords is the number of system records at the start of such a block.
	maxSystemRecords = 1 + maxBlockEvidence
	// maxReceivedSystemRecords is the number of newest records that are kept per peer, at most 100 kB. They
	// cover a proposal of this height and one of the next.
	maxReceivedSystemRecords = 2 * maxSystemRecords
	// maxExecutedSystemRecords limits the records of the valid blocks of one height to 10 MB. Honest
	// proposers make a few different ones, however many rounds there are.
	maxExecutedSystemRecords = 1024
)

// systemRecords holds the system records of proposals.
type systemRecords struct {
	received map[types.PublicKey][]*types.Record // by peer, the oldest first
	executed map[types.Hash]*types.Record        // they outlast their block in proposedBlocks
}

func newSystemRecords() systemRecords {
	return systemRecords{received: map[types.PublicKey][]*types.Record{}, executed: map[types.Hash]*types.Record{}}
}

func (s systemRecords) add(from types.PublicKey, records []*types.Record) {
	list := slices.Concat(s.received[from], records)
	s.received[from] = list[max(0, len(list)-maxReceivedSystemRecords):]
}

// find returns a record, or nil.
func (s systemRecords) find(id types.Hash) *types.Record {
	if r := s.executed[id]; r != nil {
		return r
	}

	for _, list := range s.received {
		if i := slices.IndexFunc(list, func(r *types.Record) bool { return r.ID() == id }); i >= 0 {
			return list[i]
		}
	}

	return nil
}

// systemRecordsOf returns the first records of a proposal, as far as they are known system records.
func (e *Engine) systemRecordsOf(p *types.Proposal) (records []*types.Record) {
	if e.staking == nil {
		return nil
	}

	for _, id := range p.RecordIDs[:min(len(p.RecordIDs), maxSystemRecords)] {
		r := e.staking.systemRecords.find(id)
		if r == nil {
			break
		}
		records = append(records, r)
	}

	return records
}

// keepSystemRecords keeps the system records of a valid block until its height ends.
func (e *Engine) keepSystemRecords(records []*types.Record) {
	if e.staking == nil {
		return
	}

	executed := e.staking.systemRecords.executed
	for _, r := range records[:min(len(records), maxSystemRecords)] {
		if r.IsSystem() && len(executed) < maxExecutedSystemRecords {
			executed[r.ID()] = r
		}
	}
}

// sendMessage sends a message of consensus to a peer, or to all if the key is zero.
func (e *Engine) sendMessage(to types.PublicKey, message any) {
	send := func(kind p2p.Kind, payload []byte) {
		if to.IsZero() {
			e.options.Links.Broadcast(kind, payload)
		} else {
			e.options.Links.Send(to, kind, payload)
		}
	}

	if p, ok := message.(*types.Proposal); ok {
		if records := e.systemRecordsOf(p); len(records) > 0 {
			// The proposal of a faulty validator may list several large records.
			if payload := types.EncodeRecords(records); len(payload) <= p2p.KindSystemRecords.MaxBytes() {
				send(p2p.KindSystemRecords, payload)
			}
		}
	}

	send(EncodeMessage(message))
}

func (e *Engine) receiveSystemRecords(from types.PublicKey, payload []byte) error {
	records, err := types.DecodeRecords(payload)
	if err != nil {
		return err
	}

	// Any other record would skip the verification of its signature.
	if i := slices.IndexFunc(records, func(r *types.Record) bool { return !r.IsSystem() }); i >= 0 {
		return fmt.Errorf("a record of type %v is not a system record", records[i].Type)
	}

	e.enqueueCall(func() { e.staking.systemRecords.add(from, records) })
	return nil
}

// beginBlock starts the execution of a new block of this validator, and returns the system records that it has applied.
func (e *Engine) beginBlock(winner types.PublicKey, at types.Time) (*ledger.BlockExecution, []*types.Record, error) {
	execution := e.chain.State().NewExecution(e.chain.Next().Height, at, winner, e.self)
	if e.staking == nil {
		return execution, nil, nil
	}

	records := []*types.Record{e.signersRecord()}
	if err := execution.Apply(types.AssumeRecordVerified(records[0])); err != nil {
		return nil, nil, err
	}

	for _, r := range e.staking.evidence {
		// Evidence of a later height is not valid yet.
		if len(records) < maxSystemRecords && execution.Apply(types.AssumeRecordVerified(r)) == nil {
			records = append(records, r)
		}
	}

	return execution, records, nil
}
