package devnet

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/rollout"
	"github.com/posnet/posnet/controllers/stakesync"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/devnet/internal/plan"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// reconcileInterval is the interval at which the network is compared with its manifest until they are equal.
const reconcileInterval = 100 * time.Millisecond

// stakingInterval is the interval at which a network with staking is compared again. Its weights change without an
// edit, and a record that begins maintenance can be committed late.
const stakingInterval = 5 * time.Second

// reconciler changes a running network until it is as in its manifest. It restarts validators with
// an outdated configuration, one at a time. Then it changes the stakes of the chain with records
// that the authority signs. It stops the nodes of removed validators when they have left the chain.
type reconciler struct {
	*Network
	poller      *nodemonitor.Poller
	node        int // index of the node that receives changes of stake
	restarted   *validatorProcess
	restartedAt time.Time
	lastWarning string

	// With staking:
	chain             stakeplan.Chain // as last seen
	maintenanceWait   stakeplan.Wait
	maintenanceExpiry stakeplan.Expiry
}

// startReconciler starts the reconciler in the background, and sets stopReconciler.
func (n *Network) startReconciler() {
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
	if spec.Paused || spec.Hibernate || len(n.validators) == 0 {
		n.setProgress("")
		return
	}
	if n.syncer == nil {
		n.syncer = stakesync.New(n.setup.authority, n.setup.id)
	}
	r := &reconciler{Network: n, poller: nodemonitor.NewPoller(nodemonitor.Options{Trusted: true})}
	defer r.poller.Close()

	if spec.Staking == nil {
		r.converge(ctx)
	} else {
		wait.UntilWithContext(ctx, r.converge, stakingInterval)
	}
}

// converge returns when the network is as in its manifest.
func (r *reconciler) converge(ctx context.Context) {
	_ = wait.PollUntilContextCancel(ctx, reconcileInterval, true, func(ctx context.Context) (done bool, err error) {
		isRestarting, err := r.restartOutdated(ctx)
		if !isRestarting && err == nil {
			done, err = r.syncStakes(ctx)
		}
		if err != nil && ctx.Err() == nil {
			r.node++ // try another one
			r.warnOnce(err)
		}
		return done, nil
	}) // the error is that of ctx
}

// restartOutdated restarts the next validator whose configuration has changed, after the previous
// one is online. It returns false when all have the current configuration.
func (r *reconciler) restartOutdated(ctx context.Context) (restarting bool, err error) {
	if r.restarted != nil && time.Since(r.restartedAt) < plan.RestartTimeout && !r.online(ctx)[r.restarted.node.Key] {
		return true, nil
	}
	r.restarted = nil

	var outdated []string
	for _, v := range r.validators {
		if v.isOutdated() {
			outdated = append(outdated, v.node.Name)
		}
	}
	if len(outdated) == 0 || ctx.Err() != nil {
		return false, nil
	}

	name, progress := plan.NextRestart(&r.setup.manifest.Spec, r.chain.Staking, outdated)
	if r.setup.manifest.Spec.Staking != nil && r.awaitMaintenance(ctx, name) {
		return true, nil
	}

	r.setProgress(progress)
	if name == "" {
		return true, errors.New(progress)
	}
	r.maintenanceWait = stakeplan.Wait{}
	r.restarted = r.findValidator(name)
	r.restartedAt = time.Now()

	return true, r.restart(r.restarted)
}

// awaitMaintenance begins the maintenance of the validator that restarts next, if there is one, and ends that of
// others. It reports whether the restart has to wait.
func (r *reconciler) awaitMaintenance(ctx context.Context, name string) bool {
	m := stakeplan.Maintenance{Keep: r.starting(ctx)}
	if v := r.findValidator(name); v != nil {
		m.Begin = append(m.Begin, v.node.Key)
	}

	hadWeights := r.chain.Staking != nil // without them, the stakes of the spec have selected the validator
	isExcused := false
	progress, err := r.step(ctx, func(chain stakeplan.Chain) []topology.StakeChange {
		isExcused = !slices.ContainsFunc(m.Begin, chain.CountsAbsences)
		return r.withMaintenance(nil, m)
	})
	if err != nil {
		r.node++ // try another one
	}

	isDone := hadWeights && isExcused && len(progress.Pending) == 0

	return ctx.Err() != nil || !isDone && r.maintenanceWait.Continues("restart "+name, r.chain, time.Now())
}

// withMaintenance adds the changes that lead to m, as far as it has not expired.
func (r *reconciler) withMaintenance(changes []topology.StakeChange, m stakeplan.Maintenance) []topology.StakeChange {
	m = r.maintenanceExpiry.Apply(m, r.chain, time.Now())
	for _, w := range r.maintenanceExpiry.TakeWarnings() {
		r.notice(w.Validator, w.Message)
	}

	return r.chain.WithMaintenance(changes, m)
}

// starting returns the keys of the validators that should run, but are not online.
func (r *reconciler) starting(ctx context.Context) (keys []types.PublicKey) {
	online := r.online(ctx)
	for _, v := range r.validators {
		if !v.node.Stopped && !online[v.node.Key] {
			keys = append(keys, v.node.Key)
		}
	}

	return keys
}

// online returns the keys of the validators that respond, vote and have caught up.
func (r *reconciler) online(ctx context.Context) map[types.PublicKey]bool {
	n := nodemonitor.Network{ID: r.setup.id}
	for _, v := range r.validators {
		n.Targets = append(n.Targets, v.node.Target)
	}
	return r.poller.Poll(ctx, n).Online()
}

// selectNode returns the address for changes of stake. While there is a change, it skips nodes that are
// not online: one without peers accepts records that no block includes.
func (r *reconciler) selectNode(ctx context.Context) string {
	current := func() *validatorProcess { return r.validators[r.node%len(r.validators)] }

	if r.progress != "" || r.chain.HasMaintenance() {
		online := r.online(ctx)
		for len(online) > 0 && !online[current().node.Key] {
			r.node++
		}
	}

	return current().node.Address
}

// step submits the changes that decide returns. It does not call decide while the selected node starts.
func (r *reconciler) step(
	ctx context.Context, decide func(stakeplan.Chain) []topology.StakeChange,
) (stakesync.Progress, error) {
	c, err := client.Dial(ctx, r.selectNode(ctx), client.Options{})
	if err != nil {
		r.node++
		return stakesync.Progress{}, nil
	}
	defer c.Close()

	progress, err := r.syncer.StepWithStaking(ctx, c,
		func(set message.Validators, staking *message.Staking) []topology.StakeChange {
			r.chain = stakeplan.Chain{Set: set, Staking: staking}
			return decide(r.chain)
		})
	if len(progress.Rejected) > 0 {
		r.warnOnce(progress.Rejected[0])
	}

	return progress, err
}

// syncStakes reports whether chain and manifest have the same validators.
func (r *reconciler) syncStakes(ctx context.Context) (done bool, err error) {
	var stopErr, storeErr error
	_, err = r.step(ctx, func(chain stakeplan.Chain) (send []topology.StakeChange) {
		var effective bool
		effective, storeErr = storeStakes(r.dir, r.setup, chain.Set)
		stopErr = r.stopRemoved(chain)

		switch desired := r.setup.topology.Genesis.Validators; {
		case len(chain.Changes(desired)) > 0:
			changes := rollout.NewChanges(rollout.Stakes{
				Chain: chain.Set, Staking: chain.Staking, Desired: desired, Online: r.online(ctx),
			})
			r.setProgress(plan.StakeProgress(changes))
			send = changes.Send
		case len(r.setup.leaving) > 0:
			r.setProgress(strings.Join(r.setup.leaving, ", ") + " leaving with the next blocks")
		default:
			r.setProgress("")
			done = (effective || chain.Staking != nil) && storeErr == nil && stopErr == nil
		}

		if chain.HasMaintenance() {
			done = false
			send = r.withMaintenance(send, stakeplan.Maintenance{Keep: r.starting(ctx)})
		}
		return send
	})

	return done, errors.Join(err, stopErr, storeErr)
}

func (n *Network) setProgress(text string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.progress = text
}

func (r *reconciler) warnOnce(err error) {
	if err.Error() != r.lastWarning {
		r.lastWarning = err.Error()
		r.warn(r.Name(), err)
	}
}

func (r *reconciler) stopRemoved(chain stakeplan.Chain) error {
	for _, name := range slices.Clone(r.setup.leaving) {
		v := r.findValidator(name)
		if chain.IsMember(v.node.Key) {
			continue
		}
		r.setup.leaving = slices.DeleteFunc(r.setup.leaving, func(leaving string) bool { return leaving == name })
		if err := r.removeValidator(v); err != nil {
			return err
		}
	}
	return nil
}

func (r *reconciler) removeValidator(removed *validatorProcess) error {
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
