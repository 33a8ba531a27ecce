package engine

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// buildBlock builds a block for the winner of a round, unless there is no reason for one.
func (e *Engine) buildBlock(a consensus.BuildBlock) consensus.Event {
	none := consensus.BlockBuilt{Height: a.Height, Round: a.Round}
	if a.Height != e.chain.Head().Height+1 || !e.shouldBuildFor(a.Winner) {
		return none
	}
	proof := lottery.Prove(e.options.Keys.VRF, e.chain.Next().Seed, a.Height)
	output, err := lottery.ProofToOutput(proof)
	if err != nil {
		e.fail(fmt.Errorf("cannot prove with the VRF key: %w", err))
		return none
	}
	at := e.nextTime()
	draft, err := e.draftBlock(a.Winner, at, output)
	if err != nil {
		e.log.Warn("cannot build a block", "height", a.Height, "winner", a.Winner.Short(), "error", err)
		return none
	}
	if draft == nil {
		return none
	}
	block := draft.Block
	ids := block.IDs()
	block.Header = e.chain.Next().Header(a.Round)
	block.Header.Time = at
	block.Header.RecordsRoot, block.Header.Records = types.MerkleRoot(ids), uint32(len(ids))
	block.Header.Proof = proof
	e.proposedBlocks.getOrCreate(block.Header.Hash()).executed = draft
	e.keepSystemRecords(block.Records)
	return consensus.BlockBuilt{Height: a.Height, Round: a.Round, Block: &block.Header, RecordIDs: ids}
}

// nextTime returns the header time of a block that is built now. A state of protocol version 0 does not
// contain the time of its block.
func (e *Engine) nextTime() types.Time {
	return max(e.chain.Head().Time, e.chain.State().NextTime(types.TimeOf(e.clock.Now())))
}

// draftBlock selects and executes the records for the block of a winner with this header time. The rest of the
// header is missing. It returns nil if there are no records and the block may not be empty.
func (e *Engine) draftBlock(winner types.PublicKey, at types.Time, output lottery.Output) (*validation.ExecutedBlock, error) {
	height := e.chain.Head().Height + 1
	execution, records, err := e.beginBlock(winner, at)
	if err != nil {
		return nil, err
	}

	limits := e.blockLimits()
	if winner != e.self { // room for the guest's reading
		limits.Records--
		limits.Bytes = max(0, limits.Bytes-types.MaxRecordBytes)
	}

	selected := e.selectRecords(execution, limits)
	censored := len(selected) > 0 && e.options.Censor != nil && e.options.Censor(height)
	if censored {
		selected = nil
		if execution, records, err = e.beginBlock(winner, at); err != nil {
			return nil, err
		}
	}

	if winner != e.self {
		reading, err := e.guests.ApplyReading(winner, execution)
		if err != nil {
			return nil, err
		}
		selected = append(selected, reading)
	}
	if len(selected) == 0 && !censored && !e.allowsEmptyBlock(winner) && !e.mustNotPass() {
		return nil, nil
	}

	block := &types.Block{Records: slices.Grow(records, len(selected))}
	for _, r := range selected {
		block.Records = append(block.Records, r.Record())
	}
	delta, err := execution.Finalize(output)
	return &validation.ExecutedBlock{Block: block, Delta: delta}, err
}

// blockLimits returns the limits for the records from the pool. The largest record always fits: otherwise it
// would hold up all later ones.
func (e *Engine) blockLimits() blockbuilder.Limits {
	builder := &e.options.Config.Builder
	limits := blockbuilder.Limits{
		Records: builder.MaxRecords,
		Bytes:   max(builder.MaxBytes, e.options.Genesis.Params.MaxRecordBytes()),
	}

	if e.staking != nil { // room for the system records
		limits.Records = min(limits.Records, types.MaxBlockRecords-maxSystemRecords)
		limits.Bytes = min(limits.Bytes, types.MaxBlockBytes-maxSystemRecords*types.MaxSystemRecordBytes)
	}

	return limits
}

// selectRecords applies records of the pool to a block, and drops those that no block can include.
func (e *Engine) selectRecords(execution *ledger.BlockExecution, limits blockbuilder.Limits) []types.VerifiedRecord {
	ready := e.pool.ReadyForBlock(e.options.Genesis.Params.MaxUnsignedPerSecond, limits.Records)
	selection, err := blockbuilder.SelectRecords(execution, ready, limits)
	if err != nil {
		e.fail(err)
		return nil
	}
	for _, d := range selection.Dropped {
		e.admission.Drop(d.Record.Record(), d.Err)
	}
	return selection.Selected
}
