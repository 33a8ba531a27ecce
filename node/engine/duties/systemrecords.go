package duties

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/blockbuilder"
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
	executed map[types.Hash]*types.Record        // they outlast their block in package proposals
	enqueue  func(call func())
}

func newSystemRecords(enqueue func(call func())) *systemRecords {
	return &systemRecords{
		received: map[types.PublicKey][]*types.Record{},
		executed: map[types.Hash]*types.Record{},
		enqueue:  enqueue,
	}
}

func (s *systemRecords) startHeight() { clear(s.executed) }

func (s *systemRecords) add(from types.PublicKey, records []*types.Record) {
	list := slices.Concat(s.received[from], records)
	s.received[from] = list[max(0, len(list)-maxReceivedSystemRecords):]
}

// find returns a record, or nil.
func (s *systemRecords) find(id types.Hash) *types.Record {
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

func (s *systemRecords) LeaveRoom(limits blockbuilder.Limits) blockbuilder.Limits {
	limits.Records = min(limits.Records, types.MaxBlockRecords-maxSystemRecords)
	limits.Bytes = min(limits.Bytes, types.MaxBlockBytes-maxSystemRecords*types.MaxSystemRecordBytes)
	return limits
}

func (s *systemRecords) SystemRecordsOf(p *types.Proposal) (records []*types.Record) {
	for _, id := range p.RecordIDs[:min(len(p.RecordIDs), maxSystemRecords)] {
		r := s.find(id)
		if r == nil {
			break
		}
		records = append(records, r)
	}

	return records
}

func (s *systemRecords) KeepSystemRecords(records []*types.Record) {
	for _, r := range records[:min(len(records), maxSystemRecords)] {
		if r.IsSystem() && len(s.executed) < maxExecutedSystemRecords {
			s.executed[r.ID()] = r
		}
	}
}

func (s *systemRecords) receive(from types.PublicKey, payload []byte) error {
	records, err := types.DecodeRecords(payload)
	if err != nil {
		return err
	}

	// Any other record would skip the verification of its signature.
	if i := slices.IndexFunc(records, func(r *types.Record) bool { return !r.IsSystem() }); i >= 0 {
		return fmt.Errorf("a record of type %v is not a system record", records[i].Type)
	}

	s.enqueue(func() { s.add(from, records) })
	return nil
}
