package duties

import (
	"errors"
	"time"

	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

var errNoStaking = errors.New("this network has no staking")

// None returns the duties of a network without staking. They only ask for the blocks that edits of the validators wait
// for, and reject the messages of staking.
func None(c Config) Duties {
	noWait := func() time.Duration { return 0 }

	return none{pacer: &pacer{Config: &c}, build: &deferredBuild{Config: &c, stakingWait: noWait}}
}

type none struct {
	*pacer
	build *deferredBuild
}

func (n none) NeedsBlock() bool {
	next := n.Chain.Next()
	hasDelayedWeights := next.Validators.Hash() != next.NextValidators.Hash()

	return (hasDelayedWeights || n.Chain.State().HasNewcomers()) && n.canPropose()
}

func (n none) HasValidatorRecords() bool { return n.Pool.HasValidatorRecords() && n.canPropose() }

// canPropose is required for each reason to build. A validator outside the draw gets no turn, so it could start
// a height whose block it can never propose.
func (n none) canPropose() bool { return n.Chain.State().IsDrawn(n.Self) }

// IsBlockDue gives a stake record its block even under the rule manual, as a network with staking does.
func (n none) IsBlockDue() bool {
	hasReason := n.HasValidatorRecords() || (!n.IsManual && n.NeedsBlock())

	return hasReason && n.isPaced()
}

func (n none) StartHeight()                           { n.build.startHeight() }
func (n none) DeferBuild(a consensus.BuildBlock) bool { return n.build.hold(a) }
func (n none) ResumeBuild()                           { n.build.resume() }

func (none) OnCommit(chain.DecidedBlock) error            { return nil }
func (none) Tick()                                        {}
func (none) OnConnect(types.PublicKey)                    {}
func (none) OnDisconnect()                                {}
func (none) OnSigned(types.SignedMessage)                 {}
func (none) OnEvidence(types.PublicKey)                   {}
func (none) OnProposeTimer(consensus.Timer) time.Duration { return 0 }

func (none) Observe(types.PublicKey, types.SignedMessage)    {}
func (none) Receive(types.PublicKey, p2p.Kind, []byte) error { return errNoStaking }
func (none) HasPool(*ledger.State, types.PublicKey) bool     { return false }

func (none) MustNotPass() bool { return false }

func (none) LeaveRoom(limits blockbuilder.Limits) blockbuilder.Limits   { return limits }
func (none) BeginBlock(*ledger.BlockExecution) ([]*types.Record, error) { return nil, nil }
func (none) SystemRecordsOf(*types.Proposal) []*types.Record            { return nil }
func (none) KeepSystemRecords([]*types.Record)                          {}
