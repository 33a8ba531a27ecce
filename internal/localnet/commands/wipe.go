package commands

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/catchup"
)

// wipeReportInterval limits the lines of progress. A wipe of a short chain prints none.
const wipeReportInterval = 2 * time.Second

var errChainReplaced = errors.New("the network was reset or reverted during the wipe")

// wipeCommand is one call of posnet fault wipe. It has a turn only while it polls or deletes, because the user may have to
// end a fault that delays the nodes.
type wipeCommand struct {
	driver  *faultDriver
	fault   string
	history watch.History // when the command arrived
	blocks  livefault.Wipe

	shown   string
	shownAt time.Time
}

func (d *faultDriver) Wipe(ctx context.Context, fault string, o livefault.WipeOptions) (v1alpha1.FaultStatus, error) {
	if !livefault.IsWipe(fault) {
		return v1alpha1.FaultStatus{}, fmt.Errorf("%.80q is no wipe", fault)
	}

	ctx, cancel := d.untilShutdown(ctx)
	defer cancel()

	c := &wipeCommand{driver: d, fault: fault, history: d.network.State().History(), blocks: livefault.Wipe{WipeOptions: o}}
	a, err := c.deleteWhenSafe(ctx)
	if err == nil {
		err = c.awaitRestored(ctx, a)
	}
	if err != nil {
		return v1alpha1.FaultStatus{}, err
	}
	return c.blocks.Status(a), nil
}

// deleteWhenSafe waits until other nodes have the blocks. The last check and the deletion share a turn.
func (c *wipeCommand) deleteWhenSafe(ctx context.Context) (a livefault.Admission, err error) {
	d := c.driver
	for {
		var waiting string
		err = d.turns.during(ctx, toAddFault, func() (err error) {
			if d.network.State().History() != c.history {
				return errChainReplaced
			}
			if a, err = d.admit(ctx, c.fault, livefault.DefaultDuration); err != nil {
				return err
			}
			if waiting, err = c.blocks.CheckDeletion(a, time.Now()); waiting != "" || err != nil {
				return err
			}
			return c.deleteData(ctx, a)
		})
		if waiting == "" || err != nil {
			return a, err
		}

		c.show(waiting)
		if !d.pause(ctx) {
			return a, fmt.Errorf("not wiped: %s: %w", waiting, context.Cause(ctx))
		}
	}
}

func (c *wipeCommand) deleteData(ctx context.Context, a livefault.Admission) error {
	d := c.driver
	if loss, isLossy := c.blocks.Loss(); isLossy {
		d.Journal.Notice(d.Name, loss)
		c.blocks.Report("Warning: " + loss)
	}

	for _, name := range a.Wipe {
		if err := d.network.Stop(name); err != nil {
			return err
		}
		_, _ = d.step(ctx) // the poller forgets the status of the old process
		if err := errors.Join(d.network.Wipe(name), d.network.Start(name)); err != nil {
			return err
		}
	}

	return nil
}

// awaitRestored waits until wiped validators have the blocks of the others, and vote.
func (c *wipeCommand) awaitRestored(ctx context.Context, a livefault.Admission) error {
	d := c.driver
	c.shownAt = time.Now()

	waiting := "the nodes were not polled"
	deadline := catchup.NewDeadline(supervisor.ReadyTimeout, time.Now())
	for !deadline.IsOver(time.Now()) && d.pause(ctx) {
		network, err := d.stepInTurn(ctx)
		if d.network.State().History() != c.history {
			return errChainReplaced
		}
		if err != nil {
			continue
		}
		if waiting, err = c.blocks.CheckRestored(a, network.PosNetwork, time.Now()); waiting == "" {
			return err
		}

		deadline.Observe(conditions.Heights(network.Status.ValidatorStatuses), time.Now())
		if c.blocks.IsFetching() {
			c.show(waiting)
			deadline.Restart(time.Now())
		}
	}
	return fmt.Errorf("the data is deleted, but %s: see %s", waiting, d.Journal.InDir("logs", d.Name))
}

func (c *wipeCommand) show(waiting string) {
	if waiting == c.shown || time.Since(c.shownAt) < wipeReportInterval {
		return
	}

	c.shown = waiting
	c.shownAt = time.Now()
	if c.blocks.Progress == nil { // the live screen shows the journal
		c.driver.Journal.Report(c.driver.Name, c.fault+": "+waiting)
	}
	c.blocks.Report(waiting)
}
