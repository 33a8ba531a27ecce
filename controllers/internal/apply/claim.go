package apply

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// keepImmutableFields leaves access modes and storage class of a desired volume claim as those of the live one.
// It cannot omit them: server-side apply would remove a field that was applied before.
func keepImmutableFields(desired, live client.Object) {
	claim, isClaim := desired.(*corev1.PersistentVolumeClaim)
	existing, exists := live.(*corev1.PersistentVolumeClaim)
	if !isClaim || !exists {
		return
	}

	claim.Spec.AccessModes = existing.Spec.AccessModes
	claim.Spec.StorageClassName = existing.Spec.StorageClassName
}
