package controllers

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
)

// reasonForwardTarget means that the network of spec.api.forwardTo serves no clients. Degraded is true.
const reasonForwardTarget = "ForwardTargetUnavailable"

// serviceProgress returns what the Service NAME-api waits for.
func (s *observedState) serviceProgress() []string {
	name := resources.APIName(s.network.Name)
	service := find[*corev1.Service](s.cluster, name)
	hasAddress := service != nil && len(service.Status.LoadBalancer.Ingress) > 0
	if s.network.Spec.API.Service.Type != corev1.ServiceTypeLoadBalancer || hasAddress {
		return nil
	}

	return []string{fmt.Sprintf("waiting for the load balancer of Service %s", name)}
}

// serviceIssues returns why clients cannot reach a node through the Service NAME-api.
func (r *Reconciler) serviceIssues(ctx context.Context, n *v1alpha1.PosNetwork) ([]conditions.Issue, error) {
	if n.Spec.API.ForwardTo == "" {
		return nil, nil
	}

	cause, err := r.forwardFailure(ctx, n)
	if cause == "" {
		return nil, err
	}
	return []conditions.Issue{*newIssue(reasonForwardTarget,
		"Service %s forwards to network %q, which %s: start that network, or change spec.api.forwardTo",
		resources.APIName(n.Name), n.Spec.API.ForwardTo, cause)}, nil
}

// forwardFailure returns why the network of spec.api.forwardTo serves no clients; empty: it does.
func (r *Reconciler) forwardFailure(ctx context.Context, n *v1alpha1.PosNetwork) (string, error) {
	target, exists, err := r.readForwardTarget(ctx, n.Namespace, n.Spec.API.ForwardTo)
	switch {
	case err != nil:
		return "", err
	case !exists:
		return "does not exist", nil
	case !target.hasReadyPod():
		return "has no ready pod", nil
	}
	return "", nil
}

// readForwardTarget reads the objects of another network from the cache, and reports whether it has found that network.
func (r *Reconciler) readForwardTarget(ctx context.Context, namespace, name string) (*clusterState, bool, error) {
	target := stored.Metadata(v1alpha1.Kind)
	if err := r.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, target); err != nil {
		return nil, false, client.IgnoreNotFound(err)
	}

	cluster, err := readCluster(ctx, r.client, &v1alpha1.PosNetwork{ObjectMeta: target.ObjectMeta})
	return cluster, err == nil, err
}

// asAPIService returns an object as a Service, and reports whether it is the Service NAME-api of a network.
func asAPIService(n *v1alpha1.PosNetwork, o resources.Object) (*corev1.Service, bool) {
	service, isService := o.(*corev1.Service)
	return service, isService && service.Name == resources.APIName(n.Name)
}

func (s *clusterState) hasReadyPod() bool {
	for _, pod := range s.Pods {
		if health.IsServing(pod) {
			return true
		}
	}
	return false
}

// keepReadable leads clients to full nodes that are not ready, if no pod is. A full node is not ready without
// a validator, but it still has the chain.
func (s *observedState) keepReadable(objects *resources.Objects, fullNodes []string) {
	responds := func(n nodemonitor.Node) bool { return n.Status != nil && slices.Contains(fullNodes, n.Name) }
	if s.network.Spec.API.ForwardTo != "" || s.cluster.hasReadyPod() || !slices.ContainsFunc(s.nodes.Nodes, responds) {
		return
	}

	for _, o := range objects.Shared {
		if service, isAPI := asAPIService(s.network, o); isAPI {
			service.Spec.Selector[resources.LabelRole] = resources.RoleFullNode
			service.Spec.PublishNotReadyAddresses = true
		}
	}
}
