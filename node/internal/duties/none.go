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

// None returns the duties of a network without staking. They only ask for the blocks that new validators wait for, and
// reject the messages of staking.
func None(c Config) Duties { return none{&pacer{Config: &c}} }

type none struct{ *pacer }

// NeedsBlock is false for a validator that cannot propose. Proposers of earlier releases would pass on its candidate, and
// the rounds of that height would never end.
func (n none) NeedsBlock() bool {
	state := n.Chain.State()
	return state.HasNewcomers() && state.IsDrawn(n.Self)
}

func (n none) IsBlockDue() bool { return !n.IsManual && n.NeedsBlock() && n.isPaced() }

func (none) StartHeight()                                 {}
func (none) OnCommit(chain.DecidedBlock) error            { return nil }
func (none) Tick()                                        {}
func (none) OnDisconnect()                                {}
func (none) OnSigned(types.SignedMessage)                 {}
func (none) OnEvidence(types.PublicKey)                   {}
func (none) OnProposeTimer(consensus.Timer) time.Duration { return 0 }
func (none) DeferBuild(consensus.BuildBlock) bool         { return false }
func (none) ResumeBuild()                                 {}

func (none) Observe(types.PublicKey, types.SignedMessage)    {}
func (none) Receive(types.PublicKey, p2p.Kind, []byte) error { return errNoStaking }
func (none) HasPool(*ledger.State, types.PublicKey) bool     { return false }

func (none) HasValidatorRecords() bool { return false }
func (none) MustNotPass() bool         { return false }

func (none) LeaveRoom(limits blockbuilder.Limits) blockbuilder.Limits   { return limits }
func (none) BeginBlock(*ledger.BlockExecution) ([]*types.Record, error) { return nil, nil }
func (none) SystemRecordsOf(*types.Proposal) []*types.Record            { return nil }
func (none) KeepSystemRecords([]*types.Record)                          {}
