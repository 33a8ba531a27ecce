package testdriver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/speclimits"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/internal/nettest"
)

// MapToNetwork triggers a reconcile of the tested network. It also exists for missing networks.
func MapToNetwork(_ context.Context, o client.Object) []reconcile.Request {
	name := apitypes.NamespacedName{Namespace: o.GetNamespace(), Name: testedNetwork(o.(*unstructured.Unstructured))}
	return []reconcile.Request{{NamespacedName: name}}
}

func testedNetwork(test *unstructured.Unstructured) string {
	spec, _ := test.Object["spec"].(map[string]any)
	name, _ := spec["network"].(string)
	return name
}

// List returns the tests of a network for which something is left to do. It does not copy the others: they
// accumulate, and have large reports.
func (r *Runner) List(ctx context.Context, name client.ObjectKey) ([]*unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.TestKind + "List"))
	if err := r.Client.List(ctx, list, client.InNamespace(name.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}

	var tests []*unstructured.Unstructured
	for i := range list.Items {
		u := &list.Items[i]
		if testedNetwork(u) == name.Name && u.GetDeletionTimestamp() == nil && !hasRecordedVerdict(u) {
			tests = append(tests, u.DeepCopy())
		}
	}
	return tests, nil
}

// Select returns the test that runs now; nil: there is none. The others wait. n is nil if the network does
// not exist. The result is valid in spite of an error: a test that cannot be written must not stop another one.
func (r *Runner) Select(
	ctx context.Context, tests []*unstructured.Unstructured, n *v1alpha1.PosNetwork,
) (*Test, error) {
	queue, err := r.unfinishedTests(ctx, tests, n)
	slices.SortFunc(queue, compareTests)

	var current *Test
	for _, t := range queue {
		if current != nil {
			err = errors.Join(err, r.enqueueTest(ctx, t, current.Name))
			continue
		}

		compiled, mistakes := nettest.New(t)
		if len(mistakes) > 0 {
			err = errors.Join(err, r.abortTest(ctx, t, statustext.Errors(mistakes)))
			continue
		}

		orders := compiled.Orders(&t.Status, n)
		if reason := findRevocation(t, orders, n); reason != "" {
			return nil, errors.Join(err, r.abortTest(ctx, t, reason))
		}
		current = &Test{PosTest: t, compiled: compiled, orders: orders}
	}
	return current, err
}

// unfinishedTests returns the tests that have no verdict. It finishes those that must not run.
func (r *Runner) unfinishedTests(
	ctx context.Context, tests []*unstructured.Unstructured, n *v1alpha1.PosNetwork,
) (unfinished []*v1alpha1.PosTest, errs error) {
	for _, u := range tests {
		t, decodeErrors := stored.Decode[v1alpha1.PosTest](u)
		sizeErrors := speclimits.CheckTest(&t.Spec)
		storageError := speclimits.CheckStoredTest(t)
		logAnnotationError(ctx, t, r.recordRun(ctx, t, n))

		switch record := recordOf(t); {
		case t.Status.Verdict != "":
		case record != nil && record.UID != t.UID:
			errs = errors.Join(errs, r.finishRestored(ctx, t, record))
		case len(decodeErrors) > 0:
			errs = errors.Join(errs, r.abortTest(ctx, t, statustext.Errors(decodeErrors)))
		case len(sizeErrors) > 0 && !hasBegun(t): // one that an earlier release has begun continues
			errs = errors.Join(errs, r.abortTest(ctx, t, statustext.Errors(sizeErrors)))
		case storageError != nil:
			errs = errors.Join(errs, r.abortTest(ctx, t, storageError.Error()))
		default:
			unfinished = append(unfinished, t)
		}
	}
	return unfinished, errs
}

// logAnnotationError handles an error with which a test can still run. The next reconcile retries.
func logAnnotationError(ctx context.Context, t *v1alpha1.PosTest, err error) {
	if err != nil && !apierrors.IsConflict(err) {
		log.FromContext(ctx).Error(err, "annotating a test failed", "test", t.Name)
	}
}

// compareTests orders tests by their creation. None displaces a test that has its turn.
func compareTests(a, b *v1alpha1.PosTest) int {
	rank := func(t *v1alpha1.PosTest) int {
		switch {
		case hasBegun(t):
			return 0
		case t.Status.StartTime != nil:
			return 1
		}
		return 2
	}

	// The resource versions of one kind are increasing decimal numbers of any length.
	x := cmp.Or(a.Annotations[v1alpha1.AnnotationQueued], a.ResourceVersion)
	y := cmp.Or(b.Annotations[v1alpha1.AnnotationQueued], b.ResourceVersion)
	return cmp.Or(
		cmp.Compare(rank(a), rank(b)),
		a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
		cmp.Compare(len(x), len(y)),
		cmp.Compare(x, y),
		cmp.Compare(a.Name, b.Name),
	)
}

// enqueueTest reports that a test waits for another one. A new test with a mistake ends at once.
func (r *Runner) enqueueTest(ctx context.Context, t *v1alpha1.PosTest, current string) error {
	if t.Annotations[v1alpha1.AnnotationQueued] == "" {
		if _, mistakes := nettest.New(t); len(mistakes) > 0 {
			return r.abortTest(ctx, t, statustext.Errors(mistakes))
		}
		logAnnotationError(ctx, t, r.annotateTest(ctx, t, v1alpha1.AnnotationQueued, t.ResourceVersion))
	}

	status := newTestStatus(t)
	nettest.Wait(status, r.Clock.Now(), fmt.Sprintf("test %s runs on network %s", current, t.Spec.Network))
	return r.writeTestStatus(ctx, t, status)
}

// abortTest finishes a test with the verdict Error.
func (r *Runner) abortTest(ctx context.Context, t *v1alpha1.PosTest, reason string) error {
	status := newTestStatus(t)
	if compiled, _ := nettest.New(t); compiled != nil { // the report of an invalid test lists its steps, too
		compiled.Plan(status)
	}

	nettest.Abort(status, r.Clock.Now(), reason)
	return r.writeTestStatus(ctx, t, status)
}
