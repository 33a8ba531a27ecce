package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/admission"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/blockstats"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// maxClockDrift is how far the time of a block may be ahead of this node's clock. Even the clocks of laptops
// rarely differ by more.
const maxClockDrift = 10 * time.Second

// proposedBlock is a block of the current height.
type proposedBlock struct {
	hash     types.Hash
	proposal *types.Proposal           // nil if this node has built the block
	executed *validation.ExecutedBlock // nil if the block is not executed yet, or is invalid
}

// maxProposedBlocks is the number of blocks of one height in memory, each of at most 10 MB. There is one per
// round, and rarely more than a few rounds. Older blocks are executed again if necessary.
const maxProposedBlocks = 16

// proposedBlocks contains the newest blocks of the current height, and the locked one.
type proposedBlocks struct {
	list []*proposedBlock // the oldest first
	// locked is the block that this validator precommitted last. It is never replaced: after a restart
	// no other node may have its records.
	locked types.Hash
}

// get returns a block, or an empty one if it is unknown.
func (w *proposedBlocks) get(hash types.Hash) *proposedBlock {
	for _, b := range w.list {
		if b.hash == hash {
			return b
		}
	}
	return &proposedBlock{}
}

// getOrCreate returns a block. It replaces the oldest one if the block is new.
func (w *proposedBlocks) getOrCreate(hash types.Hash) *proposedBlock {
	if known := w.get(hash); known.hash == hash {
		return known
	}
	if len(w.list) == maxProposedBlocks {
		oldest := slices.IndexFunc(w.list, func(b *proposedBlock) bool { return b.hash != w.locked })
		w.list = slices.Delete(w.list, oldest, oldest+1)
	}
	b := &proposedBlock{hash: hash}
	w.list = append(w.list, b)
	return b
}

// restoreLock executes the block that this validator precommitted at this height before a restart. The
// precommits may decide the block before it is proposed again, and no peer may have stored it.
func (e *Engine) restoreLock() error {
	lock := e.signer.Lock()
	if lock == nil {
		return nil
	}
	records, err := types.DecodeRecords(lock.Records)
	if err != nil {
		return fmt.Errorf("cannot read the locked block from the double-sign state: %w", err)
	}
	verified := make([]types.VerifiedRecord, len(records))
	for i, r := range records {
		verified[i] = types.AssumeRecordVerified(r) // before it was stored
	}
	e.keepSystemRecords(records)
	w := e.proposedBlocks.getOrCreate(lock.Precommit.Block)
	w.proposal, e.proposedBlocks.locked = lock.Proposal, lock.Precommit.Block
	if w.executed, err = e.chain.Next().Execute(lock.Proposal.Header, verified); err != nil {
		e.log.Error("cannot execute the locked block", "height", lock.Precommit.Height, "error", err)
	}
	return nil
}

// checkProposal notifies the core whether a proposed block is valid: at once if the node has all of its
// records, otherwise when peers have sent them. Only a quorum of prevotes replaces the check of the time.
func (e *Engine) checkProposal(p *types.Proposal, hasQuorum bool) []consensus.Event {
	w := e.proposedBlocks.getOrCreate(p.Block())
	w.proposal = p
	if w.executed != nil {
		return []consensus.Event{consensus.BlockChecked{Block: p.Block(), Valid: true}}
	}

	ahead := e.chain.Head().TimeAhead(p.Header.Time, types.TimeOf(e.clock.Now()))
	if ahead > maxClockDrift && !hasQuorum {
		return e.rejectProposal(p, fmt.Errorf("its time is %v ahead of this node's clock: at most %v is allowed", ahead, maxClockDrift))
	}
	return e.tryProposal(p)
}

// tryProposal executes a proposed block if the node has all of its records, otherwise it requests them.
func (e *Engine) tryProposal(p *types.Proposal) []consensus.Event {
	records, missing := e.collectRecords(p)
	if len(missing) > 0 {
		if err := e.recordClient.Fetch(p, missing); err != nil {
			return e.rejectProposal(p, err)
		}
		return nil
	}
	x, err := e.chain.Next().Execute(p.Header, records)
	if err != nil {
		return e.rejectProposal(p, err)
	}
	e.recordClient.Cancel(p.Block())
	e.proposedBlocks.getOrCreate(p.Block()).executed = x
	e.keepSystemRecords(x.Block.Records)
	events := []consensus.Event{consensus.BlockChecked{Block: p.Block(), Valid: true}}
	if e.pendingCertificate != nil && e.pendingCertificate.Block == p.Block() {
		events = append(events, e.decide(e.pendingCertificate)...)
	}
	return events
}

// rejectProposal notifies the core that a block is invalid. It may be valid in a later round.
func (e *Engine) rejectProposal(p *types.Proposal, reason error) []consensus.Event {
	e.recordClient.Cancel(p.Block())
	e.log.Warn("proposed block is invalid", "peer", p.Validator.Short(), "height", p.Height, "round", p.Round, "error", reason)
	return []consensus.Event{consensus.BlockChecked{Block: p.Block()}}
}

// reexecute returns an executed block. It executes the block again if it is not in memory any more, and
// returns nil if records are missing.
func (e *Engine) reexecute(p *types.Proposal) *validation.ExecutedBlock {
	w := e.proposedBlocks.getOrCreate(p.Block())
	if w.executed == nil {
		if records, missing := e.collectRecords(p); len(missing) == 0 {
			w.executed, _ = e.chain.Next().Execute(p.Header, records)
		}
	}
	return w.executed
}

// collectRecords returns the records of a proposal, which are in the pool or were sent by peers, and
// the ids of those that are missing.
func (e *Engine) collectRecords(p *types.Proposal) (records []types.VerifiedRecord, missing []types.Hash) {
	records, missing = e.pool.Collect(p.RecordIDs)
	if len(missing) == 0 {
		return records, nil
	}

	for i, r := range e.systemRecordsOf(p) {
		records[i] = types.AssumeRecordVerified(r) // it has no signature of its own
	}

	fetched := e.recordClient.Records(p.Block())
	missing = missing[:0]
	for i, id := range p.RecordIDs {
		if records[i].Record() != nil {
			continue
		}
		if r, ok := fetched[id]; ok {
			records[i] = r
		} else {
			missing = append(missing, id)
		}
	}
	return records, missing
}

// decide commits the block of a certificate. If the block is missing, the node fetches it and then calls
// decide again.
func (e *Engine) decide(cert *types.Certificate) []consensus.Event {
	w := e.proposedBlocks.get(cert.Block)
	if w.executed == nil && w.proposal != nil {
		w.executed = e.reexecute(w.proposal) // a quorum verified it
	}
	if w.executed == nil {
		e.pendingCertificate = cert
		e.blockSync.PollSoon()
		return nil
	}
	if err := e.commit(chain.DecidedBlock{ExecutedBlock: w.executed, Raw: w.executed.Block.Encode(), Certificate: cert}); err != nil {
		e.fail(err)
		return nil
	}

	left := e.pool.Stats().Size - e.pool.UnsignedBacklog(e.options.Genesis.Params.MaxUnsignedPerSecond)
	e.admission.FinishHeight(admission.BlockLoad{
		Records: int(blockstats.Records(w.executed.Block)), Left: left, Round: cert.Round,
		Arrival: e.recordArrival, Interval: time.Duration(e.options.Config.Consensus.MinBlockInterval),
	})
	return []consensus.Event{e.startNextHeight()}
}

// startNextHeight returns the event that starts the height above the head.
func (e *Engine) startNextHeight() consensus.Event {
	e.candidateReady, e.ruleDue = false, true
	return e.newHeightEvent()
}

// proposerSchedule is the draw of a height as consensus reads it.
type proposerSchedule struct{ next *validation.HeightContext }

func (s proposerSchedule) Len() int { return s.next.Draw.Len() }

func (s proposerSchedule) At(i int) consensus.Slot {
	winner, proposer := s.next.ProposerAt(uint32(i))
	return consensus.Slot{Winner: winner, Proposer: proposer}
}
