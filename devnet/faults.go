package devnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/livefault"
)

// confirmInterval is the time between two polls while a command waits for the nodes.
const confirmInterval = 20 * time.Millisecond

// faultDriver applies the faults of posnet fault to a network. It implements livefault.Target, and is safe for
// concurrent use.
type faultDriver struct {
	network *Network
	changed chan struct{} // receives when the state may have become busy

	command sync.Mutex // held by Add and Clear, so that the limits apply to one fault after the other

	mu      sync.Mutex // guards the fields below, and is held during a poll
	watcher *watch.Watcher
	state   lifecycle.FaultState
	last    *v1alpha1.PosNetwork // with the status of the last poll; nil: there was none
}

func newFaultDriver(n *Network) *faultDriver {
	return &faultDriver{network: n, changed: make(chan struct{}, 1), watcher: watch.New(time.Now())}
}

// run renews and ends faults until ctx ends. Without faults, it does not poll.
func (d *faultDriver) run(ctx context.Context) {
	for d.awaitWork(ctx) && pause.For(ctx, watch.PollInterval(len(d.network.Validators()))) {
		if _, err := d.step(ctx); err != nil && ctx.Err() == nil {
			d.network.warn(d.network.Name(), fmt.Errorf("cannot apply the faults: %w", err))
		}
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.watcher.Close()
}

// awaitWork waits until the driver is busy. It reports false if ctx ends first.
func (d *faultDriver) awaitWork(ctx context.Context) bool {
	for {
		d.mu.Lock()
		isBusy := d.state.IsBusy
		d.mu.Unlock()

		if isBusy {
			return true
		}

		select {
		case <-d.changed:
		case <-ctx.Done():
			return false
		}
	}
}

func (d *faultDriver) signalChange() {
	select {
	case d.changed <- struct{}{}:
	default:
	}
}

// step orders the faults, and returns the network with its status.
func (d *faultDriver) step(ctx context.Context) (livefault.Network, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	targets := d.network.Targets()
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
	if err := d.network.faultFiles.set(plan.File.Encode(targets.ID)); err != nil {
		return network, err
	}
	if err := d.stopAndStart(targets.Nodes, plan.Stop); err != nil {
		return network, err
	}

	targets.Faults = plan.Orders
	targets.ConfirmedFaults = plan.Confirmed
	targets.EndsOtherFaults = d.state.IsBusy
	s := d.watcher.Poll(ctx, targets)
	if s == nil {
		return network, ctx.Err()
	}

	s.Status.Faults = network.Status.Faults // the plan compares them with the poll
	network.Status = s.Status
	network.Status.Faults = plan.Status(s.Polled.Statuses(), s.Polled.MissedFaults)
	d.last = network.PosNetwork
	d.state.Observe(network.Status.Faults, lifecycle.HasSilentNode(d.network.Validators(), s.Polled))
	d.signalChange()

	return network, nil
}

func (d *faultDriver) expire(now time.Time) {
	lasting := livefault.Unexpired(d.state.Requests, now)
	for _, r := range d.state.Requests {
		switch {
		case slices.Contains(lasting, r):
		case d.last != nil && livefault.LacksEvidence(r.Find(d.last.Status.Faults)):
			d.network.notice(d.network.Name(), "fault ended without evidence: "+r.Fault)
		default:
			d.network.report(d.network.Name(), "fault ended: "+r.Fault)
		}
	}
	d.state.Requests = lasting
}

// stopAndStart leaves alone the validators that the user had stopped before.
func (d *faultDriver) stopAndStart(nodes []watch.Node, stop []string) error {
	changes, stopped := lifecycle.FollowFaults(&d.network.Targets().Manifest.Spec, nodes, stop, d.state.Held)

	var errs []error
	for _, change := range changes {
		errs = append(errs, change.Apply(d.network))
	}
	d.state.Held = stopped

	return errors.Join(errs...)
}

// keepStopped lets a validator stay stopped after its fault.
func (d *faultDriver) keepStopped(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.state.KeepStopped(name)
}

// checkStart returns an error if a fault would stop a validator again.
func (d *faultDriver) checkStart(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	return d.state.CheckStart(name, time.Now())
}

// change replaces the requests by the result of f.
func (d *faultDriver) change(f func([]livefault.Request) []livefault.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.state.Request(f(d.state.Requests))
	d.signalChange()
}

// holdDuring calls f while no fault begins, ends or is applied.
func (d *faultDriver) holdDuring(f func(lifecycle.FaultState) error) error {
	d.command.Lock()
	defer d.command.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()

	return f(d.state)
}

// forgetDuring ends all faults if a reset or a revert succeeds. Meanwhile, none is applied to the old or the new chain.
func (d *faultDriver) forgetDuring(replace func() error) error {
	return d.holdDuring(func(lifecycle.FaultState) error {
		history := d.network.Targets().History()
		err := replace()
		if d.network.Targets().History() != history {
			d.state.Forget()
			d.last = nil
		}
		return err
	})
}

func (d *faultDriver) admit(ctx context.Context, fault string, duration time.Duration) (livefault.Admission, error) {
	if err := livefault.CheckDuration(duration); err != nil {
		return livefault.Admission{}, err
	}
	network, err := d.step(ctx)
	if err != nil {
		return livefault.Admission{}, err
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	return network.Admit(d.state.Requests, livefault.NewRequest(fault, time.Now(), duration), time.Now())
}

func (d *faultDriver) Check(ctx context.Context, fault string) (harm string, err error) {
	a, err := d.admit(ctx, fault, livefault.DefaultDuration)

	return a.Harm, err
}

func (d *faultDriver) Add(ctx context.Context, fault string, duration time.Duration) (v1alpha1.FaultStatus, error) {
	d.command.Lock()
	unlock := sync.OnceFunc(d.command.Unlock)
	defer unlock()

	a, err := d.admit(ctx, fault, duration)
	if err != nil {
		return v1alpha1.FaultStatus{}, err
	}
	if len(a.Wipe) > 0 {
		if err := d.wipe(ctx, a); err != nil {
			return v1alpha1.FaultStatus{}, err
		}

		history := d.network.Targets().History()
		unlock() // the user may have to end a fault that delays the nodes; the limits count them as absent
		return a.WipeStatus(), d.awaitRestored(ctx, a, history)
	}

	d.change(func([]livefault.Request) []livefault.Request { return a.Requests })
	status, err := a.Await(ctx, confirmInterval, d.List)
	if err != nil {
		d.change(a.Revert)
		_, _ = d.step(context.WithoutCancel(ctx)) // run tries again
		return status, err
	}

	d.network.report(d.network.Name(), fmt.Sprintf("fault: %s: %s", status.Fault, status.Message))

	return status, nil
}

func (d *faultDriver) wipe(ctx context.Context, a livefault.Admission) error {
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

// awaitRestored waits until wiped validators have the chain of the others, and vote.
func (d *faultDriver) awaitRestored(ctx context.Context, a livefault.Admission, history watch.History) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()

	waiting := "the nodes were not polled"
	for pause.For(ctx, watch.PollInterval(len(d.network.Validators()))) {
		network, err := d.step(ctx)
		if d.network.Targets().History() != history {
			return errors.New("the network was reset or reverted during the wipe")
		}
		if err != nil {
			continue
		}
		if waiting, err = a.CheckRestored(network.PosNetwork); waiting == "" {
			return err
		}
	}
	return fmt.Errorf("the data is deleted, but %s: see %s", waiting, d.network.commands.posnet("logs", d.network.Name()))
}

func (d *faultDriver) List(ctx context.Context) ([]v1alpha1.FaultStatus, error) {
	network, err := d.step(ctx)
	if err != nil {
		return nil, err
	}
	return network.Status.Faults, nil
}

func (d *faultDriver) Clear(ctx context.Context, faults livefault.Selection) error {
	d.command.Lock()
	defer d.command.Unlock()

	started, err := d.withdraw(faults)
	if err != nil {
		return err
	}
	if err := d.awaitEnd(ctx, faults); err != nil {
		return err
	}

	if faults == "" {
		d.network.report(d.network.Name(), "all faults have ended")
	} else {
		d.network.report(d.network.Name(), "fault ended: "+string(faults))
	}

	for _, name := range started {
		if err := d.network.awaitReady(ctx, name, readyTimeout); err != nil {
			return err
		}
	}
	return nil
}

// awaitEnd also waits for the nodes that start or are busy. They may have read the faults from the file.
func (d *faultDriver) awaitEnd(ctx context.Context, faults livefault.Selection) error {
	start := time.Now()
	for {
		if err := faults.AwaitEnd(ctx, confirmInterval, d.List); err != nil {
			return err
		}

		d.mu.Lock()
		mustWait := d.state.AwaitsSilentNode(time.Since(start))
		d.mu.Unlock()

		if !mustWait {
			return nil
		}
		if !pause.For(ctx, confirmInterval) {
			return ctx.Err()
		}
	}
}

// withdraw removes requests, and returns the validators that start again.
func (d *faultDriver) withdraw(faults livefault.Selection) ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	return d.state.Withdraw(faults, time.Now())
}
