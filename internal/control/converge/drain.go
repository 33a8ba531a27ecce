package converge

import (
	"fmt"
	"slices"
	"strings"
)

// drain is a host that is being drained, although the volume of a validator is on it. That validator stays down until the
// host is back, and the host comes back only when its other pods are evicted too. So the host is judged as a whole.
type drain struct {
	state     *State
	forecast  Forecast
	budget    *Budget
	host      string
	remaining []string // the validators that still run there
}

// planDrains lets at most one drain continue, and reports what the others wait for.
func planDrains(s *State, f Forecast, a *Actions) {
	if a.Budget.IsClosed || s.Chain == nil || s.isHibernating() {
		return
	}

	for _, d := range findDrains(s, f, a.Budget) {
		if obstacle := d.obstacle(); obstacle != "" {
			a.report(fmt.Sprintf("a drain of host %s waits for %s, because %s", d.host, strings.Join(d.remaining, ", "), obstacle))
			continue
		}

		// The validators of the host leave the budget, and all others must stay.
		a.Budget.Drained = d.remaining
		a.Budget.NonCritical -= len(d.remaining)
		a.Budget.MaxUnavailable = 0
		return
	}
}

func findDrains(s *State, f Forecast, b *Budget) (drains []drain) {
	for _, waiting := range s.Validators {
		isKnown := slices.ContainsFunc(drains, func(d drain) bool { return d.host == waiting.host() })
		isEvicted := waiting.Placement.AwaitsHost() && waiting.Placement.Host.IsDraining()
		if !isEvicted || !b.protects(waiting.Name) || isKnown {
			continue
		}

		remaining := names(s.Validators, func(v Validator) bool { return v.host() == waiting.host() && v.PodReady && b.protects(v.Name) })
		if len(remaining) > 0 {
			drains = append(drains, drain{state: s, forecast: f, budget: b, host: waiting.host(), remaining: remaining})
		}
	}

	return drains
}

func (d drain) isElsewhere(v Validator) bool { return v.host() != d.host && d.budget.protects(v.Name) }

func (d drain) staysOnline(v Validator) bool { return d.isElsewhere(v) && v.Online && v.PodReady }

func (d drain) keepsQuorum(counts func(Validator) bool) bool {
	return d.forecast.keepsQuorum(d.state.Validators, counts)
}

// obstacle returns why the remaining validators must stay, and what to do; empty: they may be evicted.
func (d drain) obstacle() string {
	offline := names(d.state.Validators, func(v Validator) bool { return d.isElsewhere(v) && !d.staysOnline(v) })

	switch {
	case !slices.ContainsFunc(d.state.Validators, d.isElsewhere):
		return "no other host runs a validator: suspend the network with spec.hibernate"
	case d.keepsQuorum(d.staysOnline):
		return ""
	case !d.state.allowsQuorumLoss() && !d.keepsQuorum(d.isElsewhere):
		return "the chain would pause: to allow this, set spec.disruption.allowQuorumLoss to true"
	case len(offline) > 0:
		return "validators of other hosts are offline: bring back " + strings.Join(offline, ", ")
	}

	return ""
}
