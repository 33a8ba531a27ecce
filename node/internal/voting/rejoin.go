package voting

import (
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/rejoin"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

func (g *Guard) rejoinHeight() rejoin.Height {
	next := g.Chain.Next()
	return rejoin.Height{Number: next.Height, Validators: next.Validators, Next: next.NextValidators}
}

// IsRejoining reports whether this node has no double-sign state and follows the rejoin rule.
func (g *Guard) IsRejoining() bool { return g.Rejoin && g.Suspended() }

// ObserveRound takes the round status of a peer. The main loop must not call it.
func (g *Guard) ObserveRound(from types.PublicKey, s consensus.RoundStatus) {
	if g.IsRejoining() {
		g.Enqueue(func() { g.rejoin.Observe(from, s) })
	}
}

// StartHeight prepares the height above the head, before the core starts it.
func (g *Guard) StartHeight() {
	if g.Rejoin && !g.Suspended() {
		g.prevoteAtFloor() // the core gets it with the restored messages
	}
}

// permitVoting implements doublesign.Config.Permit.
func (g *Guard) permitVoting() bool {
	floor, ok := g.rejoin.Check(g.rejoinHeight(), g.Clock.Now())
	if !ok || floor == (signer.Floor{}) {
		return ok
	}

	if err := g.Signer.SetFloor(floor); err != nil {
		g.Fail(err)
		return false
	}

	g.Logger.Info("skipping the rounds in which this validator may have voted",
		"untilHeight", floor.Height, "round", floor.Round)
	for _, event := range g.prevoteAtFloor() {
		g.Step(event)
	}

	g.Reevaluate()
	return true
}

// prevoteAtFloor signs the first message of a height with a floor. The core continues in the round of its own
// newest message, and peers that need this validator follow it.
func (g *Guard) prevoteAtFloor() []consensus.Event {
	next := g.Chain.Next()
	floor := g.Signer.Floor()

	_, isValidator := next.Validators.Find(g.Self)
	if floor.Height == 0 || !isValidator || g.Signer.HasReached(floor.Round) {
		return nil
	}

	return g.Sign(consensus.Sign{Message: &types.Vote{Kind: types.Prevote, Height: next.Height, Round: floor.Round}})
}

// RequestBlock asks the other validators for the next block if this one cannot vote without it.
func (g *Guard) RequestBlock() {
	if height := g.Chain.Next().Height; g.IsRejoining() && g.rejoin.NeedsBlocks(height) {
		g.AskForBlock(height)
	}
}
