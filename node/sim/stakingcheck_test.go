package sim

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// evidenceDelay is the number of blocks that evidence may need to reach a proposer after the last fault.
const evidenceDelay = 10

// settle continues a run until checkSettled passes, for at most Scenario.MaxStall.
func (w *Simulation) settle() {
	for deadline := w.now + w.MaxStall; w.failure == nil && !w.isOutgrown(); {
		expired := map[types.PublicKey]bool{}
		err := w.checkSettled(expired)
		if err == nil {
			w.counts.Expired = len(expired)
			return
		}
		if w.now > deadline {
			w.failRule(penaltyRule, "%v%s", err, w.nodeStates())
		}

		_ = (&Network{w}).Advance(time.Second) // the error is w.failure
	}
}

// checkSettled returns an error until all honest validators vote again, and each equivocation that an honest node
// has observed is punished. It adds the validators that have escaped to expired.
func (w *Simulation) checkSettled(expired map[types.PublicKey]bool) error {
	pools := w.pools()
	if pools == nil {
		return nil
	}

	for _, n := range w.nodes {
		p, ok := n.process.(*engineProcess)
		if !ok || n.adversary != nil || n.outside {
			continue
		}

		v, isValidator := pools.Validator(n.key)
		if v.Status == staking.Jailed && v.Own+v.Delegated > 0 { // a pool that is slashed to zero cannot return
			return fmt.Errorf("%s is still jailed", n.name)
		}
		if s, _ := p.engine.Backend().Status(context.Background()); isValidator && !s.Voting {
			return fmt.Errorf("%s does not vote: %s", n.name, s.Warning)
		}
		if err := p.checkPunished(expired); err != nil {
			return err
		}
	}

	return nil
}

// checkPunished checks the evidence of a node, except for what has expired while faults could cut the node off.
func (p *engineProcess) checkPunished(expired map[types.PublicKey]bool) error {
	votes, err := p.engine.Backend().Evidence(context.Background(), equivocation.MaxStored)
	if err != nil {
		return err
	}

	var observed []equivocation.Slot
	for _, e := range votes {
		observed = append(observed, equivocation.Slot{Validator: e.Validator, Height: e.First.Height})
	}
	for _, e := range p.engine.Backend().ProposalEvidence(equivocation.MaxStored) {
		observed = append(observed, equivocation.Slot{Validator: e.Validator, Height: e.Height})
	}

	for _, offense := range observed {
		// The state does not show a validator that was removed and has paid out everything.
		v, isShown := p.w.pools().Validator(offense.Validator)
		if v.BannedAt != 0 && v.Slashed > 0 || !isShown && p.w.checker.accused[offense.Validator] {
			continue
		}

		if offense.Height+p.w.Engines.staking.UnbondingBlocks >= p.w.healHeight+evidenceDelay {
			return fmt.Errorf("%s has seen %s equivocate at height %d, which is not slashed",
				p.name, v.Name, offense.Height)
		}
		expired[offense.Validator] = true
	}

	return nil
}
