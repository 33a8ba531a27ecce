package convergetest

import (
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// outages decide what becomes of the operator's requests to the API server and to the nodes.
type outages struct {
	world *world

	flakyUntil    second // some requests to the API server fail
	lateUntil     second // no poll has its turn
	isolatedUntil second // all requests to nodes time out

	requests []memcluster.Request // all so far, in a scenario
}

// One of so many requests fails.
const flakyRequests, resetWrites = 6, 16

func (o *outages) decide(r memcluster.Request) memcluster.Outcome {
	w := o.world
	if w.Scenario != nil {
		return o.decideInScenario(r)
	}

	// Few random times fall into a reset.
	isFlaky := w.now < o.flakyUntil && w.oneIn(flakyRequests)
	isResetInterrupted := w.resets.isRequested && r.IsWrite() && w.oneIn(resetWrites)

	switch {
	case !isFlaky && !isResetInterrupted:
		return memcluster.Served
	case !r.IsWrite():
		return memcluster.Refused
	}
	return pick(w, memcluster.Refused, memcluster.Conflict, memcluster.Lost, memcluster.Lost, memcluster.Crash)
}

func (o *outages) decideInScenario(r memcluster.Request) memcluster.Outcome {
	w := o.world
	if !w.hasBegun {
		return memcluster.Served
	}

	o.requests = append(o.requests, r)
	f := w.Failure
	if f.Number != len(o.requests) {
		return memcluster.Served
	}

	if f.Request != r {
		w.violate(3, "the run is not deterministic: request %d is %q instead of %q", f.Number, r, f.Request)
	}
	if f.FreezesCache {
		w.log("frozen cache", r.Kind)
		w.operator.informers.frozenUntil[r.Kind] = w.now + maxLag
	}
	return f.Outcome
}
