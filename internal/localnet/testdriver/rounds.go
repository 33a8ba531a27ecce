package testdriver

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/testverdict"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/loadgen"
)

// readyTimeout limits the wait for OnReady. A test waits as long for its network.
const readyTimeout = 5 * time.Minute

// runRounds runs the test, and again for as long as Options.Repeat requires it.
func (d *driver) runRounds(ctx context.Context) error {
	if d.options.OnReady != nil {
		if err := d.awaitReady(ctx); err != nil {
			return err
		}
	}

	for {
		err := d.run(ctx)
		hasPassed := d.options.Test.Status.Verdict == v1alpha1.VerdictPassed
		if err != nil || d.options.Repeat == nil || !d.options.Repeat() {
			return err
		}

		d.closePrevious()
		d.previous = &previousRound{status: d.undecided, load: d.load}
		d.load = nil
		d.orders = nettest.Orders{}

		if hasPassed {
			d.previous.orders = d.compiled.Orders(d.undecided, d.network.Manifest())
			d.orders.Ledger = d.previous.orders.Ledger
		} else {
			d.closePrevious()
		}
		d.options.Test.Status = v1alpha1.PosTestStatus{}
	}
}

// previousRound continues the final check of a round while the next one waits for its load, so that no block falls
// between the two.
type previousRound struct {
	status *v1alpha1.PosTestStatus
	load   *loadgen.Load // nil: the test has none
	orders nettest.Orders
}

// update advances the current round, and the previous one. If that fails after all, its status is the result.
func (d *driver) update(status *v1alpha1.PosTestStatus, o nettest.Observation) {
	if d.options.Repeat != nil {
		d.undecided = status.DeepCopy()
	}
	d.orders = d.compiled.Update(status, o)

	p := d.previous
	if p == nil {
		return
	}

	o.Command = nettest.CommandRunning
	o.Load, o.LoadError = observeLoad(p.load, p.orders)
	p.orders = d.compiled.Update(p.status, o)

	switch testverdict.CompareRounds(p.status, status) {
	case testverdict.Overrules:
		*status = *p.status
		d.orders = nettest.Orders{}
	case testverdict.Continues:
		d.orders.Ledger = p.orders.Ledger
	case testverdict.Ends:
		d.closePrevious()
	}
}

func (d *driver) closePrevious() {
	if d.previous != nil && d.previous.load != nil {
		d.previous.load.Close()
	}
	d.previous = nil
}

// preferCrash withdraws a verdict of OnReady if a node has crashed meanwhile. The first observation reports that.
func (d *driver) preferCrash() {
	if testverdict.HasCrash(processesOf(d.network)) {
		d.options.Test.Status = v1alpha1.PosTestStatus{}
	}
}

// awaitReady calls OnReady when the network is ready, unless ctx ends before.
func (d *driver) awaitReady(ctx context.Context) error {
	tick := time.NewTicker(watch.PollInterval(len(d.network.State().Nodes)))
	defer tick.Stop()

	for deadline := time.Now().Add(readyTimeout); time.Now().Before(deadline); {
		select {
		case <-ctx.Done():
			return nil
		case err := <-d.network.StartErrors():
			return err
		case <-tick.C:
		}

		if testverdict.IsNetworkReady(d.observe(ctx)) {
			d.options.OnReady()
			d.preferCrash()
			return nil
		}
	}
	return fmt.Errorf("the network is not ready after %v: see the logs of its nodes", readyTimeout)
}
