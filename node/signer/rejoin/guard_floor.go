package rejoin

import (
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

func (g *Guard) nextHeight() nextHeight {
	next := g.Chain.Next()
	return nextHeight{Number: next.Height, Validators: next.Validators, Next: next.NextValidators, IsDecided: g.lacksFirstBlock()}
}

// lacksFirstBlock reports whether this node waits for block 1, which is known to have existed.
func (g *Guard) lacksFirstBlock() bool {
	return g.observer.HasStarted && !g.observer.FirstStart && g.Chain.Head().Height == 0
}

// awaitedChains returns the peers that may have blocks which this node has lost.
func (g *Guard) awaitedChains() []types.PublicKey {
	if !g.Suspended() || g.observer.FirstStart {
		return nil
	}

	return g.floorRule.Awaited(g.nextHeight(), g.observer.Configured)
}

// updateChainLost publishes the result of MayHaveLostChain.
func (g *Guard) updateChainLost() {
	awaitsPeers := mayHaveLostChain(g.Self, g.Chain.Next().Validators, g.Chain.Head().Height, g.awaitedChains())
	g.chainLost.Store(awaitsPeers || g.lacksFirstBlock())
}

// ObserveRound takes the round status of a peer. The main loop must not call it.
func (g *Guard) ObserveRound(from types.PublicKey, s consensus.RoundStatus) {
	if g.Suspended() {
		g.Enqueue(func() { g.floorRule.Observe(from, s) })
	}
}

// ObserveSigned takes a verified message of a validator.
func (g *Guard) ObserveSigned(m types.SignedMessage) {
	if g.Suspended() {
		height, validator, _ := m.Signed()
		g.floorRule.ObserveSigned(validator, height)
	}
}

// permitVoting implements observerConfig.Permit.
func (g *Guard) permitVoting() bool {
	floor, ok := g.floorRule.Check(g.nextHeight(), g.observer.Configured, g.Clock.Now())
	if !ok || floor == (signer.Floor{}) {
		return ok
	}

	floor = lowerFloor(floor, g.Chain.Next().Height)
	if err := g.Signer.SetFloor(floor); err != nil {
		g.Fail(err)
		return false
	}

	g.Logger.Info("skipping the rounds in which this validator may have voted",
		"untilHeight", floor.Height, "round", floor.Round)
	g.Reevaluate()
	return true
}

// StartHeight prepares the height above the head, before the core starts it.
func (g *Guard) StartHeight() {
	floor := g.Signer.Floor()
	if lower := lowerFloor(floor, g.Chain.Next().Height); lower != floor {
		if err := g.Signer.SetFloor(lower); err != nil {
			g.Fail(err)
		}
	}
}

// KeepAboveFloor returns what to sign for a request of the core, if anything. It replaces a proposal or vote below the
// floor with a prevote for nil in the first safe round. The core continues in the round of its own newest message, and
// peers that need this validator follow it.
func (g *Guard) KeepAboveFloor(a consensus.Sign) (replacement consensus.Sign, ok bool) {
	if !isBelowFloor(a.Message, g.Signer.Floor()) {
		return a, true
	}

	return g.PrevoteAtFloor()
}

// PrevoteAtFloor returns the prevote that takes this validator to its floor, unless it has none or is there.
func (g *Guard) PrevoteAtFloor() (a consensus.Sign, ok bool) {
	next := g.Chain.Next()
	floor := g.Signer.Floor()

	_, isValidator := next.Validators.Find(g.Self)
	if floor.Height == 0 || !isValidator || g.Signer.HasReached(floor.Round) {
		return a, false
	}

	return consensus.Sign{Message: &types.Vote{Kind: types.Prevote, Height: next.Height, Round: floor.Round}}, true
}

// RequestBlock asks the other validators for the next block if this one cannot vote without it.
func (g *Guard) RequestBlock() {
	if height := g.Chain.Next().Height; g.AskForBlock != nil && g.Suspended() && g.floorRule.NeedsBlocks(height) {
		g.AskForBlock(height)
	}
}
