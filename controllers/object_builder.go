package controllers

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// objectBuilder builds the objects of networks and of their load generators, and adapts them to the options of the
// operator. It has no client, so it neither reads nor writes the cluster. Options describes its fields.
type objectBuilder struct {
	image               string
	imagePullSecrets    []string
	namespace           string // of the operator
	assignedUser        bool
	noNetworkPolicies   bool
	noDisruptionBudgets bool
}

func newObjectBuilder(o Options) objectBuilder {
	return objectBuilder{
		image:               o.Image,
		imagePullSecrets:    o.ImagePullSecrets,
		namespace:           o.Namespace,
		assignedUser:        ptr.Deref(o.AssignedUser, false),
		noNetworkPolicies:   o.NoNetworkPolicies,
		noDisruptionBudgets: o.NoDisruptionBudgets,
	}
}

// build returns the topology without some validators that have left, and its objects if the spec can be applied.
func (b *objectBuilder) build(s *observedState, out *outcome, budget converge.Budget, removed []string) *desiredState {
	d := newDesiredState()
	if !s.networkID().IsZero() {
		d.topology.Nodes = existingNodes(s)
	}
	if s.keys.Genesis == nil || s.reset.IsRequested() { // then the spec is that of the next chain
		return d
	}

	t, err := planTopology(s, removed)
	if !out.recordError(err) {
		return d
	}
	d.topology = t
	if len(s.specErrors) > 0 {
		return d
	}

	objects, err := resources.New(resources.Input{
		Network: s.network, HasBlocks: s.keys.HasBlocks, Topology: t, Genesis: s.keys.Genesis, Keys: s.keys.Keys,
		Authority: s.keys.Authority, Image: s.defaultImage(b.image), AssignedUser: b.assignedUser, ImagePullSecrets: b.imagePullSecrets,
		Budget: budget, FullNodeReady: slices.ContainsFunc(budget.FullNodes, s.isReadyFullNode),
	})
	if !out.recordError(err) {
		return d
	}
	objects.Shared = slices.DeleteFunc(objects.Shared, b.isDisabled)
	if !b.createsBudgets(s.network) {
		objects.Shared = slices.DeleteFunc(objects.Shared, func(o resources.Object) bool { return isBudget(o) })
	}
	b.restrictClients(s.network, objects.Shared)
	s.keepReadable(objects, budget.FullNodes)
	liveGenesis := find[*corev1.ConfigMap](s.cluster, resources.GenesisName(s.network.Name))
	s.cluster.view().PinGenesis(objects, s.keys.NetworkID, liveGenesis, len(s.reset.Discarded) > 0)
	d.objects = objects

	return d
}

// buildNextChain returns the objects that a network would get after its reset.
func (b *objectBuilder) buildNextChain(n *v1alpha1.PosNetwork, next lifecycle.NextChain, t *topology.Topology) (*resources.Objects, error) {
	return resources.New(resources.Input{
		Network: n, Topology: t, Genesis: next.Genesis, Keys: next.Keys, Authority: next.Authority,
		Image: b.image, AssignedUser: b.assignedUser, ImagePullSecrets: b.imagePullSecrets,
	})
}

// createsBudgets reports whether neither the administrator nor the owner has turned the disruption budgets off.
func (b *objectBuilder) createsBudgets(n *v1alpha1.PosNetwork) bool {
	return !b.noDisruptionBudgets && ptr.Deref(n.Spec.Disruption.PodDisruptionBudgets, true)
}

// isDisabled reports whether the options of the operator exclude an object.
func (b *objectBuilder) isDisabled(o resources.Object) bool {
	_, isPolicy := o.(*networkingv1.NetworkPolicy)
	return isPolicy && b.noNetworkPolicies
}

// loadObjects returns the load generator of a test, adapted to the options of the operator.
func (b *objectBuilder) loadObjects(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) []resources.Object {
	objects := slices.DeleteFunc(resources.Load(n, t, b.image), b.isDisabled)
	for _, o := range objects {
		job, ok := o.(*batchv1.Job)
		if !ok {
			continue
		}

		resources.AddPullSecrets(&job.Spec.Template.Spec, b.imagePullSecrets)
		if b.assignedUser {
			resources.UseAssignedUser(&job.Spec.Template.Spec)
		}
	}
	b.restrictClients(n, objects)
	inheritLoadMetadata(n, objects)

	return objects
}
