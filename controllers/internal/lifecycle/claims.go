package lifecycle

import (
	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

func isDeletedClaim(o resources.Object) bool {
	_, isClaim := o.(*corev1.PersistentVolumeClaim)
	return isClaim && o.GetDeletionTimestamp() != nil
}

// ClaimEndsWithPod reports whether a claim is deleted, and remains only because of the pod. Both can be nil.
func ClaimEndsWithPod(claim *corev1.PersistentVolumeClaim, pod *corev1.Pod) bool {
	if claim == nil || pod == nil {
		return false
	}

	isDeletedVolume := !claim.DeletionTimestamp.IsZero() && claim.Status.Phase == corev1.ClaimBound
	// The kubelet mounts no claim that was deleted before the pod was created.
	isMounted := pod.Spec.NodeName != "" && !claim.DeletionTimestamp.Before(&pod.CreationTimestamp)

	return isDeletedVolume && isMounted && pod.DeletionTimestamp.IsZero()
}

// ClaimNeedsReplacement reports whether a claim has another size or class and never had a volume. Kubernetes resizes
// only bound claims.
//
// A claim is replaced once, because an admission policy may change each new one. replaced has the deleted ones by name.
func ClaimNeedsReplacement(n *v1alpha1.PosNetwork, desired, claim *corev1.PersistentVolumeClaim, replaced map[string]apitypes.UID) bool {
	if uid, isReplaced := replaced[claim.Name]; isReplaced && uid != claim.UID {
		return false
	}

	spec := &claim.Spec
	isUnbound := claim.Status.Phase == corev1.ClaimPending && spec.VolumeName == ""
	// A restore creates a claim before its network, or names the source of its data.
	hasSource := spec.DataSource != nil || spec.DataSourceRef != nil || spec.Selector != nil
	awaitsData := hasSource || claim.CreationTimestamp.Before(&n.CreationTimestamp)

	hasOtherSize := !spec.Resources.Requests.Storage().Equal(*desired.Spec.Resources.Requests.Storage())
	// Without a class in the spec, that of the claim may be the default of the cluster.
	hasOtherClass := desired.Spec.StorageClassName != nil && !ptr.Equal(spec.StorageClassName, desired.Spec.StorageClassName)

	return isUnbound && !awaitsData && (hasOtherSize || hasOtherClass)
}
