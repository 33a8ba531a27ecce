// Package memcluster is an API server in memory, with what a real one does to an operator: caches that lag for each
// kind, conflicts, requests that are refused, responses that are lost, and processes that end after any write.
//
// It keeps typed objects and no managed fields, which makes it much faster than the fake client of controller-runtime.
// It has versions, generations, preconditions, finalizers, the graceful deletion of pods, immutable data, dry runs, pages
// and the status as a subresource. A test compares these with a real API server. It lacks defaults, validation and a
// garbage collector, so an object that orphans its dependents keeps that finalizer. It keeps the status of a new object.
// A request with an option that it does not implement panics.
//
// Nothing here is safe for concurrent use, and nothing happens in the background.
package memcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Event is a change of an object. Old is nil after a creation, and New after a deletion. Neither may be modified.
type Event struct {
	Kind     string
	Old, New client.Object
}

// Server has the objects of a cluster.
type Server struct {
	// Admit can change or reject a new or updated object, as a webhook does. It is optional.
	Admit func(Event) error

	scheme   *runtime.Scheme
	clock    clock.PassiveClock
	objects  store
	indexes  map[index]client.IndexerFunc
	applied  map[apitypes.UID]map[string]any // the fields of the last apply
	watchers []func(Event)

	version int
	uids    int
}

// NewServer returns a server without objects.
func NewServer(scheme *runtime.Scheme, c clock.PassiveClock) *Server {
	byReason := func(o client.Object) []string { return []string{o.(*corev1.Event).Reason} }

	return &Server{
		scheme: scheme, clock: c, objects: store{}, applied: map[apitypes.UID]map[string]any{},
		indexes: map[index]client.IndexerFunc{{kind: "Event", field: "reason"}: byReason},
	}
}

// IndexField implements client.FieldIndexer, for the server and all its caches.
func (s *Server) IndexField(_ context.Context, o client.Object, field string, values client.IndexerFunc) error {
	s.indexes[index{KindOf(o), field}] = values

	return nil
}

// Watch calls a function after each later change.
func (s *Server) Watch(notify func(Event)) { s.watchers = append(s.watchers, notify) }

// Version returns the resource version of the last change.
func (s *Server) Version() int { return s.version }

// Find returns an object, or nil. It must not be modified.
func Find[T client.Object](s *Server, key client.ObjectKey) T {
	var none T
	o, _ := s.objects[KindOf(none)][key].(T)

	return o
}

// All returns the objects of a kind, by name. They must not be modified.
func All[T client.Object](s *Server) (all []T) {
	var none T
	for _, o := range s.objects.sorted(KindOf(none), func(client.Object) bool { return true }) {
		all = append(all, o.(T))
	}

	return all
}

// Put stores an object without any check, as a fixture or a model of Kubernetes' controllers needs it. A new one gets
// its UID and its creation time, unless it has them. The caller must not modify it afterward.
func (s *Server) Put(o client.Object) {
	if o.GetUID() == "" {
		s.identify(o)
	}

	s.commit(Event{Kind: KindOf(o), Old: s.objects[KindOf(o)][client.ObjectKeyFromObject(o)], New: o})
}

// Remove ends a stored object at once, whatever its finalizers.
func (s *Server) Remove(o client.Object) {
	delete(s.applied, o.GetUID())
	s.commit(Event{Kind: KindOf(o), Old: o})
}

func (s *Server) commit(e Event) {
	s.version++
	if e.New != nil {
		e.New.SetResourceVersion(strconv.Itoa(s.version))
	}
	s.objects.apply(e)

	for _, notify := range s.watchers {
		notify(e)
	}
}

func (s *Server) identify(o client.Object) {
	s.uids++
	o.SetUID(apitypes.UID(fmt.Sprint("uid-", s.uids)))
	o.SetCreationTimestamp(s.now())
}

func (s *Server) now() metav1.Time { return metav1.NewTime(s.clock.Now().Truncate(time.Second)) }

func (s *Server) admit(e Event) error {
	if s.Admit == nil {
		return nil
	}

	return s.Admit(e)
}

// dryRun lets a copy of the server handle a request. That copy has the same admission, but no watchers.
func (s *Server) dryRun(r Request, handle func(*Server) (client.Object, error)) (client.Object, error) {
	scratch := *s
	scratch.objects = store{r.Kind: maps.Clone(s.objects[r.Kind])}
	scratch.applied = maps.Clone(s.applied)
	scratch.watchers = nil

	result, err := handle(&scratch)
	if err != nil {
		return nil, err
	}

	result = shallowCopy(result)
	result.SetResourceVersion("")
	if old := s.objects[r.Kind][r.Key]; old != nil {
		result.SetResourceVersion(old.GetResourceVersion())
	}
	return result, nil
}

// create and update take over their argument, and return the stored object.
func (s *Server) create(o client.Object) (client.Object, error) {
	kind := KindOf(o)
	s.identify(o)
	if hasGeneration(o) {
		o.SetGeneration(1)
	}

	if err := s.admit(Event{Kind: kind, New: o}); err != nil {
		return nil, err
	}
	if s.objects[kind][client.ObjectKeyFromObject(o)] != nil {
		return nil, apierrors.NewAlreadyExists(resourceOf(kind), o.GetName())
	}

	s.commit(Event{Kind: kind, New: o})
	return o, nil
}

func (s *Server) update(old, updated client.Object, isStatus bool) (client.Object, error) {
	kind := KindOf(old)
	if version := updated.GetResourceVersion(); version != "" && version != old.GetResourceVersion() {
		return nil, apierrors.NewConflict(resourceOf(kind), old.GetName(), errors.New("the object has been modified"))
	}
	if uid := updated.GetUID(); uid != "" && uid != old.GetUID() {
		return nil, immutableField(old, field.NewPath("metadata", "uid"))
	}

	if isStatus {
		updated = withField(old, "Status", updated)
	} else {
		updated = withField(updated, "Status", old)
		keepSystemFields(updated, old)
	}
	if equality.Semantic.DeepEqual(old, updated) {
		return old, nil
	}

	if changesImmutableData(old, updated) {
		return nil, immutableField(old, field.NewPath("data"))
	}
	if err := s.admit(Event{Kind: kind, Old: old, New: updated}); err != nil {
		return nil, err
	}

	if !isStatus && hasGeneration(old) && !equality.Semantic.DeepEqual(fieldOf(old, "Spec"), fieldOf(updated, "Spec")) {
		updated.SetGeneration(old.GetGeneration() + 1)
	}
	s.commitOrRemove(old, updated)

	return updated, nil
}

// commitOrRemove ends an object that is deleted, once it has neither finalizers nor a grace period.
func (s *Server) commitOrRemove(old, updated client.Object) {
	isHeld := len(updated.GetFinalizers()) > 0 || ptr.Deref(updated.GetDeletionGracePeriodSeconds(), 0) > 0
	if updated.GetDeletionTimestamp() != nil && !isHeld {
		s.Remove(old)
	} else {
		s.commit(Event{Kind: KindOf(old), Old: old, New: updated})
	}
}

func (s *Server) delete(old client.Object, options *client.DeleteOptions) error {
	if p := options.Preconditions; p != nil {
		isSameObject := ptr.Deref(p.UID, old.GetUID()) == old.GetUID()
		if !isSameObject || ptr.Deref(p.ResourceVersion, old.GetResourceVersion()) != old.GetResourceVersion() {
			return apierrors.NewConflict(resourceOf(KindOf(old)), old.GetName(), errors.New("a precondition failed"))
		}
	}

	grace := gracePeriod(old, options)
	if old.GetDeletionTimestamp() != nil && grace >= ptr.Deref(old.GetDeletionGracePeriodSeconds(), 0) {
		return nil
	}

	deleted := shallowCopy(old)
	deleted.SetDeletionGracePeriodSeconds(&grace)
	deleted.SetDeletionTimestamp(new(metav1.NewTime(s.now().Add(time.Duration(grace) * time.Second))))
	if orphansDependents(old, options) {
		deleted.SetFinalizers(slices.Concat(old.GetFinalizers(), []string{metav1.FinalizerOrphanDependents}))
	}
	s.commitOrRemove(old, deleted)

	return nil
}

// orphansDependents reports whether a deletion leaves what an object owns. For a Job, that is the default.
func orphansDependents(o client.Object, options *client.DeleteOptions) bool {
	if options.PropagationPolicy != nil {
		return *options.PropagationPolicy == metav1.DeletePropagationOrphan
	}

	_, isJob := o.(*batchv1.Job)
	return isJob
}

// gracePeriod returns the seconds for which an object waits for a kubelet.
func gracePeriod(o client.Object, options *client.DeleteOptions) int64 {
	pod, isPod := o.(*corev1.Pod)
	if !isPod || pod.Spec.NodeName == "" || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return 0
	}

	own := ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
	return ptr.Deref(options.GracePeriodSeconds, own)
}

func keepSystemFields(updated, old client.Object) {
	updated.GetObjectKind().SetGroupVersionKind(old.GetObjectKind().GroupVersionKind())
	updated.SetUID(old.GetUID())
	updated.SetResourceVersion(old.GetResourceVersion())
	updated.SetGeneration(old.GetGeneration())
	updated.SetCreationTimestamp(old.GetCreationTimestamp())
	updated.SetDeletionTimestamp(old.GetDeletionTimestamp())
	updated.SetDeletionGracePeriodSeconds(old.GetDeletionGracePeriodSeconds())
}

// hasGeneration is false for the kinds of the core group.
func hasGeneration(o client.Object) bool {
	isCore := reflect.TypeOf(o).Elem().PkgPath() == reflect.TypeFor[corev1.Pod]().PkgPath()

	return !isCore && fieldOf(o, "Spec") != nil
}

func changesImmutableData(old, updated client.Object) bool {
	isImmutable, _ := fieldOf(old, "Immutable").(*bool)

	return ptr.Deref(isImmutable, false) && !reflect.DeepEqual(fieldOf(old, "Data"), fieldOf(updated, "Data"))
}

func immutableField(o client.Object, path *field.Path) error {
	return apierrors.NewInvalid(schema.GroupKind{Kind: KindOf(o)}, o.GetName(), field.ErrorList{field.Forbidden(path, "field is immutable")})
}
