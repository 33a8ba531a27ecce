package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// confirmInterval is the time between two polls while a command waits for the nodes.
const confirmInterval = 20 * time.Millisecond

// faultDriver applies the faults of posnet fault to a network. It implements livefault.Target. It also stops and starts
// validators for the user, because that must agree with the faults.
type faultDriver struct {
	*environment
	needsStep chan struct{} // receives after a step that has left work for another one

	// These fields need a turn with theFaults.
	state lifecycle.FaultState
	last  *v1alpha1.PosNetwork // with the status of the last poll; nil: there was none
}

func newFaultDriver(env *environment) *faultDriver {
	return &faultDriver{environment: env, needsStep: make(chan struct{}, 1)}
}

// run renews and ends faults until the network stops. Without faults, it does not poll.
func (d *faultDriver) run() {
	for {
		select {
		case <-d.needsStep:
		case <-d.lifetime.Done():
		}
		if !d.pause(d.lifetime) {
			return
		}

		if _, err := d.stepInTurn(d.lifetime); err != nil && d.lifetime.Err() == nil {
			d.Journal.Error(d.Name, fmt.Errorf("cannot apply the faults: %w", err))
		}
	}
}

// pause waits until the next regular poll. It reports false if ctx ends first.
func (d *faultDriver) pause(ctx context.Context) bool {
	return pause.For(ctx, watch.PollInterval(len(d.network.State().Nodes)))
}

func (d *faultDriver) scheduleStep() {
	if !d.state.IsBusy {
		return
	}

	select {
	case d.needsStep <- struct{}{}:
	default:
	}
}

func (d *faultDriver) stepInTurn(ctx context.Context) (network livefault.Network, err error) {
	err = d.turns.during(ctx, toUpdateFaults, func() (err error) {
		network, err = d.step(ctx)
		return err
	})
	return network, err
}

// step orders the faults, and returns the network with its status. The caller has a turn with theFaults.
func (d *faultDriver) step(ctx context.Context) (livefault.Network, error) {
	defer d.scheduleStep()

	targets := d.network.State().Network
	if err := ctx.Err(); err != nil {
		return livefault.Network{}, err
	}

	network := livefault.Network{PosNetwork: new(*targets.Manifest), IsDisposable: true}
	if d.last != nil {
		network.Status = d.last.Status
	}
	d.expire(time.Now())
	plan := network.Plan(d.state.Requests, time.Now())

	plan.File.Binding = true // the nodes end with this process
	if err := d.network.SetFaultFile(plan.File); err != nil {
		return network, err
	}
	if err := d.stopAndStart(targets.Nodes, plan.Stop); err != nil {
		return network, err
	}

	targets.Faults = plan.Orders
	targets.ConfirmedFaults = plan.Confirmed
	targets.EndsOtherFaults = d.state.IsBusy
	s := d.nodes.watch(ctx, targets)
	if s == nil {
		return network, ctx.Err()
	}

	s.Status.Faults = network.Status.Faults // the plan compares them with the poll
	network.Status = s.Status
	network.Status.Faults = plan.Status(s.Polled.Statuses(), s.Polled.MissedFaults)
	d.last = network.PosNetwork
	d.state.Observe(network.Status.Faults, lifecycle.HasSilentNode(d.network.State().Nodes, s.Polled))

	return network, nil
}

func (d *faultDriver) expire(now time.Time) {
	lasting := livefault.Unexpired(d.state.Requests, now)
	for _, r := range d.state.Requests {
		switch {
		case slices.Contains(lasting, r):
		case d.last != nil && livefault.LacksEvidence(r.Find(d.last.Status.Faults)):
			d.Journal.Notice(d.Name, "fault ended without evidence: "+r.Fault)
		default:
			d.Journal.Report(d.Name, "fault ended: "+r.Fault)
		}
	}
	d.state.Requests = lasting
}

// stopAndStart leaves alone the validators that the user had stopped before.
func (d *faultDriver) stopAndStart(nodes []watch.Node, stop []string) error {
	changes, stopped := lifecycle.FollowFaults(&d.network.State().Manifest.Spec, nodes, stop, d.state.Held)

	var errs []error
	for _, change := range changes {
		errs = append(errs, change.Apply(d.network))
	}
	d.state.Held = stopped

	return errors.Join(errs...)
}

// stopValidator kills a validator. It stays stopped, even if a fault had stopped it first.
func (d *faultDriver) stopValidator(name string) error {
	return d.turns.during(d.lifetime, toStopOrStart, func() error {
		d.state.KeepStopped(name)
		return d.network.Stop(name)
	})
}

// startValidator starts a validator unless a fault would stop it again, and waits until it is ready.
func (d *faultDriver) startValidator(name string) error {
	err := d.turns.during(d.lifetime, toStopOrStart, func() error {
		if err := d.state.CheckStart(name, time.Now()); err != nil {
			return fmt.Errorf(`%w: end it with "%s"`, err, d.Journal.Command("fault", "clear"))
		}
		return d.network.Start(name)
	})
	if err != nil {
		return err
	}

	return d.awaitReady(d.lifetime, name)
}

// forgetAfter ends all faults if a reset or a revert has replaced the chain, even with an error.
func (d *faultDriver) forgetAfter(replace func() error) error {
	history := d.network.State().History()
	err := replace()
	if d.network.State().History() != history {
		d.state.Forget()
		d.last = nil
	}
	return err
}

func (d *faultDriver) admit(ctx context.Context, fault string, duration time.Duration) (livefault.Admission, error) {
	if err := livefault.CheckDuration(duration); err != nil {
		return livefault.Admission{}, err
	}
	network, err := d.step(ctx)
	if err != nil {
		return livefault.Admission{}, err
	}

	return network.Admit(d.state.Requests, livefault.NewRequest(fault, time.Now(), duration), time.Now())
}

func (d *faultDriver) Check(ctx context.Context, fault string) (harm string, err error) {
	// The command checks a fault before it adds it, so it must not outlast a revert here either.
	err = d.turns.during(ctx, toAddFault, func() error {
		a, err := d.admit(ctx, fault, livefault.DefaultDuration)
		if err != nil {
			return err
		}

		harm = a.Harm
		return a.CheckLoss(time.Now())
	})
	return harm, err
}

func (d *faultDriver) Add(ctx context.Context, fault string, duration time.Duration) (status v1alpha1.FaultStatus, err error) {
	if livefault.IsWipe(fault) {
		return d.Wipe(ctx, fault, livefault.WipeOptions{})
	}

	ctx, cancel := d.untilShutdown(ctx)
	defer cancel()

	t, err := d.turns.take(ctx, toAddFault)
	if err != nil {
		return status, err
	}
	defer t.end()

	a, err := d.admit(ctx, fault, duration)
	if err != nil {
		return status, err
	}
	return d.order(ctx, t, a)
}

// order returns when the nodes have confirmed a fault. Otherwise, it withdraws the fault.
func (d *faultDriver) order(ctx context.Context, t *turn, a livefault.Admission) (v1alpha1.FaultStatus, error) {
	d.state.Request(a.Requests)
	status, err := a.Await(ctx, confirmInterval, d.listerIn(t))
	if err != nil {
		d.state.Request(a.Revert(d.state.Requests))
		_, _ = d.step(d.lifetime) // run tries again
		return status, err
	}

	d.Journal.Report(d.Name, fmt.Sprintf("fault: %s: %s", status.Fault, status.Message))
	return status, nil
}

// listerIn is for a command that polls the nodes in its turn.
func (d *faultDriver) listerIn(t *turn) livefault.Lister {
	return func(ctx context.Context) ([]v1alpha1.FaultStatus, error) {
		t.yieldFaults()

		network, err := d.step(ctx)
		if err != nil {
			return nil, err
		}
		return network.Status.Faults, nil
	}
}

func (d *faultDriver) List(ctx context.Context) ([]v1alpha1.FaultStatus, error) {
	network, err := d.stepInTurn(ctx)
	if err != nil {
		return nil, err
	}
	return network.Status.Faults, nil
}

func (d *faultDriver) Clear(ctx context.Context, faults livefault.Selection) error {
	ctx, cancel := d.untilShutdown(ctx)
	defer cancel()

	t, err := d.turns.take(ctx, toClearFaults)
	if err != nil {
		return err
	}
	defer t.end()

	started, err := d.state.Withdraw(faults, time.Now())
	if err != nil {
		return err
	}
	if err := d.awaitEnd(ctx, t, faults); err != nil {
		return err
	}
	t.end()

	if faults == "" {
		d.Journal.Report(d.Name, "all faults have ended")
	} else {
		d.Journal.Report(d.Name, "fault ended: "+string(faults))
	}

	for _, name := range started {
		if err := d.awaitReady(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// awaitEnd also waits for the nodes that start or are busy. They may have read the faults from the file.
func (d *faultDriver) awaitEnd(ctx context.Context, t *turn, faults livefault.Selection) error {
	start := time.Now()
	for {
		if err := faults.AwaitEnd(ctx, confirmInterval, d.listerIn(t)); err != nil {
			return err
		}

		if !d.state.AwaitsSilentNode(time.Since(start)) {
			return nil
		}
		if !pause.For(ctx, confirmInterval) {
			return ctx.Err()
		}
	}
}
