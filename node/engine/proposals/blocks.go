// Package proposals collects the records of proposed blocks, executes the blocks, and keeps them until the height
// is decided.
package proposals

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/pool/recordfetch"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// MaxClockDrift is how far the time of a block may be ahead of this node's clock. Even the clocks of laptops
// rarely differ by more.
const MaxClockDrift = 10 * time.Second

// Config is the configuration of Blocks. All fields are required.
type Config struct {
	MaxDataBytes int // of a record

	Chain     *chain.Chain
	Pool      *pool.Pool
	Verifier  *admission.Verifier
	Admission *admission.Controller
	System    duties.SystemRecords
	Peers     *peers.Tracker
	Links     p2p.Sender
	Line      *congestion.Line
	Clock     clock.Clock
	Offset    *clockfile.Offset // of the chain's time; may be nil
	Logger    *slog.Logger

	Decide  func(*types.Certificate) []consensus.Event // commits a decided block that was missing
	Step    func(consensus.Event)                      // passes an event to the core
	Enqueue func(call func())                          // makes a call on the main loop

	OnRejected func(p *types.Proposal, reason error)
}

// Blocks holds the proposed blocks of the current height. Only the main loop may call its methods.
type Blocks struct {
	Config
	Client *recordfetch.Client // fetches the records that this node lacks
	Server recordfetch.Server  // serves those that peers lack

	Rejections Rejections

	cache              proposedBlocks
	pendingCertificate *types.Certificate // of a decided block that is still missing
}

// New returns Blocks without a block.
func New(c Config) *Blocks {
	b := &Blocks{Config: c}
	b.Client = recordfetch.NewClient(recordfetch.Config{
		Links: c.Links, Line: c.Line, Peers: c.Peers, Clock: c.Clock, MaxDataBytes: c.MaxDataBytes,
		Verify: c.Verifier.Verify, IsVerifying: c.Admission.IsVerifying, Enqueue: c.Enqueue, Retry: b.retry,
	})
	b.Server = recordfetch.Server{Pool: c.Pool, Links: c.Links, Line: c.Line, Enqueue: c.Enqueue, BlockRecords: b.blockRecords}

	return b
}

// Reset forgets the blocks of the previous height.
func (b *Blocks) Reset() {
	b.cache = proposedBlocks{}
	b.Client.Reset()
	b.pendingCertificate = nil
}

// Proposal returns the proposal of a block, or nil.
func (b *Blocks) Proposal(block types.Hash) *types.Proposal { return b.cache.get(block).proposal }

// Executed returns a block if it is executed and in memory, or nil.
func (b *Blocks) Executed(block types.Hash) *validation.ExecutedBlock {
	return b.cache.get(block).executed
}

// Add keeps a valid block.
func (b *Blocks) Add(block types.Hash, x *validation.ExecutedBlock) {
	b.cache.getOrCreate(block).executed = x
	b.System.KeepSystemRecords(x.Block.Records)
}

// AddForged keeps an invalid block that this node proposes, so that its peers can fetch the records.
func (b *Blocks) AddForged(block *types.Block) {
	b.cache.getOrCreate(block.Header.Hash()).forged = block
	b.System.KeepSystemRecords(block.Records)
}

// Lock keeps the block that this validator has precommitted, however many others follow.
func (b *Blocks) Lock(block types.Hash) { b.cache.locked = block }

// Decided returns the block of a certificate. If it is missing, the result is nil, and Config.Decide is called once
// the block has arrived.
func (b *Blocks) Decided(cert *types.Certificate) *validation.ExecutedBlock {
	w := b.cache.get(cert.Block)
	if w.executed == nil && w.proposal != nil {
		w.executed = b.Reexecute(w.proposal) // a quorum verified it
	}
	if w.executed == nil {
		b.pendingCertificate = cert
	}
	return w.executed
}

// IsMissing reports whether the height is decided for a block that this node lacks.
func (b *Blocks) IsMissing() bool { return b.pendingCertificate != nil }

// RestoreLock executes the block that this validator precommitted at this height before a restart. The
// precommits may decide the block before it is proposed again, and no peer may have stored it.
func (b *Blocks) RestoreLock(lock *signer.Lock) error {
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
	b.System.KeepSystemRecords(records)
	w := b.cache.getOrCreate(lock.Precommit.Block)
	w.proposal, b.cache.locked = lock.Proposal, lock.Precommit.Block
	if w.executed, err = b.Chain.Next().Execute(lock.Proposal.Header, verified); err != nil {
		b.Logger.Error("cannot execute the locked block", "height", lock.Precommit.Height, "error", err)
	}
	return nil
}

// Check notifies the core whether a proposed block is valid: at once if the node has all of its
// records, otherwise when peers have sent them. Only a quorum of prevotes replaces the check of the time.
func (b *Blocks) Check(p *types.Proposal, hasQuorum bool) []consensus.Event {
	w := b.cache.getOrCreate(p.Block())
	w.proposal = p
	if w.executed != nil || w.forged != nil {
		return []consensus.Event{consensus.BlockChecked{Block: p.Block(), Valid: w.forged == nil}}
	}

	ahead := b.timeAhead(p)
	if ahead > MaxClockDrift { // the proposer may have learned of an advance first
		b.Offset.Refresh()
		ahead = b.timeAhead(p)
	}
	if ahead > MaxClockDrift && !hasQuorum {
		return b.reject(p, fmt.Errorf("its time is %v ahead of this node's clock: at most %v is allowed", ahead, MaxClockDrift))
	}
	return b.try(p)
}

func (b *Blocks) timeAhead(p *types.Proposal) time.Duration {
	return b.Chain.Head().TimeAhead(p.Header.Time, b.Offset.ChainTime(b.Clock.Now()))
}

// try executes a proposed block if the node has all of its records, otherwise it requests them.
func (b *Blocks) try(p *types.Proposal) []consensus.Event {
	records, missing := b.collectRecords(p)
	if len(missing) > 0 {
		if err := b.Client.Fetch(p, missing); err != nil {
			return b.reject(p, err)
		}
		return nil
	}
	x, err := b.Chain.Next().Execute(p.Header, records)
	if err != nil {
		b.Rejections.add(p, err) // the other reasons, such as the time, can also apply to a correct proposer
		return b.reject(p, err)
	}
	b.Client.Cancel(p.Block())
	b.Add(p.Block(), x)
	events := []consensus.Event{consensus.BlockChecked{Block: p.Block(), Valid: true}}
	if b.pendingCertificate != nil && b.pendingCertificate.Block == p.Block() {
		events = append(events, b.Decide(b.pendingCertificate)...)
	}
	return events
}

// retry checks a proposal again, because there may be more of its records.
func (b *Blocks) retry(p *types.Proposal) {
	for _, event := range b.try(p) {
		b.Step(event)
	}
}

// reject notifies the core that a block is invalid. It may be valid in a later round.
func (b *Blocks) reject(p *types.Proposal, reason error) []consensus.Event {
	b.Client.Cancel(p.Block())
	b.OnRejected(p, reason)

	event := "proposed block is invalid"
	if errdefs.KindOf(reason) == errdefs.NotFound {
		event = "cannot check the proposed block"
	}
	b.Logger.Warn(event, "peer", p.Validator.Short(), "height", p.Height, "round", p.Round, "error", reason)

	return []consensus.Event{consensus.BlockChecked{Block: p.Block()}}
}

// Reexecute returns an executed block. It executes the block again if it is not in memory any more, and
// returns nil if records are missing.
func (b *Blocks) Reexecute(p *types.Proposal) *validation.ExecutedBlock {
	w := b.cache.getOrCreate(p.Block())
	if w.executed == nil {
		if records, missing := b.collectRecords(p); len(missing) == 0 {
			w.executed, _ = b.Chain.Next().Execute(p.Header, records)
		}
	}
	return w.executed
}

// collectRecords returns the records of a proposal, which are in the pool or were sent by peers, and
// the ids of those that are missing.
func (b *Blocks) collectRecords(p *types.Proposal) (records []types.VerifiedRecord, missing []types.Hash) {
	records, missing = b.Pool.Collect(p.RecordIDs)
	if len(missing) == 0 {
		return records, nil
	}

	for i, r := range b.System.SystemRecordsOf(p) {
		records[i] = types.AssumeRecordVerified(r) // it has no signature of its own
	}

	fetched := b.Client.Records(p.Block())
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

// blockRecords returns the records of a block that this node has executed or committed
// recently, or nil.
func (b *Blocks) blockRecords(block types.Hash) []*types.Record {
	if x := b.cache.get(block).executed; x != nil {
		return x.Block.Records
	}
	if forged := b.cache.get(block).forged; forged != nil {
		return forged.Records
	}
	return b.Chain.RecentRecords(block)
}
