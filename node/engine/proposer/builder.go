// Package proposer decides when a validator has a reason for a block, and builds that block.
package proposer

import (
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/engine/guests"
	"github.com/posnet/posnet/node/faults/misbehavior"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Config is the configuration of a Builder. All fields are required but Founders, Censor, Forge and KeepForged.
type Config struct {
	Self   types.PublicKey
	VRFKey types.PrivateKey
	Params genesis.Params
	Limits blockbuilder.Limits // as configured

	Rule      *Rule
	Forecast  *Forecast // of that rule
	Alarm     *Alarm    // its call leads to Evaluate
	Founders  *Founders
	Demand    duties.Demand
	System    duties.SystemRecords
	Chain     *chain.Chain
	Pool      *pool.Pool
	Admission *admission.Controller
	Guests    *guests.Manager
	Line      *congestion.Line
	Clock     clock.Clock
	Offset    *clockfile.Offset // of the chain's time; may be nil
	Logger    *slog.Logger

	IdleUncertainty func() time.Duration // by how much Rule.Idle may exceed the idle time of the others

	Censor func(height uint64) bool                            // see engine.Faults
	Keep   func(block types.Hash, x *validation.ExecutedBlock) // takes each block that is built
	Step   func(consensus.Event)                               // passes an event to the core
	Fail   func(error)

	Forge      func(height uint64) (number uint64, isOrdered bool) // see engine.Faults
	KeepForged func(block *types.Block, flaw string)               // replaces Keep for such a block
}

// Builder decides whether this validator has a block to propose, and builds it. Only the main loop may call it.
type Builder struct {
	Config
	candidateReady atomic.Bool // as the core knows it
}

// Build builds a block for the winner of a round, unless there is no reason for one.
func (b *Builder) Build(a consensus.BuildBlock) consensus.Event {
	none := consensus.BlockBuilt{Height: a.Height, Round: a.Round}
	if a.Height != b.Chain.Head().Height+1 || !b.ShouldBuildFor(a.Winner) {
		return none
	}
	proof := lottery.Prove(b.VRFKey, b.Chain.Next().Seed, a.Height)
	output, err := lottery.ProofToOutput(proof)
	if err != nil {
		b.Fail(fmt.Errorf("cannot prove with the VRF key: %w", err))
		return none
	}
	at := b.nextTime()
	draft, err := b.draftBlock(a.Winner, at, output)
	if err != nil {
		b.Logger.Warn("cannot build a block", "height", a.Height, "winner", a.Winner.Short(), "error", err)
		return none
	}
	if draft == nil {
		return none
	}
	block := draft.Block
	ids := block.IDs()
	block.Header = b.Chain.Next().Header(a.Round)
	block.Header.Time = at
	block.Header.RecordsRoot, block.Header.Records = types.MerkleRoot(ids), uint32(len(ids))
	block.Header.Proof = proof
	if forged := b.forge(block); forged != nil {
		return consensus.BlockBuilt{Height: a.Height, Round: a.Round, Block: &forged.Header, RecordIDs: forged.IDs()}
	}

	b.Keep(block.Header.Hash(), draft)
	return consensus.BlockBuilt{Height: a.Height, Round: a.Round, Block: &block.Header, RecordIDs: ids}
}

// forge returns an invalid variant of a block; nil: no test has ordered one.
func (b *Builder) forge(block *types.Block) *types.Block {
	if b.Forge == nil {
		return nil
	}
	number, isOrdered := b.Forge(block.Header.Height)
	if !isOrdered {
		return nil
	}

	f := misbehavior.Forgery{Block: *block, ParentTime: b.Chain.Head().Time, Params: b.Params, VRFKey: b.VRFKey}
	flaw := f.Apply(number)
	b.KeepForged(&f.Block, flaw)

	return &f.Block
}

// nextTime returns the header time of a block that is built now. A state of protocol version 0 does not
// contain the time of its block.
func (b *Builder) nextTime() types.Time {
	return max(b.Chain.Head().Time, b.Chain.State().NextTime(b.Offset.ChainTime(b.Clock.Now())))
}

// draftBlock selects and executes the records for the block of a winner with this header time. The rest of the
// header is missing. It returns nil if there are no records and the block may not be empty.
func (b *Builder) draftBlock(winner types.PublicKey, at types.Time, output lottery.Output) (*validation.ExecutedBlock, error) {
	height := b.Chain.Head().Height + 1
	execution, records, err := b.beginBlock(winner, at)
	if err != nil {
		return nil, err
	}

	limits := b.blockLimits()
	if winner != b.Self { // room for the guest's reading
		limits.Records--
		limits.Bytes = max(0, limits.Bytes-types.MaxRecordBytes)
	}

	lineLimits, isLimited := b.limitsOfLine(limits)
	selected := b.selectRecords(execution, lineLimits)
	if isLimited && b.isTooSmall(selected) {
		if execution, records, err = b.beginBlock(winner, at); err != nil {
			return nil, err
		}
		selected = b.selectRecords(execution, limits)
	}

	censored := len(selected) > 0 && b.Censor != nil && b.Censor(height)
	if censored {
		selected = nil
		if execution, records, err = b.beginBlock(winner, at); err != nil {
			return nil, err
		}
	}

	if winner != b.Self {
		reading, err := b.Guests.ApplyReading(winner, execution)
		if err != nil {
			return nil, err
		}
		selected = append(selected, reading)
	}
	if len(selected) == 0 && !censored && !b.allowsEmptyBlock(winner) && !b.keepsTurn(b.Rule.emptyPoolInputs()) {
		return nil, nil
	}

	block := &types.Block{Records: slices.Grow(records, len(selected))}
	for _, r := range selected {
		block.Records = append(block.Records, r.Record())
	}
	delta, err := execution.Finalize(output)
	return &validation.ExecutedBlock{Block: block, Delta: delta}, err
}

// beginBlock starts the execution of a new block, and returns the system records that it has applied.
func (b *Builder) beginBlock(winner types.PublicKey, at types.Time) (*ledger.BlockExecution, []*types.Record, error) {
	execution := b.Chain.State().NewExecution(b.Chain.Next().Height, at, winner, b.Self)
	records, err := b.System.BeginBlock(execution)
	return execution, records, err
}

// blockLimits returns the limits for the records from the pool. The largest record always fits: otherwise it
// would hold up all later ones.
func (b *Builder) blockLimits() blockbuilder.Limits {
	limits := b.Limits
	limits.Bytes = max(limits.Bytes, b.Params.MaxRecordBytes())
	return b.System.LeaveRoom(limits)
}

// limitsOfLine lowers the limits to what a slow line can propose in time, and reports whether the line is slow.
func (b *Builder) limitsOfLine(limits blockbuilder.Limits) (blockbuilder.Limits, bool) {
	records, isLimited := b.Line.BlockRecords()
	if isLimited {
		limits.Records = min(limits.Records, records)
		limits.Held = b.Line.Unsent()
	}
	return limits, isLimited
}

// isTooSmall reports whether a slow line has left a block without records, or with fewer than the rule that asks for it.
func (b *Builder) isTooSmall(selected []types.VerifiedRecord) bool {
	return len(selected) == 0 || (b.Rule.isSatisfied() && !b.Rule.holdsFor(selected))
}

// selectRecords applies records of the pool to a block, and drops those that no block can include.
func (b *Builder) selectRecords(execution *ledger.BlockExecution, limits blockbuilder.Limits) []types.VerifiedRecord {
	ready := b.Pool.ReadyForBlock(b.Params.MaxUnsignedPerSecond, limits.Records)
	selection, err := blockbuilder.SelectRecords(execution, ready, limits)
	if err != nil {
		b.Fail(err)
		return nil
	}
	for _, d := range selection.Dropped {
		b.Admission.Drop(d.Record.Record(), d.Err)
	}
	return selection.Selected
}
