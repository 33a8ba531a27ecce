package controllers

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/controllers/internal/appenv"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/types"
)

// eventConfigMapNotWritten is the reason of the Warning that applications lack their environment.
const eventConfigMapNotWritten = "ConfigMapNotWritten"

// appEnvOutcome is the result of applyAppEnv. It affects no condition, because the chain does not need the ConfigMap.
type appEnvOutcome struct {
	isWritten  bool
	hasFailed  bool
	retryDelay time.Duration // if it has failed
}

// applyAppEnv writes the ConfigMap for applications. It also runs for a settled network, because the chain of
// spec.api.forwardTo is not among the objectInputs. The applier sends no request while nothing changes.
func (r *Reconciler) applyAppEnv(ctx context.Context, s *observedState, out *outcome, backoff *appenv.Backoff) {
	service := cmp.Or(out.apiService, find[*corev1.Service](s.cluster, resources.APIName(s.network.Name)))
	mayLackObjects := len(out.blockers) > 0 || out.retryError != nil
	if service == nil || (s.appEnv == nil && mayLackObjects) { // under a quota, the ConfigMaps of the nodes go first
		return
	}

	chain, err := r.chainBehind(ctx, s, service)
	if err != nil {
		out.retry(err)
		return
	}

	revision := appenv.Revision{Generation: s.network.Generation, Chain: chain}
	if delay, mustWait := backoff.Wait(revision, s.now); mustWait {
		out.appEnv = appEnvOutcome{hasFailed: true, retryDelay: delay}
		return
	}

	desired := appenv.ConfigMap(s.network, chain)
	if err = r.applier.Apply(ctx, s.network, desired, s.cluster.live(desired)); err == nil {
		backoff.Succeed()
		out.appEnv = appEnvOutcome{isWritten: true}
		return
	}

	out.appEnv = appEnvOutcome{hasFailed: true, retryDelay: backoff.Fail(revision, s.now)}
	log.FromContext(ctx).Info("ConfigMap for applications not written", "error", err.Error())
	if backoff.IsLasting() {
		r.events.record(ctx, s.network, "", corev1.EventTypeWarning, eventConfigMapNotWritten,
			"the network runs, but its ConfigMap for applications is missing or outdated: %v", err)
	}
}

// chainBehind returns the id of the chain that the clients of a Service reach, or zero if there is none. The Service
// decides instead of spec.api.forwardTo, because an edit does not reach it while the spec is invalid or a reset waits.
func (r *Reconciler) chainBehind(ctx context.Context, s *observedState, service *corev1.Service) (types.Hash, error) {
	selected := service.Spec.Selector[resources.LabelNetwork]
	if selected == s.network.Name {
		return s.networkID(), nil
	}

	target, exists, err := r.readForwardTarget(ctx, s.network.Namespace, selected)
	if !exists {
		return types.Hash{}, err
	}
	return target.chainOfNodes(), nil
}

// ownsAppEnv reports whether the status may name the ConfigMap. One of a user can have any content.
func (s *observedState) ownsAppEnv(out *outcome) bool {
	return out.appEnv.isWritten || (s.appEnv != nil && metav1.IsControlledBy(s.appEnv, s.network))
}
