package apply

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
)

// keepImmutableFields leaves access modes and storage class of a desired volume claim as those of the live one.
//
// Server-side apply removes a field that its manager omits, so a class that was applied must be applied again. Any
// other one is omitted: an older operator does not apply the default class of the cluster, and could not take over.
func (a *Applier) keepImmutableFields(ctx context.Context, desired, live client.Object) error {
	claim, isClaim := desired.(*corev1.PersistentVolumeClaim)
	existing, exists := live.(*corev1.PersistentVolumeClaim)
	if !isClaim || !exists {
		return nil
	}

	claim.Spec.AccessModes = existing.Spec.AccessModes
	if ptr.Equal(claim.Spec.StorageClassName, existing.Spec.StorageClassName) {
		return nil
	}

	managed := &corev1.PersistentVolumeClaim{} // the cache has no managed fields
	if err := a.apiReader.Get(ctx, client.ObjectKeyFromObject(claim), managed); err != nil {
		return client.IgnoreNotFound(err)
	}
	applied, err := corev1ac.ExtractPersistentVolumeClaim(managed, resources.ManagedBy)
	if err != nil {
		return fmt.Errorf("read the managed fields of volume claim %s: %w", claim.Name, err)
	}

	claim.Spec.StorageClassName = nil
	if applied.Spec != nil {
		claim.Spec.StorageClassName = applied.Spec.StorageClassName
	}
	return nil
}
