package memory

import (
	"context"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/expiry"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// createRun creates a test as an experiment does.
func (c *memoryCluster) createRun(name, network string, steps ...v1alpha1.TestStep) {
	c.t.Helper()
	c.check(c.client.Create(c.t.Context(), &v1alpha1.PosTest{
		ObjectMeta: metav1.ObjectMeta{Namespace: alpha.Namespace, Name: name, Labels: map[string]string{v1alpha1.LabelExperiment: "study"}},
		Spec:       v1alpha1.PosTestSpec{Network: network, Steps: steps},
	}))
}

// awaitVerdict reconciles the network of a test only when the operator asks for it, or has changed an object.
func (c *memoryCluster) awaitVerdict(name string) *v1alpha1.PosTest {
	c.t.Helper()

	for limit := c.clock.Now().Add(15 * time.Minute); c.clock.Now().Before(limit); {
		test := get(c, name, &v1alpha1.PosTest{})
		if test.Status.Verdict != "" {
			return test
		}

		version := c.server.Version()
		network := client.ObjectKey{Namespace: test.Namespace, Name: test.Spec.Network}
		result, err := c.reconciler.Reconcile(c.t.Context(), ctrl.Request{NamespacedName: network})
		switch {
		case c.server.Version() != version:
			c.advance(time.Second)
		case err != nil:
			c.advance(time.Minute) // the longest backoff
		case result.RequeueAfter > 0:
			c.advance(result.RequeueAfter)
		default:
			c.t.Fatalf("no reconcile follows, but %s has no verdict: %+v", name, test.Status.Conditions)
		}
	}

	c.t.Fatalf("%s has no verdict", name)
	return nil
}

// expire reconciles a test with a new process, and returns the delay until the next reconcile.
func (c *memoryCluster) expire(operator client.Client, name string) time.Duration {
	c.t.Helper()

	c.deleted = nil
	r := &expiry.Reconciler{Client: operator, Clock: c.clock}
	result, err := r.Reconcile(c.t.Context(), ctrl.Request{NamespacedName: client.ObjectKey{Namespace: alpha.Namespace, Name: name}})
	c.check(err)

	return result.RequeueAfter
}

func TestAbandonedRunsEndAndExpire(t *testing.T) {
	edit := func(change func(*v1alpha1.PosNetworkSpec)) func(*memoryCluster) {
		return func(c *memoryCluster) { c.edit(change) }
	}

	for name, prepare := range map[string]func(*memoryCluster){
		"the network is missing": func(c *memoryCluster) { c.remove(alpha.Name, &v1alpha1.PosNetwork{}) },
		"no pod starts":          func(*memoryCluster) {},
		"an object is refused":   func(c *memoryCluster) { c.rejected = "alpha-a-keys" },
		"it is hibernated":       edit(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true }),
		"it is paused":           edit(func(s *v1alpha1.PosNetworkSpec) { s.Paused = true }),
		"it is invalid":          edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators[1].Name = "a" }),
		"the test is queued":     func(c *memoryCluster) { c.createRun("earlier", alpha.Name) },
		"the test is refused": func(c *memoryCluster) {
			c.remove("run", &v1alpha1.PosTest{})
			c.createRun("run", alpha.Name, v1alpha1.TestStep{Name: "one", Until: "altitude > 1"})
		},
		"the test is a restored copy": func(c *memoryCluster) {
			c.awaitVerdict("run")
			c.reconcile()
			backup := get(c, "run", &v1alpha1.PosTest{})
			c.remove("run", &v1alpha1.PosTest{})
			c.createRun("run", alpha.Name)
			update(c, "run", &v1alpha1.PosTest{}, func(test *v1alpha1.PosTest) { test.Annotations = backup.Annotations })
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newMemoryCluster(t, v1alpha1.DeleteVolumes)
			c.createRun("run", alpha.Name)
			prepare(c)

			c.expire(c.client, "run")
			c.wantDeleted()

			due := c.awaitVerdict("run").Status.CompletionTime.Add(15 * time.Minute)
			c.clock.SetTime(due.Add(-time.Second))
			if delay := c.expire(c.client, "run"); delay != time.Second {
				t.Errorf("a second before the deadline, the next reconcile follows in %v", delay)
			}
			c.wantDeleted()

			c.clock.SetTime(due)
			c.expire(c.client, "run")
			c.wantDeleted("run")
		})
	}
}

func TestExpirySparesATestThatHasChanged(t *testing.T) {
	for name, change := range map[string]func(*memoryCluster){
		"it has lost its label": func(c *memoryCluster) {
			update(c, "run", &v1alpha1.PosTest{}, func(test *v1alpha1.PosTest) { test.Labels = nil })
		},
		"another has its name": func(c *memoryCluster) {
			c.remove("run", &v1alpha1.PosTest{})
			c.createRun("run", alpha.Name)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newEmptyCluster(t)
			c.createRun("run", alpha.Name)
			c.awaitVerdict("run")
			c.advance(time.Hour)

			readThenChange := func(ctx context.Context, next client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
				defer change(c)
				return next.Get(ctx, key, o)
			}
			c.expire(interceptor.NewClient(c.client, interceptor.Funcs{Get: readThenChange}), "run")
			c.expire(c.client, "run")

			if len(memcluster.All[*v1alpha1.PosTest](c.server)) != 1 {
				t.Error("the test is gone")
			}
		})
	}
}

// seriesOf returns the names of the metrics that have a series of a network.
func (c *memoryCluster) seriesOf(network string) (names []string) {
	c.t.Helper()

	families, err := crmetrics.Registry.Gather()
	c.check(err)
	for _, family := range families {
		for _, series := range family.Metric {
			for _, label := range series.Label {
				if label.GetValue() == network {
					names = append(names, family.GetName())
				}
			}
		}
	}
	return names
}

// The names are unique, because all tests share the metrics.
func TestNothingIsRememberedOfAMissingNetwork(t *testing.T) {
	c := newMemoryCluster(t, v1alpha1.DeleteVolumes)
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Namespace: alpha.Namespace, Name: "temporary"}, Spec: c.network().Spec}
	c.check(c.client.Create(t.Context(), n))

	c.createRun("first", n.Name)
	c.awaitVerdict("first")
	if series := c.seriesOf(n.Name); !slices.Contains(series, "posnet_operator_test_verdicts_total") {
		t.Errorf("an existing network has only %v", series)
	}

	c.remove(n.Name, n)
	for _, set := range memcluster.All[*appsv1.StatefulSet](c.server) { // as the garbage collector does
		c.remove(set.Name, set.DeepCopy())
	}

	for _, network := range []string{n.Name, "never-created"} {
		c.createRun(network, network)
		c.awaitVerdict(network)

		if series := c.seriesOf(network); len(series) > 0 {
			t.Errorf("%s still has %v", network, series)
		}
		if c.reconciler.FindSteps(client.ObjectKey{Namespace: alpha.Namespace, Name: network}) != nil {
			t.Errorf("%s still has a history", network)
		}
	}
}
