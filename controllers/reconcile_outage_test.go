package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// outage fails one request for a single object. Lists come from the operator's cache, and do not fail.
type outage struct {
	isArmed   bool
	isFatal   bool   // it counts only writes, and all later ones fail, too
	remaining int    // requests that succeed before it
	failed    string // the description of the request
}

func (o *outage) fail(verb string, object any, send func() error) error {
	if !o.isArmed || (o.isFatal && strings.HasPrefix(verb, "get ")) {
		return send()
	}
	if o.remaining--; o.remaining >= 0 {
		return send()
	}

	o.isArmed = o.isFatal
	o.failed = fmt.Sprintf("%s %T", verb, object)
	return apierrors.NewServiceUnavailable("failed by the test")
}

func (o *outage) wrap(c client.WithWatch) client.Client {
	type next = client.WithWatch

	return interceptor.NewClient(c, interceptor.Funcs{
		Get: func(ctx context.Context, c next, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
			return o.fail("get "+key.Name, obj, func() error { return c.Get(ctx, key, obj, options...) })
		},
		Create: func(ctx context.Context, c next, obj client.Object, options ...client.CreateOption) error {
			return o.fail("create "+obj.GetName(), obj, func() error { return c.Create(ctx, obj, options...) })
		},
		Patch: func(ctx context.Context, c next, obj client.Object, patch client.Patch, options ...client.PatchOption) error {
			return o.fail("patch "+obj.GetName(), obj, func() error { return c.Patch(ctx, obj, patch, options...) })
		},
		SubResourcePatch: func(
			ctx context.Context, c client.Client, name string, obj client.Object, patch client.Patch, options ...client.SubResourcePatchOption,
		) error {
			return o.fail("patch "+name, obj, func() error { return c.SubResource(name).Patch(ctx, obj, patch, options...) })
		},
		Apply: func(ctx context.Context, c next, obj runtime.ApplyConfiguration, options ...client.ApplyOption) error {
			return o.fail("apply", obj, func() error { return c.Apply(ctx, obj, options...) })
		},
		Delete: func(ctx context.Context, c next, obj client.Object, options ...client.DeleteOption) error {
			return o.fail("delete "+obj.GetName(), obj, func() error { return c.Delete(ctx, obj, options...) })
		},
	})
}

// describeData returns what a failed request must not change: which data exists, which of it the garbage collector
// would delete, which pods may run, and how many keys may vote with an empty volume.
func (c *memoryCluster) describeData() (facts []string) {
	cluster, err := readCluster(c.t.Context(), c.client, c.network())
	c.check(err)

	for _, o := range cluster.view().Except(nil) {
		switch o := o.(type) {
		case *corev1.Secret, *corev1.PersistentVolumeClaim:
			facts = append(facts, fmt.Sprintf("%s has %d owners", o.GetName(), len(o.GetOwnerReferences())))
		case *appsv1.StatefulSet:
			facts = append(facts, fmt.Sprintf("%s has %d replicas", o.Name, *o.Spec.Replicas))
		}
	}

	list, err := readFirstStart(get(c, "alpha-peers", &corev1.ConfigMap{}))
	c.check(err)
	return append(facts, fmt.Sprintf("%d first starts", len(list.Keys)))
}

// A step that protects data must be repeated if it fails, and no later step may take its success for granted.
func TestReconcileSurvivesEachFailedRequest(t *testing.T) {
	for name, prepare := range map[string]func(*testing.T) *memoryCluster{
		"a backup is restored": func(t *testing.T) *memoryCluster {
			c := newMemoryCluster(t, v1alpha1.RetainVolumes)
			c.reconcile()
			update(c, "alpha-peers", &corev1.ConfigMap{}, func(restored *corev1.ConfigMap) { restored.OwnerReferences = nil })
			c.restartOperator() // it must not remember that it has applied the ConfigMap
			c.poll(0)
			return c
		},
		"the data is to be retained": func(t *testing.T) *memoryCluster {
			suitetest.FullOnly(t, "slow")

			c := newRunningCluster(t, v1alpha1.DeleteVolumes)
			c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Storage.WhenDeleted = v1alpha1.RetainVolumes })
			return c
		},
	} {
		t.Run(name, func(t *testing.T) {
			settle := func(o outage) *memoryCluster {
				c := prepare(t)
				c.outage = o
				c.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: alpha}) // it may report the failure

				c.outage.isArmed = false
				c.reconcile()
				return c
			}

			want := settle(outage{}).describeData()
			if slices.Equal(prepare(t).describeData(), want) {
				t.Fatalf("the reconcile has changed nothing: %q", want)
			}

			for succeeding := 0; ; succeeding++ {
				c := settle(outage{isArmed: true, remaining: succeeding})
				if c.outage.failed == "" { // the reconcile has no further request
					return
				}

				if got := c.describeData(); !slices.Equal(got, want) {
					t.Errorf("after the failure of %q:\n got %q\nwant %q", c.outage.failed, got, want)
				}
			}
		})
	}
}

func TestFailedReadKeepsTheHistoryOfTheChain(t *testing.T) {
	for _, hasQuorumRun := range []bool{false, true} {
		c := newMemoryCluster(t, v1alpha1.RetainVolumes)
		c.reconcile()
		c.startPods("a", "b", "c")
		c.edit(removeD)
		if !hasQuorumRun {
			c.remove("alpha-c-0", &corev1.Pod{})
		}

		c.outage = outage{isArmed: true, remaining: 1} // the first request is for the cache
		if _, err := c.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: alpha}); err == nil {
			t.Fatal("the reconcile has not failed")
		}

		c.remove("alpha-b-0", &corev1.Pod{})
		c.poll(0)
		c.reconcile()
		if isReset := slices.Contains(c.deleted, "data-alpha-a-0"); isReset == hasQuorumRun {
			t.Errorf("a quorum has run: %t, and the operator has deleted %v", hasQuorumRun, c.deleted)
		}
	}
}
