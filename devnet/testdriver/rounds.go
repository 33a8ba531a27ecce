package testdriver

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/devnet/watch"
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
		if err != nil || d.options.Repeat == nil || !d.options.Repeat() {
			return err
		}

		if d.load != nil {
			d.load.Close()
			d.load = nil
		}
		d.orders = testrun.Orders{}
		d.options.Test.Status = v1alpha1.PosTestStatus{}
	}
}

// awaitReady calls OnReady when the network is ready, unless ctx ends before.
func (d *driver) awaitReady(ctx context.Context) error {
	tick := time.NewTicker(watch.PollInterval(len(d.network.Validators())))
	defer tick.Stop()

	for deadline := time.Now().Add(readyTimeout); time.Now().Before(deadline); {
		select {
		case <-ctx.Done():
			return nil
		case err := <-d.network.StartErrors():
			return err
		case <-tick.C:
		}

		o := d.observe(ctx)
		if o != nil && meta.IsStatusConditionTrue(o.Network.Status.Conditions, v1alpha1.ConditionReady) {
			d.options.OnReady()
			return nil
		}
	}
	return fmt.Errorf("the network is not ready after %v: see the logs of its nodes", readyTimeout)
}
