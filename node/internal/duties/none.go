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

// None returns the duties of a network without staking. They do nothing, and reject the messages of staking.
func None() Duties { return none{} }

type none struct{}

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

func (none) NeedsBlock() bool          { return false }
func (none) HasValidatorRecords() bool { return false }
func (none) MustNotPass() bool         { return false }
func (none) IsBlockDue() bool          { return false }

func (none) LeaveRoom(limits blockbuilder.Limits) blockbuilder.Limits   { return limits }
func (none) BeginBlock(*ledger.BlockExecution) ([]*types.Record, error) { return nil, nil }
func (none) SystemRecordsOf(*types.Proposal) []*types.Record            { return nil }
func (none) KeepSystemRecords([]*types.Record)                          {}
