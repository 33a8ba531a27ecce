package archive

import (
	"slices"
	"time"
)

// Guard decides, for a series of observations, when a user's order may delete the data of some nodes. It protects the
// older blocks (PlanDeletion), their events (LostEvents), and the newest blocks (HeadWatch):
//
//   - If peers are getting all that only these nodes have, the deletion waits.
//   - If they do not get some of it, the deletion is refused. That includes a wait without progress, and all events.
//   - If the user has accepted the loss, the deletion waits only for what the peers are getting.
//
// The zero value accepts no loss. A caller without memory can store the fields.
type Guard struct {
	AcceptsLoss bool
	Blocks      Watch
	Head        HeadWatch
}

// Action is what the caller of a Guard does next.
type Action int

// The actions.
const (
	Refuse Action = iota
	Wait
	Proceed
)

// Decision is the result of one observation.
type Decision struct {
	Action Action
	// Reason says why the caller waits or refuses.
	Reason string
	// Loss is what the deletion would destroy, unless the caller waits.
	Loss Verdict
}

// Decide adds an observation.
func (g *Guard) Decide(d Deletion, now time.Time) Decision {
	gaps := slices.Concat(g.Blocks.Update(PlanDeletion(d), now), LostEvents(d))
	if decision := g.judge(gaps); decision.Action != Proceed {
		return decision
	}

	// This comes last, so that it takes the newest block of the time at which nothing else delays the deletion.
	return g.judge(append(gaps, g.Head.Update(d, now)...))
}

func (g *Guard) judge(gaps Verdict) Decision {
	loss := slices.DeleteFunc(slices.Clone(gaps), Gap.IsClosing)
	if len(loss) > 0 && !g.AcceptsLoss {
		return Decision{Action: Refuse, Reason: loss.Describe(Gap.DescribeRisk), Loss: loss}
	}

	if gap, isClosing := gaps.Find(Gap.IsClosing); isClosing {
		return Decision{Action: Wait, Reason: gap.DescribeWait()}
	}
	return Decision{Action: Proceed, Loss: loss}
}
