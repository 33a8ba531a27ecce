package devnet

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/internal/control/authority"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/internal/protocol/nodestatus"
	"github.com/posnet/posnet/node/config"
)

// reconcileInterval is the interval at which the network is compared with its manifest until they are equal.
const reconcileInterval = 100 * time.Millisecond

// stakingInterval is the interval at which a network with staking is compared again. Its weights change without an
// edit, and a record that begins maintenance can be committed late.
const stakingInterval = 5 * time.Second

// loopState is what the control loop knows of a chain. It outlasts a reconciler.
type loopState struct {
	memory      converge.Memory
	submitter   *authority.Submitter
	submissions stakeplan.Submissions
}

// reconciler drives the control loop for the processes of a network: it restarts those with an outdated
// configuration, submits stake records, and stops the nodes of validators that have left the chain.
type reconciler struct {
	*Network
	poller      *nodemonitor.Poller
	failedNode  string // address at which a submission has failed last; the next one prefers the others
	lastWarning string
}

// startReconciler starts the reconciler in the background, and sets stopReconciler.
func (n *Network) startReconciler() {
	n.setProgress(n.progress, false) // the last change may have removed a blocker

	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	n.stopReconciler = func() {
		cancel()
		<-done
	}
	go func() {
		defer close(done)
		n.reconcile(ctx)
	}()
}

// reconcile returns when the network is as in its manifest. With staking, it runs until ctx ends.
func (n *Network) reconcile(ctx context.Context) {
	spec := &n.setup.manifest.Spec
	if !lifecycle.RunsControlLoop(spec, len(n.validators)) {
		n.setProgress("", false)
		return
	}
	if n.loop == nil {
		n.loop = &loopState{submitter: authority.NewSubmitter(n.setup.authority, n.setup.id)}
	}
	r := &reconciler{Network: n, poller: newStatePoller()}
	defer r.poller.Close()

	if spec.Staking == nil {
		r.converge(ctx)
	} else {
		wait.UntilWithContext(ctx, r.converge, stakingInterval)
	}
}

// converge returns when the network is as in its manifest.
func (r *reconciler) converge(ctx context.Context) {
	interval := max(reconcileInterval, startPollInterval(len(r.validators)))

	_ = wait.PollUntilContextCancel(ctx, interval, true, func(ctx context.Context) (bool, error) {
		done, err := r.step(ctx)
		if err != nil && ctx.Err() == nil {
			r.warnOnce(err)
		}
		return done && err == nil, nil
	}) // the error is that of ctx
}

// step polls the nodes, and carries out the actions of the control loop. It reports whether none is left.
func (r *reconciler) step(ctx context.Context) (done bool, err error) {
	polled := r.poll(ctx)
	if ctx.Err() != nil {
		return false, nil
	}

	a := converge.Step(r.observe(polled), &r.loop.memory, converge.Local)
	step := lifecycle.Step{Polled: polled, Progress: plan.Progress(a), Records: a.Records}

	r.setProgress(step.NextProgress(r.progress), len(a.Blockers) > 0)
	for _, w := range a.Warnings {
		r.notice(w.Validator, w.Message)
	}

	var errs []error
	if step.IsChainKnown() {
		errs = append(errs, storeStakes(r.dir, r.setup, *polled.Validators))
	}

	errs = append(errs, r.submit(ctx, polled, a))
	for _, name := range a.Remove {
		errs = append(errs, r.removeValidator(r.findValidator(name)))
	}
	for _, name := range a.Release {
		errs = append(errs, r.restart(r.findValidator(name)))
	}
	if len(a.Blockers) > 0 {
		errs = append(errs, a.Blockers[0])
	}

	return step.IsLast(r.loop.submissions), errors.Join(errs...)
}

func (r *reconciler) poll(ctx context.Context) *nodemonitor.Snapshot {
	n := nodemonitor.Network{ID: r.setup.id}
	for _, v := range r.validators {
		n.Targets = append(n.Targets, v.node.Target)
	}

	return r.poller.Poll(ctx, n)
}

func (r *reconciler) observe(polled *nodemonitor.Snapshot) converge.State {
	s := converge.State{
		Time: polled.Time, Spec: &r.setup.manifest.Spec, Desired: r.setup.topology.Genesis.Validators,
		Jails: r.setup.genesis.Params.Staking.Downtime.MinSignedPercent > 0, HasAuthority: true,
		PollTime: polled.Time, Submissions: r.loop.submissions,
		HasFaults: lifecycle.HasLiveFaults(polled), AwaitsChain: !lifecycle.Step{Polled: polled}.IsChainKnown(),
	}
	if polled.Validators != nil {
		s.Chain = &stakeplan.Chain{Set: *polled.Validators, Staking: polled.Staking}
	}

	for i, v := range r.validators {
		s.Validators = append(s.Validators, plan.Process(converge.Validator{
			Name: v.node.Name, Key: v.node.Key, Stake: v.planned.Stake, Instance: v.startID,
			IsLeaving: slices.Contains(r.setup.leaving, v.node.Name), IsStopped: v.node.Stopped,
			Unknown: polled.Nodes[i].Unknown, Height: nodestatus.Height(polled.Nodes[i].Status),
		}.WithStanding(polled.Nodes[i].Standing), v.done != nil, v.isOutdated()))
	}

	return s
}

// submit submits stake records through a node that is online: one without peers accepts records that no block includes.
func (r *reconciler) submit(ctx context.Context, polled *nodemonitor.Snapshot, a converge.Actions) (err error) {
	var node *failover.Node[*client.Client]
	connect := func() authority.Node {
		var online []string
		for _, n := range polled.Nodes {
			if n.Standing.Counts {
				online = append(online, n.Address)
			}
		}

		var dialErr error
		dialer := failover.New(client.Dial, r.setup.id)
		node, dialErr = dialer.DialBest(ctx, online, client.Options{}, failover.Preference{After: r.failedNode})
		if dialErr != nil {
			return nil // the next poll reports the nodes as offline
		}
		return node.Client
	}

	r.loop.submissions, err = r.loop.submitter.Submit(ctx, connect, time.Now(), a.Records)
	if node != nil {
		node.Client.Close()
		if err != nil {
			r.failedNode = node.URL
		}
	}

	return err
}

func (n *Network) setProgress(text string, isBlocked bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.progress = text
	n.isBlocked = isBlocked
}

// currentChange returns the arguments of setProgress.
func (n *Network) currentChange() (progress string, isBlocked bool) {
	n.mu.Lock()
	defer n.mu.Unlock()

	return n.progress, n.isBlocked
}

func (r *reconciler) warnOnce(err error) {
	if err.Error() != r.lastWarning {
		r.lastWarning = err.Error()
		r.warn(r.Name(), err)
	}
}

func (r *reconciler) removeValidator(removed *validatorProcess) error {
	r.setup.leaving = slices.DeleteFunc(r.setup.leaving, func(name string) bool { return name == removed.node.Name })
	delete(r.hosts, removed.node.Name)
	r.mu.Lock()
	r.validators = slices.DeleteFunc(slices.Clone(r.validators), func(v *validatorProcess) bool { return v == removed })
	r.mu.Unlock()
	errs := []error{r.closeAll([]*validatorProcess{removed})}
	var names []string
	for _, v := range r.validators {
		names = append(names, v.node.Name)
		peers := &v.planned.Config.Peers
		*peers = slices.DeleteFunc(*peers, func(p config.Peer) bool { return p.Key == removed.node.Key })
		errs = append(errs, r.writePeers(v))
	}
	return errors.Join(append(errs, r.dir.SetMembers(names))...)
}
