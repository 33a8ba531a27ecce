package preflight

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/posnet/posnet/internal/control/conditions"
)

// usage is what objects count toward a quota, by the names that a quota uses.
type usage corev1.ResourceList

func (u usage) add(amount resource.Quantity, names ...string) {
	for _, name := range names {
		sum := u[corev1.ResourceName(name)]
		sum.Add(amount)
		u[corev1.ResourceName(name)] = sum
	}
}

func (u usage) count(names ...string) { u.add(*resource.NewQuantity(1, resource.DecimalSI), names...) }

func (u usage) addClaim(claim *corev1.PersistentVolumeClaim) {
	size := *claim.Spec.Resources.Requests.Storage()
	u.count("persistentvolumeclaims", "count/persistentvolumeclaims")
	u.add(size, "requests.storage")

	if class := claim.Spec.StorageClassName; class != nil {
		prefix := *class + ".storageclass.storage.k8s.io/"
		u.count(prefix + "persistentvolumeclaims")
		u.add(size, prefix+"requests.storage")
	}
}

// with returns a copy in which some amounts are replaced.
func (u usage) with(amounts usage) usage {
	changed := usage{}
	maps.Copy(changed, u)
	maps.Copy(changed, amounts)

	return changed
}

// addPod prefers what admission has shown, because a template lacks sidecars and the defaults of a LimitRange.
func (u usage) addPod(pod *corev1.Pod, admitted usage) {
	if hasEnded(pod) {
		u.count("count/pods")
		return
	}

	for name, amount := range podUsage(pod).with(admitted) {
		u.add(amount, string(name))
	}
}

// podUsage returns what a pod counts while it runs, with its init containers, sidecars and overhead.
func podUsage(pod *corev1.Pod) usage {
	u := usage{}
	u.count("pods", "count/pods")

	pod = pod.DeepCopy()
	for i := range pod.Spec.Containers { // a limit is the default of its request, which a template may lack
		r := &pod.Spec.Containers[i].Resources
		r.Requests = corev1.ResourceList(usage(r.Limits).with(usage(r.Requests)))
	}

	for name, amount := range resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}) {
		u.add(amount, string(name), "requests."+string(name))
	}
	for name, amount := range resourcehelper.PodLimits(pod, resourcehelper.PodResourcesOptions{}) {
		u.add(amount, "limits."+string(name))
	}

	return u
}

func hasEnded(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

func (c Chain) usage() usage {
	u := usage{}
	for _, o := range c.Objects {
		switch o := o.(type) {
		case *corev1.Secret:
			u.count("secrets", "count/secrets")
		case *corev1.ConfigMap:
			u.count("configmaps", "count/configmaps")
		case *appsv1.StatefulSet:
			u.count("count/statefulsets.apps")
		case *corev1.PersistentVolumeClaim:
			u.addClaim(o)
		}
	}
	for _, pod := range c.Pods {
		u.addPod(pod, c.admitted[pod].usage)
	}

	return u
}

// CheckQuotas returns a conditions.Issue if the next chain exceeds a quota although the old one is gone. For example, a
// full quota of 8Gi has room for four claims of 2Gi if the old chain frees as much.
//
// It cannot sum a quota with scopes, which may apply to only some pods.
func CheckQuotas(quotas []corev1.ResourceQuota, old, next Chain) error {
	freed, needed := old.usage(), next.usage()

	for _, q := range quotas {
		if hasScopes(q) {
			continue
		}

		for _, name := range slices.Sorted(maps.Keys(q.Status.Hard)) {
			need, room := needed[name], q.Status.Hard[name].DeepCopy()
			room.Sub(q.Status.Used[name])
			room.Add(freed[name])

			if !need.IsZero() && need.Cmp(room) > 0 {
				const format = "the next chain needs %s of %s, but ResourceQuota %s leaves only %s once this one is gone: %s"
				return Obstacle(conditions.ReasonQuotaExceeded, format, &need, name, q.Name, &room, quotaRemedy(name))
			}
		}
	}

	for _, pod := range next.Pods {
		a := next.admitted[pod]
		if quota, isUnchecked := a.findUnchecked(quotas); isUnchecked {
			const format = "ResourceQuota %s has no room for the trial of one more pod, so it is unknown whether the next chain fits into %s"
			return withWayOut(Obstacle(conditions.ReasonQuotaExceeded, format, a.fullQuota, quota))
		}
	}
	return nil
}

func hasScopes(q corev1.ResourceQuota) bool {
	return len(q.Spec.Scopes) > 0 || q.Spec.ScopeSelector != nil
}

// computeResources are those to which admission adds, with the defaults of a LimitRange or with a sidecar.
var computeResources = []corev1.ResourceName{"cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"}

// findUnchecked returns a quota that the sum cannot check, because a full one has refused each pod of the trial.
//
// For example, a full quota on pods hides that a LimitRange gives each pod 512Mi, which a quota on memory may not allow.
// The full quota itself must be one that the sum covers: with a scope, it may allow the next chain no pod at all.
func (a admission) findUnchecked(quotas []corev1.ResourceQuota) (quota string, exists bool) {
	if a.isMeasured || a.fullQuota == "" {
		return "", false
	}

	isSummed := func(q corev1.ResourceQuota) bool { return q.Name == a.fullQuota && !hasScopes(q) }
	if !slices.ContainsFunc(quotas, isSummed) {
		return a.fullQuota, true
	}

	for _, q := range quotas {
		for _, name := range computeResources {
			_, isLimited := q.Status.Hard[name]
			_, isKnown := a.usage[name]
			if isLimited && (!isKnown || hasScopes(q)) {
				return q.Name, true
			}
		}
	}
	return "", false
}

// quotaRemedy explains why even an unchanged network needs one more Secret. That Secret lets a reset survive a crash of the
// operator, and no other kind of object may store keys.
func quotaRemedy(name corev1.ResourceName) string {
	if name == corev1.ResourceSecrets || name == "count/secrets" {
		return "raise the quota, because a reset also stores the next keys in one temporary Secret"
	}

	return "raise the quota, or revert the edit"
}
