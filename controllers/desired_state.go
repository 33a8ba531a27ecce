package controllers

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/rollout"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/types"
)

// desiredState is the state that a network should have now.
type desiredState struct {
	topology     *topology.Topology // only with existing nodes if no object may change
	objects      *resources.Objects // nil: no object may change
	rolloutStep  rollout.Step
	stakeChanges rollout.Changes
	maintenance  stakeplan.Maintenance
	stakeRecords []topology.StakeChange // to submit: stakeChanges.Send, with the changes of maintenance
}

func newDesiredState() *desiredState { return &desiredState{topology: &topology.Topology{}} }

func (r *Reconciler) plan(s *observedState, h *networkHistory) *desiredState {
	d := newDesiredState()
	if !s.networkID().IsZero() {
		d.topology.Nodes = existingNodes(s)
	}
	if s.keys.Genesis == nil {
		return d
	}
	t, err := planTopology(s)
	if !s.recordError(err) {
		return d
	}
	d.topology = t
	if len(s.specErrors) > 0 {
		return d
	}
	budget := s.disruptionBudget(t.Nodes)
	objects, err := resources.New(resources.Input{
		Network: s.network, HasBlocks: s.keys.HasBlocks, Topology: t, Genesis: s.keys.Genesis, Keys: s.keys.Keys,
		Authority: s.keys.Authority, Image: r.image, Budget: budget, FullNodeReady: slices.ContainsFunc(budget.FullNodes, s.isReadyFullNode),
		AssignedUser: r.assignedUser,
	})
	if !s.recordError(err) {
		return d
	}
	objects.Shared = slices.DeleteFunc(objects.Shared, r.isDisabled)
	s.test.ScaleDown(objects)
	s.keepReadable(objects, budget.FullNodes)
	d.objects = objects
	if !s.network.Spec.Hibernate {
		r.planRollout(s, d, h)
		if s.nodes.Validators != nil {
			d.stakeChanges = rollout.NewChanges(rollout.Stakes{
				Chain: *s.nodes.Validators, Staking: s.nodes.Staking, Desired: t.Genesis.Validators, Online: s.nodes.Online(),
			})
		}
		reason := d.stakeChanges.BlockedReason
		if reason != "" && slices.ContainsFunc(s.offlineValidators(d), s.awaitsScheduler) {
			d.stakeChanges.Waiting = reason
			d.stakeChanges.BlockedReason = ""
		}
	} else if s.usesMaintenance() {
		s.planHibernation(d, h)
	}

	d.stakeRecords = s.chain().WithMaintenance(d.stakeChanges.Send, d.maintenance)
	return d
}

// disruptionBudget allows one eviction less for each validator that is ready but does not vote, because
// Kubernetes counts its pod as available.
func (s *observedState) disruptionBudget(nodes []topology.Node) rollout.Budget {
	var stakes []rollout.StakeRange
	for _, n := range nodes {
		stakes = append(stakes, stakeRange(s, n))
	}
	budget := rollout.NewBudget(stakes)

	for _, n := range nodes {
		if slices.Contains(budget.Critical, n.Name) || slices.Contains(budget.FullNodes, n.Name) {
			continue
		}
		if status := s.nodeOf(n).Status; status != nil && !status.Voting && isPodReady(s.cluster.Pods[n.Name]) {
			budget.MaxUnavailable = max(0, budget.MaxUnavailable-1)
		}
	}
	return budget
}

// isDisabled reports whether the options of the operator exclude an object.
func (r *Reconciler) isDisabled(o resources.Object) bool {
	_, isPolicy := o.(*networkingv1.NetworkPolicy)
	return isPolicy && r.noNetworkPolicies
}

// existingNodes returns the nodes that have a StatefulSet. They are polled even if the genesis is lost,
// or if an error prevents all changes.
func existingNodes(s *observedState) []topology.Node {
	var out []topology.Node
	add := func(name string, stake uint64) {
		if set := s.cluster.StatefulSets[name]; set != nil {
			if keys := publicKeys(set); keys != nil {
				out = append(out, topology.Node{Name: name, Stake: stake, Keys: *keys})
			}
		}
	}
	names := topology.ValidatorNames(&s.network.Spec)
	for _, v := range topology.Validators(&s.network.Spec) {
		add(v.Name, v.Stake)
	}
	for _, name := range slices.Sorted(maps.Keys(s.cluster.StatefulSets)) {
		if !slices.Contains(names, name) {
			add(name, 0)
		}
	}
	return out
}

// planTopology returns the topology of the spec, and of the validators that have not left the chain
// yet.
func planTopology(s *observedState) (*topology.Topology, error) {
	g := s.keys.Genesis
	return topology.New(topology.Input{
		Name: s.network.Name, Spec: &s.network.Spec, Keys: s.keys.PublicKeys, HostConfigs: resources.HostConfigs(s.network, s.keys.PublicKeys),
		Authority: g.Authority, Time: g.Time, Nonce: g.Nonce, Leaving: slices.DeleteFunc(slices.Clone(s.keys.Leaving), s.hasLeft),
		Existing: g,
	})
}

// isReadyFullNode reports whether a Service that selects full nodes forwards to the pod of a node.
func (s *observedState) isReadyFullNode(name string) bool {
	pod := s.cluster.Pods[name]
	return isPodReady(pod) && pod.DeletionTimestamp.IsZero() && pod.Labels[resources.LabelRole] == resources.RoleFullNode
}

// planRollout decides which pods may run the template of the spec now. All others are held at their
// revision.
func (r *Reconciler) planRollout(s *observedState, d *desiredState, h *networkHistory) {
	n := rollout.Network{AllowQuorumLoss: ptr.Deref(s.network.Spec.Disruption.AllowQuorumLoss, false)}
	keys := map[types.PublicKey]bool{}
	pending := map[string]*appsv1.StatefulSet{}
	for i, node := range d.topology.Nodes {
		desired, live := d.objects.Validators[i].StatefulSet, s.cluster.StatefulSets[node.Name]
		if live == nil {
			continue // created at once
		}
		keys[node.Keys.Sign] = true
		v := rollout.Validator{
			StakeRange: stakeRange(s, node), Online: s.isOnline(node), Applied: resources.HasTemplate(live, desired) && !resources.IsHeld(live),
			Pod: podState(desired, live, s.cluster.Pods[node.Name]), PodNotReady: !isPodReady(s.cluster.Pods[node.Name]),
		}
		isStarting := v.Applied && s.awaitsScheduler(node.Name)
		if !v.Online && !isStarting {
			v.Failure = s.podIssues[node.Name].Message
		}
		if !v.Applied {
			pending[node.Name] = desired
		}
		n.Validators = append(n.Validators, v)
	}
	if s.nodes.Validators != nil {
		for _, v := range s.nodes.Validators.Validators {
			if !keys[v.Key] {
				n.OrphanedStake += v.EffectiveStake
			}
		}
	}
	d.rolloutStep = r.limitUpgrades(s, n, rollout.NextStep(n), h)
	if s.usesMaintenance() {
		s.planMaintenance(d, n, h)
	}
	for name, desired := range pending {
		if !slices.Contains(d.rolloutStep.Apply, name) {
			resources.HoldRevision(desired)
		}
	}
}

// limitUpgrades delays a rollout that is caused by a new operator release while too many other
// networks restart validators for it. A rollout that is caused by a change of the spec is not
// delayed.
func (r *Reconciler) limitUpgrades(s *observedState, n rollout.Network, step rollout.Step, h *networkHistory) rollout.Step {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := client.ObjectKeyFromObject(s.network).String()
	if step.Progress == "" {
		r.upgrades.Done(name)
		return step
	}
	restarts := slices.ContainsFunc(n.Validators, func(v rollout.Validator) bool {
		return v.Online && v.Pod == rollout.PodOld && slices.Contains(step.Apply, v.Name)
	})
	if !restarts || h.initialGeneration != s.network.Generation || r.upgrades.Allow(name, r.clock.Now()) {
		return step
	}
	return rollout.Step{Delete: step.Delete, Progress: step.Progress + "; waiting for other networks, which restart validators for the new operator release"}
}

func isPodReady(pod *corev1.Pod) bool {
	return pod != nil && conditions.IsPodTrue(pod, corev1.PodReady)
}

func podState(desired, live *appsv1.StatefulSet, pod *corev1.Pod) rollout.PodState {
	switch {
	case pod == nil:
		return rollout.PodNone
	case !resources.HasTemplate(live, desired), live.Status.ObservedGeneration < live.Generation:
		return rollout.PodUnknown
	case !pod.DeletionTimestamp.IsZero(), pod.Labels[appsv1.ControllerRevisionHashLabelKey] != live.Status.UpdateRevision:
		return rollout.PodOld
	}
	return rollout.PodCurrent
}
