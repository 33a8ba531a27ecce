package duties

import (
	"time"

	"github.com/posnet/posnet/node/consensus"
)

// deferredBuild holds back a block of this validator for as long as there is a reason to wait.
type deferredBuild struct {
	*Config
	stakingWait func() time.Duration  // returns the time that is left for a block that has a reason
	request     *consensus.BuildBlock // nil: no block waits
}

func (d *deferredBuild) startHeight() { d.request = nil }

// wait returns the time until the block is built, or the turn is passed.
func (d *deferredBuild) wait(a *consensus.BuildBlock) time.Duration {
	if !d.ShouldBuildFor(a.Winner) {
		return d.UntilRuleHolds(a.Winner)
	}

	return d.stakingWait()
}

// hold reports whether a block has to wait. resume builds it then.
func (d *deferredBuild) hold(a consensus.BuildBlock) bool {
	if d.wait(&a) == 0 {
		return false
	}

	d.request = &a
	d.schedule(&a)
	return true
}

// schedule sets the timer of a block. It repeats if the wait has grown meanwhile.
func (d *deferredBuild) schedule(a *consensus.BuildBlock) {
	d.Clock.AfterFunc(d.wait(a), func() {
		d.Enqueue(func() {
			d.resume()
			if d.request == a {
				d.schedule(a)
			}
		})
	})
}

// resume builds the block if its wait is over.
func (d *deferredBuild) resume() {
	if a := d.request; a != nil && d.wait(a) == 0 {
		d.request = nil
		d.Build(*a)
	}
}
