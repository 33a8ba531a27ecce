package duties

import (
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/pacing"
)

// recordWaitStep is how long a proposer waits for records instead of passing, for each step of pacing.Factor above 1.
const recordWaitStep = 200 * time.Millisecond

// deferredBuild holds back a block of this validator for as long as there is a reason to wait.
type deferredBuild struct {
	*Config
	stakingWait func() time.Duration  // returns the time that is left for a block that has a reason
	request     *consensus.BuildBlock // nil: no block waits
	requestedAt time.Time
}

func (d *deferredBuild) startHeight() { d.request = nil }

// wait returns the time until the block is built, or the turn is passed.
func (d *deferredBuild) wait(a *consensus.BuildBlock) time.Duration {
	if !d.ShouldBuildFor(a.Winner) {
		return max(d.UntilRuleHolds(a.Winner), d.untilRecordsArrive(a))
	}

	return d.stakingWait()
}

// untilRecordsArrive returns how long the first proposer of a large network still waits for the records that started the height.
//
// They come on the bulk link, and the announcements of the other validators on the vote links. A node that shares its core
// with dozens of others finds all of them at once, and usually handles an announcement first. Later proposers do not wait,
// because they have had a round to get the records.
func (d *deferredBuild) untilRecordsArrive(a *consensus.BuildBlock) time.Duration {
	if a.Round > 0 || a.Winner != d.Self {
		return 0
	}

	steps := pacing.Factor(d.Chain.Next().Validators.Len()-1) - 1
	limit := min(time.Duration(steps)*recordWaitStep, d.ProposeTimeout/4)
	waited := d.Clock.Now().Sub(d.requestedAt)
	if waited < 0 { // the clock was set back
		return 0
	}

	return max(limit-waited, 0)
}

// hold reports whether a block has to wait. resume builds it then.
func (d *deferredBuild) hold(a consensus.BuildBlock) bool {
	d.requestedAt = d.Clock.Now()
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
