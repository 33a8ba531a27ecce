package snapshots

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// FindContent returns the metadata of a snapshot's ConfigMap, or nil if there is none.
func FindContent(ctx context.Context, apiReader client.Reader, namespace, name string) (*metav1.PartialObjectMetadata, error) {
	content := &metav1.PartialObjectMetadata{}
	content.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))

	if err := apiReader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: v1alpha1.SnapshotConfigMap(name)}, content); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return content, nil
}

// Keep lets the result of FindContent outlast its PosSnapshot, which a deployment tool deletes in a rollback. It fails if
// the ConfigMap has changed since it was read.
func Keep(ctx context.Context, c client.Writer, content *metav1.PartialObjectMetadata) error {
	read := &corev1.ConfigMap{ObjectMeta: content.ObjectMeta}
	kept := read.DeepCopy()
	kept.OwnerReferences = nil
	metav1.SetMetaDataAnnotation(&kept.ObjectMeta, v1alpha1.AnnotationKept, "true")

	return c.Patch(ctx, kept, client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{}), client.FieldOwner(resources.ManagedBy))
}
