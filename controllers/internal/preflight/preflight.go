// Package preflight decides whether the next chain of a network could start, before a reset deletes the current one. It is pure.
//
// It fails closed: if the cluster refuses a pod or a claim, or a trial has no result, the reset waits. Only a full quota and
// a missing ServiceAccount are excused, because the reset itself ends them. It ignores whether hosts have room for the next
// chain, since an autoscaler may add one.
//
// A reset is also the repair of last resort. So a suspended network needs no trial, and each refusal names that way out.
package preflight

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
)

// Chain is what one chain has, or will have, in a namespace.
type Chain struct {
	Objects []resources.Object // Secrets, ConfigMaps, claims and StatefulSets
	Pods    []*corev1.Pod

	admitted map[*corev1.Pod]admission // see WithAdmission
}

// NextChain returns the objects that a reset creates, and the pods of their StatefulSets. prepared is the temporary Secret,
// which exists together with all keys.
func NextChain(objects *resources.Objects, prepared *corev1.Secret) Chain {
	next := Chain{Objects: append([]resources.Object{prepared}, chainObjects(objects)...)}
	for _, v := range objects.Validators {
		if set := v.StatefulSet.Spec; *set.Replicas > 0 {
			next.Pods = append(next.Pods, &corev1.Pod{ObjectMeta: set.Template.ObjectMeta, Spec: set.Template.Spec})
		}
	}

	return next
}

// chainObjects returns the objects that a reset deletes and creates again.
func chainObjects(objects *resources.Objects) (chain []resources.Object) {
	for _, o := range objects.All() {
		switch o.(type) {
		case *corev1.Secret, *corev1.ConfigMap, *corev1.PersistentVolumeClaim, *appsv1.StatefulSet:
			chain = append(chain, o)
		}
	}

	return chain
}

// DryRuns returns the objects on which the API server must agree before a reset: one of each kind that the reset deletes and
// creates again. Admission judges each kind separately, and a policy can be younger than the old chain. A LimitRange also
// judges the size of a volume claim, so there is one of each size.
func DryRuns(objects *resources.Objects) (samples []resources.Object) {
	type class struct {
		kind string
		size int64
	}

	tried := map[class]bool{}
	for _, o := range chainObjects(objects) {
		c := class{kind: o.GetObjectKind().GroupVersionKind().Kind}
		if claim, isClaim := o.(*corev1.PersistentVolumeClaim); isClaim {
			c.size = claim.Spec.Resources.Requests.Storage().Value()
		}

		if !tried[c] {
			tried[c] = true
			samples = append(samples, o)
		}
	}

	return samples
}

// Obstacle returns an issue that says that nothing is deleted yet, and that resolving it deletes the chain.
func Obstacle(reason, format string, args ...any) conditions.Issue {
	return conditions.Issue{Reason: reason, Message: "the requested reset has not deleted this chain yet: " + fmt.Sprintf(format, args...)}
}

// withWayOut adds how to reset a network whose trial cannot succeed. It takes an earlier edit, because a waiting reset
// changes no pod and no StatefulSet.
func withWayOut(obstacle conditions.Issue) conditions.Issue {
	obstacle.Message += ". Correct that, or revert the edit. To reset without this check, revert the edit too. " +
		"Then set spec.hibernate and any new image, wait for the phase Hibernated, reset the network, and resume it"

	return obstacle
}
