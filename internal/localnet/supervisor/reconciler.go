package supervisor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/stakesync"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
)

// reconcileInterval is the interval at which the network is compared with its manifest until they are equal.
const reconcileInterval = 100 * time.Millisecond

// stakingInterval is the interval at which a network with staking is compared again. Its weights change without an
// edit, and a record that begins maintenance can be committed late.
const stakingInterval = 5 * time.Second

// loopState is what the control loop knows of a chain. It outlasts a reconciler.
type loopState struct {
	memory      converge.Memory
	submitter   *stakesync.Submitter
	submissions stakeplan.Submissions
	noticedBans *v1alpha1.PosNetwork // the last manifest for which noticeBans has warned
}

// reconciler drives the control loop for the processes of a network: it restarts those with an outdated
// configuration, submits stake records, and stops the nodes of validators that have left the chain.
type reconciler struct {
	supervisor  *Supervisor
	loop        *loopState
	poller      *nodemonitor.Poller
	failedNode  string // address at which a submission has failed last; the next one prefers the others
	lastWarning string
}

// startReconciler starts the reconciler in the background, and sets stopReconciler.
func (s *Supervisor) startReconciler() {
	s.setProgress(s.progress, false) // the last change may have removed a blocker

	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	s.stopReconciler = func() {
		cancel()
		<-done
	}
	go func() {
		defer close(done)
		s.reconcile(ctx)
	}()
}

// reconcile returns when the network is as in its manifest. With staking, it runs until ctx ends.
func (s *Supervisor) reconcile(ctx context.Context) {
	spec := &s.setup.manifest.Spec
	if !lifecycle.RunsControlLoop(spec, len(s.validators)) {
		s.setProgress("", false)
		return
	}
	if s.loop == nil {
		s.loop = &loopState{submitter: stakesync.NewSubmitter(s.setup.authority, s.setup.id)}
	}
	r := &reconciler{supervisor: s, loop: s.loop, poller: newStatePoller()}
	defer r.poller.Close()

	if spec.Staking == nil {
		r.converge(ctx)
	} else {
		wait.UntilWithContext(ctx, r.converge, stakingInterval)
	}
}

// converge returns when the network is as in its manifest.
func (r *reconciler) converge(ctx context.Context) {
	interval := max(reconcileInterval, PollInterval(len(r.supervisor.validators)))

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
	s := r.supervisor
	polled := r.poller.Poll(ctx, pollTargets(s.State().Network))
	if ctx.Err() != nil {
		return false, nil
	}

	observed := r.observe(polled)
	r.noticeBans(observed) // before the progress ends, so that posnet set shows it

	policy := converge.Local
	policy.Flags = s.Journal.Flags()

	a := converge.Step(observed, &r.loop.memory, policy)
	step := lifecycle.Step{Polled: polled, Progress: plan.Progress(a), Records: a.Records}
	if step.Progress == "" && len(a.Remove) > 0 { // posnet set must also wait for a successor
		step.Progress = "stopping " + strings.Join(a.Remove, ", ")
	}

	s.setProgress(step.NextProgress(s.progress), len(a.Blockers) > 0)
	for _, w := range a.Warnings {
		s.Journal.Notice(w.Validator, w.Message)
	}
	for _, gap := range a.RemovedBlocks {
		s.Journal.Notice(s.Name, gap.DescribeLoss())
	}

	var errs []error
	if step.IsChainKnown() {
		errs = append(errs, stored.WriteStakes(s.Dir, s.setup.genesis, s.setup.id, *polled.Validators))
	}

	errs = append(errs, r.submit(ctx, polled, a))
	for _, name := range a.Remove {
		errs = append(errs, s.removeValidator(name, polled))
	}
	for _, name := range a.Release {
		err := s.checkChain()
		if err == nil {
			err = s.launcher.restart(s.validators.find(name))
		}
		errs = append(errs, err)
	}
	if len(a.Blockers) > 0 {
		errs = append(errs, a.Blockers[0])
	}

	return step.IsLast(r.loop.submissions), errors.Join(errs...)
}

// noticeBans warns once for each edit that leaves settings without effect.
func (r *reconciler) noticeBans(observed converge.State) {
	current := r.supervisor.setup.manifest
	if observed.Chain == nil || r.loop.noticedBans == current {
		return
	}

	for _, name := range observed.Chain.Frozen(observed.Desired) {
		r.loop.noticedBans = current
		r.supervisor.Journal.Notice(name, "it is banned, so its new stake and commission have no effect: "+
			"remove it, and add a validator with another name")
	}
}

func (r *reconciler) observe(polled *nodemonitor.Snapshot) converge.State {
	setup := &r.supervisor.setup
	s := plan.LoopState(polled.Time, &setup.manifest.Spec, setup.genesis, setup.topology.Genesis)
	s.Chain = plan.Chain(polled.Validators, polled.Staking)
	s.Submissions = r.loop.submissions
	s.HasFaults = lifecycle.HasLiveFaults(polled)
	s.AwaitsChain = !lifecycle.Step{Polled: polled}.IsChainKnown()

	for i, v := range r.supervisor.validators {
		p := v.state()
		s.Validators = append(s.Validators, plan.Process(converge.Validator{
			Name: p.Name, Key: p.Key, Stake: v.planned.Stake, Instance: v.startID,
			IsLeaving: slices.Contains(setup.leaving, p.Name), IsStopped: p.Stopped,
			Unknown: polled.Nodes[i].Unknown,
		}.WithStanding(polled.Nodes[i].Standing).WithBlocks(polled.Nodes[i].Status), p.IsSupervised, p.IsOutdated))
	}

	return s
}

// submit submits stake records through a node that counts for the quorum: one without peers accepts records that no
// block includes.
func (r *reconciler) submit(ctx context.Context, polled *nodemonitor.Snapshot, a converge.Actions) (err error) {
	var node *failover.Node[*client.Client]
	connect := func() stakesync.Node {
		var voters []string
		for _, n := range polled.Nodes {
			if n.Standing.CountsForQuorum {
				voters = append(voters, n.Address)
			}
		}

		var dialErr error
		dialer := failover.New(client.Dial, r.supervisor.setup.id)
		node, dialErr = dialer.DialBest(ctx, voters, client.Options{}, failover.Preference{After: r.failedNode})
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

func (s *Supervisor) setProgress(text string, isBlocked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.progress = text
	s.isBlocked = isBlocked
}

func (r *reconciler) warnOnce(err error) {
	if err.Error() != r.lastWarning {
		r.lastWarning = err.Error()
		r.supervisor.Journal.Error(r.supervisor.Name, err)
	}
}
