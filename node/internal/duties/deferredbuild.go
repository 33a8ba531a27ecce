package duties

import (
	"time"

	"github.com/posnet/posnet/node/consensus"
)

// deferredBuild holds back a block of this validator for as long as there is a reason to wait.
type deferredBuild struct {
	*Config
	wait    func() time.Duration  // returns the time that is left
	request *consensus.BuildBlock // nil: no block waits
}

func (d *deferredBuild) startHeight() { d.request = nil }

// hold reports whether a block has to wait. resume builds it then.
func (d *deferredBuild) hold(a consensus.BuildBlock) bool {
	if d.wait() == 0 || !d.ShouldBuildFor(a.Winner) {
		return false
	}

	d.request = &a
	d.schedule(&a)
	return true
}

// schedule sets the timer of a block. It repeats if the wait has grown meanwhile.
func (d *deferredBuild) schedule(a *consensus.BuildBlock) {
	d.Clock.AfterFunc(d.wait(), func() {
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
	if a := d.request; a != nil && d.wait() == 0 {
		d.request = nil
		d.Build(*a)
	}
}
