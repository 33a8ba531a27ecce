// Package duties does what staking asks of a node besides consensus: it lists the signers of the previous block,
// brings evidence into blocks, ends the jail term of its validator, and asks for the blocks that epochs, jail terms
// and unbondings count. With and without staking, it asks for blocks until an edit of the validators is in effect.
package duties

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/evidence"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// Duties is what the engine asks of staking. Only the main loop may call it, unless a method says otherwise.
type Duties interface {
	Demand
	SystemRecords

	// StartHeight prepares the height above the head, before the core starts it.
	StartHeight()
	// OnCommit takes the new head once it is on disk. An error is fatal.
	OnCommit(head chain.DecidedBlock) error
	// Tick repeats once per second what may have been lost.
	Tick()
	// OnConnect is called after a peer has got its link.
	OnConnect(peer types.PublicKey)
	// OnDisconnect is called after a peer has lost its link.
	OnDisconnect()
	// OnSigned takes each message that this validator has signed for the core.
	OnSigned(m types.SignedMessage)
	// OnEvidence is called when evidence against a validator is on disk.
	OnEvidence(validator types.PublicKey)
	// OnProposeTimer is called when the core waits for a proposal. It returns the time to add to the timer.
	OnProposeTimer(t consensus.Timer) time.Duration
	// DeferBuild reports whether a block has to wait, for late precommits, for Pace, for records, or for a builder
	// rule that is about to become true. Config.Build is called for it later.
	DeferBuild(a consensus.BuildBlock) bool
	// ResumeBuild is called after the builder rule was evaluated.
	ResumeBuild()

	// Observe takes an unverified message of a peer. The main loop must not call it.
	Observe(from types.PublicKey, m types.SignedMessage)
	// Receive handles the kinds of messages that only networks with staking use. The main loop must not call it.
	Receive(from types.PublicKey, kind p2p.Kind, payload []byte) error
	// HasPool reports whether a key is that of a validator, even a jailed or banned one. Any goroutine may call it.
	HasPool(state *ledger.State, key types.PublicKey) bool
}

// Demand gives the reasons for a block in addition to the builder rule.
type Demand interface {
	// NeedsBlock reports whether something waits for blocks, even empty ones.
	NeedsBlock() bool
	// HasValidatorRecords reports whether the pool has stake or unjail records that must not wait for a builder rule.
	HasValidatorRecords() bool
	// MustNotPass reports whether this validator builds a block for a height that another one has started,
	// whatever its own builder rule says.
	MustNotPass() bool
	// IsBlockDue reports whether there is such a reason to start the height now. If it will be one later, it sets a
	// timer. A drawn proposer does not wait for its own timer.
	IsBlockDue() bool
}

// SystemRecords makes and finds the records at the start of a block, which are in no pool.
type SystemRecords interface {
	// LeaveRoom lowers the limits for the records from the pool, so that the system records fit.
	LeaveRoom(limits blockbuilder.Limits) blockbuilder.Limits
	// BeginBlock applies the system records of a new block of this validator, and returns them.
	BeginBlock(execution *ledger.BlockExecution) ([]*types.Record, error)
	// SystemRecordsOf returns the first records of a proposal, as far as they are known system records.
	SystemRecordsOf(p *types.Proposal) []*types.Record
	// KeepSystemRecords keeps the system records of a valid block until its height ends.
	KeepSystemRecords(records []*types.Record)
}

// Links sends messages to peers.
type Links interface {
	p2p.Sender
	Broadcast(kind p2p.Kind, payload []byte)
}

// Config is what the duties need of the node. All fields are required but Registry.
type Config struct {
	Self           types.PublicKey
	Key            types.PrivateKey // of Self
	Network        types.Hash
	ProposeTimeout time.Duration
	// IsManual says that the builder rule is manual. Then this validator starts fewer heights, but it acts as usual in
	// a height that another one has started. So it cannot stall a chain on which others have other rules.
	IsManual bool

	Chain     *chain.Chain
	Pool      *pool.Pool
	Admission *admission.Controller
	Signer    *signer.Signer
	Evidence  *evidence.Collector
	Requests  *Requests
	Peers     *peers.Tracker
	Links     Links
	Clock     clock.Clock
	Offset    *clockfile.Offset // of the chain's time; may be nil
	Logger    *slog.Logger
	Registry  prometheus.Registerer

	Suspended    func() bool          // double-sign protection keeps this validator from voting
	CheckReady   func() error         // nil if the node serves clients
	OnlineStake  func() uint64        // of this node and the connected validators
	Round        func() uint32        // of the current height
	Idle         func() time.Duration // since the head was committed
	HasCandidate func() bool          // as the core knows it

	ShouldBuildFor func(winner types.PublicKey) bool          // there is a reason for the block of a winner
	UntilRuleHolds func(winner types.PublicKey) time.Duration // how long to wait for the rule instead of passing
	Build          func(consensus.BuildBlock)                 // builds a block and passes it to the core

	OnLatePrecommit func(*types.Vote) // this validator has signed for a block that was decided without it
	Reevaluate      func()            // the reasons for a block may have changed
	Enqueue         func(call func()) // makes a call on the main loop
}

// stakingDuties passes each event to the duties that it concerns.
type stakingDuties struct {
	*demand
	*systemRecords
	signers  *signers
	evidence *pendingEvidence
	unjailer *unjailer
	build    *deferredBuild
}

// New returns the duties of a network with staking.
func New(c Config) Duties {
	pending := &pendingEvidence{Config: &c}
	pending.refresh()

	if c.Registry != nil {
		c.Registry.MustRegister(newStakingCollector(c.Chain))
	}

	d := &stakingDuties{
		demand:        &demand{pacer: pacer{Config: &c}, hasEvidence: pending.exists},
		systemRecords: newSystemRecords(c.Enqueue),
		signers:       newSigners(&c),
		evidence:      pending,
		unjailer:      &unjailer{Config: &c},
	}
	d.build = &deferredBuild{Config: &c, stakingWait: func() time.Duration {
		return max(d.signers.policy.wait(), d.signers.repeatWait(), d.signers.lockstepWait(), d.forcedBlockWait())
	}}
	d.signers.restore()

	return d
}

func (d *stakingDuties) StartHeight() {
	d.signers.startHeight()
	d.build.startHeight()
	d.systemRecords.startHeight()
	d.evidence.startHeight()
}

func (d *stakingDuties) OnCommit(head chain.DecidedBlock) error { return d.signers.trackCommit(head) }

func (d *stakingDuties) Tick() {
	d.signers.detectHalt()
	d.evidence.broadcast()
	d.unjailer.unjail()
}

func (d *stakingDuties) OnConnect(peer types.PublicKey) { d.signers.repeatPrecommit(peer) }

func (d *stakingDuties) OnDisconnect() {
	d.signers.detectHalt()
	d.build.resume()
}

func (d *stakingDuties) OnSigned(m types.SignedMessage) { d.signers.observeOwn(m) }

func (d *stakingDuties) OnEvidence(validator types.PublicKey) { d.evidence.onStored(validator) }

func (d *stakingDuties) OnProposeTimer(t consensus.Timer) time.Duration {
	extra := max(d.signers.policy.longestWait(), d.untilPaced())
	if t.Sequence == 0 {
		d.demand.notifyFirstDrawn()
	}

	return extra
}

func (d *stakingDuties) DeferBuild(a consensus.BuildBlock) bool {
	d.signers.startRepeatWait()
	return d.build.hold(a)
}

func (d *stakingDuties) ResumeBuild() { d.build.resume() }

func (d *stakingDuties) Observe(from types.PublicKey, m types.SignedMessage) {
	if v := ownPrecommit(from, m); v != nil {
		d.build.Enqueue(func() {
			d.signers.attendance.Observe(v)
			d.build.resume()
		})
	}
}

func (d *stakingDuties) Receive(from types.PublicKey, kind p2p.Kind, payload []byte) error {
	switch kind {
	case p2p.KindSystemRecords:
		return d.systemRecords.receive(from, payload)
	case p2p.KindEvidence:
		return d.evidence.receive(payload)
	}

	return d.demand.receive(from, payload)
}

func (d *stakingDuties) HasPool(state *ledger.State, key types.PublicKey) bool {
	v, ok := state.Staking().Validator(key)
	return ok && v.Status != staking.Removed
}

func (d *stakingDuties) BeginBlock(execution *ledger.BlockExecution) ([]*types.Record, error) {
	records := []*types.Record{d.signers.record()}
	execution.AssumeVerified(records[0].Certificate) // the tracker has verified it
	if err := execution.Apply(types.AssumeRecordVerified(records[0])); err != nil {
		return nil, err
	}

	for _, r := range d.evidence.records {
		// Evidence of a later height is not valid yet.
		if len(records) < maxSystemRecords && execution.Apply(types.AssumeRecordVerified(r)) == nil {
			records = append(records, r)
		}
	}

	return records, nil
}
