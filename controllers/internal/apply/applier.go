// Package apply writes the objects of networks by server-side apply. It never changes objects that
// do not belong to the network.
package apply

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/inherit"
	nodetypes "github.com/posnet/posnet/node/types"
)

// Applier writes objects. It is safe for concurrent use.
type Applier struct {
	client    client.Client
	apiReader client.Reader
	onWrite   func(verb, kind string, err error)
	applied   *cache.LRUExpireCache // a revision by the UID of an object
}

const (
	// maxRevisions is enough for two thousand networks of four validators.
	maxRevisions = 50_000
	// revisionTTL is the interval at which unchanged objects are applied again.
	revisionTTL = 24 * time.Hour
)

// revision is the desired state of an object when it was last applied, and the result.
type revision struct {
	hash    nodetypes.Hash // of the desired object
	version string

	generation int64 // of the result
}

// version identifies the content of an object, without its status. Changes of the status alone, such
// as the readiness of a StatefulSet's pod, do not require another request.
func version(o client.Object) string {
	if o.GetGeneration() == 0 { // this kind has no generation
		return o.GetResourceVersion()
	}
	return fmt.Sprint(o.GetGeneration(), o.GetLabels(), o.GetAnnotations())
}

// New returns an applier. c may read from a cache of the objects that belong to networks. apiReader
// reads from the API server. onWrite is called after each write.
func New(c client.Client, apiReader client.Reader, onWrite func(verb, kind string, err error)) *Applier {
	return &Applier{client: c, apiReader: apiReader, onWrite: onWrite, applied: cache.NewLRUExpireCache(maxRevisions)}
}

// Apply applies an object of n. live is the object in the cache; nil: there is none. If neither has
// changed since the last call, no request is sent. The error is an OwnerError, or that of the API
// server.
func (a *Applier) Apply(ctx context.Context, n *v1alpha1.PosNetwork, desired, live client.Object) error {
	live, err := a.current(ctx, n, desired, live)
	if err != nil {
		return err
	}
	desired = withInherited(n, desired, live)
	text, err := encode(desired)
	if err != nil {
		return err
	}
	hash := nodetypes.SumHash(text)
	options := []client.ApplyOption{client.FieldOwner(resources.ManagedBy)}
	if live != nil { // without this option, a foreign object that was created meanwhile causes a conflict
		options = append(options, client.ForceOwnership)
		if last, ok := a.applied.Get(live.GetUID()); ok && last == (revision{hash, version(live), live.GetGeneration()}) {
			return nil
		}
	}
	if err := a.prepare(ctx, desired, live); err != nil {
		return err
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(desired)
	if err != nil {
		return err
	}
	delete(fields, "status")
	result := &unstructured.Unstructured{Object: fields}
	err = a.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(result), options...)
	if err := a.recordWrite(ctx, "apply", desired, err); err != nil {
		return explainImmutableClass(err)
	}
	a.applied.Add(result.GetUID(), revision{hash, version(result), result.GetGeneration()}, revisionTTL)
	return nil
}

// IsOutdated reports whether an object from a cache lacks the last change of its spec by Apply.
func (a *Applier) IsOutdated(live client.Object) bool {
	last, isKnown := a.applied.Get(live.GetUID())

	return isKnown && live.GetGeneration() < last.(revision).generation
}

// encode returns the same bytes for equal objects. The built-in kinds have a protobuf encoding, which sorts maps as JSON
// does, and is several times faster.
func encode(o client.Object) ([]byte, error) {
	if message, ok := o.(interface{ Marshal() ([]byte, error) }); ok {
		return message.Marshal()
	}
	return json.Marshal(o)
}

// prepare resolves the differences between the desired and the live object that server-side apply cannot.
func (a *Applier) prepare(ctx context.Context, desired, live client.Object) error {
	if err := a.removeDisinherited(ctx, desired, live); err != nil {
		return err
	}
	if err := a.removeExcludedFields(ctx, desired, live); err != nil {
		return err
	}
	keepImmutableFields(desired, live)

	return nil
}

// CreateOnce creates an object of n if it does not exist. Later calls change only its labels, owner and inherited
// annotations, and add missing annotations. It returns the object in the cluster. Errors are those of Apply.
func (a *Applier) CreateOnce(ctx context.Context, n *v1alpha1.PosNetwork, desired, live client.Object) (client.Object, error) {
	live, err := a.current(ctx, n, desired, live)
	if err != nil {
		return nil, err
	}
	if live == nil {
		created := withInherited(n, desired, nil)
		err := a.client.Create(ctx, created, client.FieldOwner(resources.ManagedBy))
		if apierrors.IsAlreadyExists(err) { // it was created meanwhile
			return a.CreateOnce(ctx, n, desired, nil)
		}
		return created, a.recordWrite(ctx, "create", desired, err)
	}
	updated := live.DeepCopyObject().(client.Object)
	inherit.Remove(updated)
	updated.SetLabels(labels.Merge(updated.GetLabels(), desired.GetLabels()))
	updated.SetAnnotations(labels.Merge(desired.GetAnnotations(), updated.GetAnnotations())) // existing ones describe the data
	inherit.Add(updated, inheritedMetadata(n, live), desired)
	isNetwork := func(owner metav1.OwnerReference) bool { return owner.Kind == v1alpha1.Kind }
	updated.SetOwnerReferences(append(slices.DeleteFunc(updated.GetOwnerReferences(), isNetwork), desired.GetOwnerReferences()...))
	if hasSameMetadata(updated, live) {
		return live, nil
	}
	err = a.client.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), client.FieldOwner(resources.ManagedBy))
	return updated, a.recordWrite(ctx, "patch", desired, err)
}

// TryCreate returns the error with which the API server would refuse a new object of n, and stores nothing. Admission comes
// before the check of the name, so an existing object of that name is no obstacle.
func (a *Applier) TryCreate(ctx context.Context, n *v1alpha1.PosNetwork, desired client.Object) error {
	o := withInherited(n, desired, nil).DeepCopyObject().(client.Object) // the response overwrites it

	return client.IgnoreAlreadyExists(a.client.Create(ctx, o, client.DryRunAll))
}

// hasSameMetadata compares what CreateOnce changes. A comparison of the data would take most of a reconcile if the
// genesis is large.
func hasSameMetadata(a, b client.Object) bool {
	return maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(a.GetAnnotations(), b.GetAnnotations()) &&
		equality.Semantic.DeepEqual(a.GetOwnerReferences(), b.GetOwnerReferences())
}

// Patch patches an object of a network. It does not modify live, which may belong to a cache.
func (a *Applier) Patch(ctx context.Context, live client.Object, patch client.Patch) error {
	err := a.client.Patch(ctx, live.DeepCopyObject().(client.Object), patch, client.FieldOwner(resources.ManagedBy))
	return a.recordWrite(ctx, "patch", live, err)
}

// Delete deletes an object, but not another one that has replaced it.
func (a *Applier) Delete(ctx context.Context, live client.Object) error {
	if !live.GetDeletionTimestamp().IsZero() {
		return nil
	}
	uid := live.GetUID()
	err := a.client.Delete(ctx, live, client.Preconditions{UID: &uid})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		err = nil
	}
	return a.recordWrite(ctx, "delete", live, err)
}

// DeleteUnchanged deletes an object of n. It returns a conflict if the object has changed since live was read, also
// in its status. Other errors are those of Apply.
func (a *Applier) DeleteUnchanged(ctx context.Context, n *v1alpha1.PosNetwork, live client.Object) error {
	gvk, err := apiutil.GVKForObject(live, a.client.Scheme())
	if err != nil {
		return err
	}
	if err := checkOwner(n, gvk.Kind, live); err != nil {
		return err
	}

	unchanged := client.Preconditions{UID: new(live.GetUID()), ResourceVersion: new(live.GetResourceVersion())}
	return a.recordWrite(ctx, "delete", live, client.IgnoreNotFound(a.client.Delete(ctx, live, unchanged)))
}

// SetPodMetadata sets labels and annotations of a running pod. Others remain.
func (a *Applier) SetPodMetadata(ctx context.Context, pod *corev1.Pod, podLabels, annotations map[string]string) error {
	podLabels = labels.Merge(pod.Labels, podLabels)
	annotations = labels.Merge(pod.Annotations, annotations)
	if maps.Equal(podLabels, pod.Labels) && maps.Equal(annotations, pod.Annotations) {
		return nil
	}

	updated := pod.DeepCopy()
	updated.Labels = podLabels
	updated.Annotations = annotations
	err := a.client.Patch(ctx, updated, client.MergeFrom(pod), client.FieldOwner(resources.ManagedBy))
	return a.recordWrite(ctx, "patch", pod, client.IgnoreNotFound(err))
}

// current returns the existing object; nil: there is none. An object that is not in the cache may
// exist without the labels of the network.
func (a *Applier) current(ctx context.Context, n *v1alpha1.PosNetwork, desired, live client.Object) (client.Object, error) {
	gvk := desired.GetObjectKind().GroupVersionKind()
	if live == nil {
		empty, err := a.client.Scheme().New(gvk)
		if err != nil {
			return nil, err
		}
		live = empty.(client.Object)
		err = a.apiReader.Get(ctx, client.ObjectKeyFromObject(desired), live)
		if apierrors.IsNotFound(err) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read %s %s: %w", gvk.Kind, desired.GetName(), err)
		}
	}

	if err := checkOwner(n, gvk.Kind, live); err != nil {
		return nil, err
	}
	if metav1.GetControllerOf(live) == nil && metav1.GetControllerOf(desired) != nil {
		return live, checkAdoption(ctx, a.apiReader, n)
	}
	return live, nil
}

// recordWrite counts and logs a write, and adds the object to its error.
func (a *Applier) recordWrite(ctx context.Context, verb string, object client.Object, err error) error {
	gvk, gvkErr := apiutil.GVKForObject(object, a.client.Scheme())
	if gvkErr != nil {
		return gvkErr
	}
	a.onWrite(verb, gvk.Kind, err)
	if err != nil {
		return fmt.Errorf("%s %s %s: %w", verb, gvk.Kind, object.GetName(), err)
	}
	log.FromContext(ctx).Info("object written", "verb", verb, "kind", gvk.Kind, "object", object.GetName())
	return nil
}
