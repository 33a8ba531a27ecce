// Package snapshots takes the snapshots that PosSnapshots request, and reads them for new networks.
package snapshots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/genesis"
)

// defaultRetryInterval is the interval at which snapshots that are not ready are reconciled.
const defaultRetryInterval = 10 * time.Second

// Reconciler reconciles PosSnapshots.
type Reconciler struct {
	client        client.Client // reads from the cache, which has no content of snapshots
	apiReader     client.Reader
	monitor       *nodemonitor.Monitor
	retryInterval time.Duration
	slot          chan struct{} // held while a snapshot is saved

	mu     sync.Mutex
	saving map[string]saveTask // by namespace
}

// saveTask is a snapshot that is saved or waits for the slot.
type saveTask struct {
	name   string
	cancel context.CancelFunc
}

// Add adds the controller to a manager. The monitor provides the nodes of the networks. A retryInterval of 0
// selects the default.
func Add(m manager.Manager, monitor *nodemonitor.Monitor, retryInterval time.Duration) error {
	r := &Reconciler{
		client: m.GetClient(), apiReader: m.GetAPIReader(), monitor: monitor, retryInterval: cmp.Or(retryInterval, defaultRetryInterval),
		slot: make(chan struct{}, 1), saving: map[string]saveTask{},
	}
	return ctrl.NewControllerManagedBy(m).Named("possnapshot").
		For(stored.Kind(v1alpha1.SnapshotKind), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&corev1.ConfigMap{}, handler.EnqueueRequestsFromMapFunc(snapshotOf)).
		Complete(r)
}

// snapshotOf uses the label of a ConfigMap, because one that is kept has no owner.
func snapshotOf(_ context.Context, configMap client.Object) []ctrl.Request {
	name, exists := configMap.GetLabels()[v1alpha1.LabelSnapshot]
	if !exists {
		return nil
	}

	return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: configMap.GetNamespace(), Name: name}}}
}

// Reconcile implements reconcile.Reconciler. It waits only for the API server.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	s, err := getSnapshot(ctx, r.client, request.NamespacedName)
	if apierrors.IsNotFound(err) || err == nil && !s.DeletionTimestamp.IsZero() {
		r.cancelSaving(request.NamespacedName)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	content, err := r.findOrSave(ctx, s)
	var issue conditions.Issue
	if err != nil && !errors.As(err, &issue) {
		return ctrl.Result{}, err
	}
	result := ctrl.Result{}
	if content == nil && issue.Reason != reasonTooLarge {
		result.RequeueAfter = r.retryInterval
	}
	if issue.Reason == reasonSaving && readyReason(s) == reasonSaveFailed {
		return result, nil // the status keeps the error of the last attempt
	}
	return result, r.writeStatus(ctx, s, newStatus(s, content, issue))
}

func getSnapshot(ctx context.Context, c client.Reader, key client.ObjectKey) (*v1alpha1.PosSnapshot, error) {
	return stored.Get[v1alpha1.PosSnapshot](ctx, c, v1alpha1.SnapshotKind, key)
}

// findOrSave returns the content of a snapshot. If there is none yet, it starts to save the state of
// the network. The error is a conditions.Issue, or that of the API server.
func (r *Reconciler) findOrSave(ctx context.Context, s *v1alpha1.PosSnapshot) (*genesis.Snapshot, error) {
	c := &corev1.ConfigMap{}
	err := r.apiReader.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: v1alpha1.SnapshotConfigMap(s.Name)}, c)
	switch {
	case err == nil:
		content, err := checkContent(s, c)
		if err != nil {
			return nil, err
		}
		return content, r.adopt(ctx, s, c)
	case !apierrors.IsNotFound(err):
		return nil, err
	}

	if err := checkSaveAllowed(s); err != nil {
		return nil, err
	}
	from, err := r.findSource(ctx, s)
	if err != nil {
		return nil, err
	}
	return nil, r.startSaving(ctx, s, from.forAttempt(s))
}

// startSaving saves a snapshot in the background, and returns the progress. A namespace has one snapshot at
// a time, so that it does not delay others for long. ctx ends with the manager.
func (r *Reconciler) startSaving(ctx context.Context, s *v1alpha1.PosSnapshot, from stateSource) conditions.Issue {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch other := r.saving[s.Namespace].name; other {
	case "":
		ctx, cancel := context.WithCancel(ctx)
		r.saving[s.Namespace] = saveTask{s.Name, cancel}
		go r.save(ctx, s, from)
	case s.Name:
	default:
		return newIssue(reasonSaving, "snapshot %s is saved first", other)
	}
	return newIssue(reasonSaving, "a node of network %s sends its state", s.Spec.Network)
}

// cancelSaving stops saving a deleted snapshot.
func (r *Reconciler) cancelSaving(name client.ObjectKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if task := r.saving[name.Namespace]; task.name == name.Name {
		task.cancel()
	}
}

// save creates the ConfigMap of a snapshot, which triggers a reconcile, or reports why that failed.
func (r *Reconciler) save(ctx context.Context, s *v1alpha1.PosSnapshot, from stateSource) {
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.saving[s.Namespace].cancel()
		delete(r.saving, s.Namespace)
	}()
	select {
	case <-ctx.Done():
		return
	case r.slot <- struct{}{}:
	}
	defer func() { <-r.slot }()
	content, err := fetch(ctx, from, nodeTimeout)
	current, getErr := getSnapshot(ctx, r.client, client.ObjectKeyFromObject(s))
	if getErr != nil || current.UID != s.UID {
		return // the snapshot was deleted meanwhile, and another one can have its name
	}
	if err == nil {
		err = r.createConfigMap(ctx, s, content)
	}
	if err == nil || ctx.Err() != nil {
		return
	}
	issue := newIssue(reasonSaveFailed, "%v", err)
	errors.As(err, &issue)
	if err := r.writeStatus(ctx, current, newStatus(current, nil, issue)); err != nil {
		log.FromContext(ctx).Error(err, "writing the status of a snapshot failed")
	}
}

// findSource returns the nodes of the network. The error is like that of findOrSave.
func (r *Reconciler) findSource(ctx context.Context, s *v1alpha1.PosSnapshot) (stateSource, error) {
	key := client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.Network}
	n, err := stored.Get[v1alpha1.PosNetwork](ctx, r.apiReader, v1alpha1.Kind, key)
	if apierrors.IsNotFound(err) {
		return stateSource{}, newIssue(reasonNetworkNotFound, "network %s does not exist", key.Name)
	}
	if err != nil {
		return stateSource{}, err
	}
	return findNodes(n, r.monitor.Snapshot(key))
}

func labels(s *v1alpha1.PosSnapshot) map[string]string {
	return map[string]string{v1alpha1.LabelName: "posnet", v1alpha1.LabelManagedBy: resources.ManagedBy, v1alpha1.LabelSnapshot: s.Name}
}

func owners(s *v1alpha1.PosSnapshot) []metav1.OwnerReference {
	return []metav1.OwnerReference{*metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind(v1alpha1.SnapshotKind))}
}

// createConfigMap creates the ConfigMap with the content of a snapshot, unless it exists.
func (r *Reconciler) createConfigMap(ctx context.Context, s *v1alpha1.PosSnapshot, content *genesis.Snapshot) error {
	if len(content.Accounts) > maxAccounts {
		return tooManyAccounts(fmt.Sprintf("network %s has %d accounts", s.Spec.Network, len(content.Accounts)))
	}
	err := r.client.Create(ctx, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: v1alpha1.SnapshotConfigMap(s.Name), Labels: labels(s), OwnerReferences: owners(s)},
		Data:       map[string]string{v1alpha1.SnapshotDataKey: string(content.Encode())},
		Immutable:  ptr.To(true),
	}, client.FieldOwner(resources.ManagedBy))
	return client.IgnoreAlreadyExists(err)
}

// adopt makes a snapshot the owner of a ConfigMap that was created before, and the ConfigMap
// immutable. It leaves one that is kept.
func (r *Reconciler) adopt(ctx context.Context, s *v1alpha1.PosSnapshot, c *corev1.ConfigMap) error {
	if metav1.IsControlledBy(c, s) || metav1.HasAnnotation(c.ObjectMeta, v1alpha1.AnnotationKept) {
		return nil
	}
	u := &unstructured.Unstructured{Object: map[string]any{"immutable": true}}
	u.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	u.SetNamespace(c.Namespace)
	u.SetName(c.Name)
	u.SetUID(c.UID)
	u.SetLabels(labels(s))
	u.SetOwnerReferences(owners(s))
	return r.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(resources.ManagedBy), client.ForceOwnership)
}

// writeStatus writes a status if it has changed.
func (r *Reconciler) writeStatus(ctx context.Context, s *v1alpha1.PosSnapshot, status *v1alpha1.PosSnapshotStatus) error {
	if equality.Semantic.DeepEqual(&s.Status, status) {
		return nil
	}
	return client.IgnoreNotFound(stored.ReplaceStatus(ctx, r.client, v1alpha1.SnapshotKind, s.DeepCopy(), status))
}

// Read returns the content of a snapshot for a new network. The error is a conditions.Issue if the
// snapshot is not ready.
func Read(ctx context.Context, cache, apiReader client.Reader, namespace, name string) (*genesis.Snapshot, error) {
	c := &corev1.ConfigMap{}
	s, err := getSnapshot(ctx, cache, client.ObjectKey{Namespace: namespace, Name: name})
	if apierrors.IsNotFound(err) {
		return nil, conditions.Issue{Reason: conditions.ReasonWaitingForSnapshot, Message: fmt.Sprintf("waiting for PosSnapshot %s, which does not exist", name)}
	}
	if err != nil {
		return nil, err
	}
	if err := checkReady(s); err != nil {
		return nil, err
	}
	if err := apiReader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: v1alpha1.SnapshotConfigMap(name)}, c); err != nil {
		return nil, err
	}
	content, err := checkContent(s, c)
	if err != nil {
		return nil, conditions.Issue{Reason: conditions.ReasonSnapshotStalled, Message: err.Error()}
	}
	return content, nil
}
