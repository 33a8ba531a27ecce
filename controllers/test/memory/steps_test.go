package memory

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/state"
)

// contents returns all that the operator can write.
func (c *memoryCluster) contents() string {
	cluster, err := state.ReadCluster(c.t.Context(), c.client, c.network())
	c.check(err)

	var tests v1alpha1.PosTestList
	c.check(c.client.List(c.t.Context(), &tests, client.InNamespace(alpha.Namespace)))
	return fingerprint([]any{cluster, tests, c.events})
}

func TestStepsChangeOnlyTheirOwnResults(t *testing.T) {
	for name, prepare := range map[string]func(*memoryCluster){
		"the network is new": func(*memoryCluster) {},
		"the data is to be retained": func(c *memoryCluster) {
			c.reconcile()
			c.startPods("a", "b", "c", "d")
			c.poll(1)
			c.reconcile()
			c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Storage.WhenDeleted = v1alpha1.RetainVolumes })
		},
		"a test is invalid": func(c *memoryCluster) {
			test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: alpha.Name, Steps: []v1alpha1.TestStep{{}, {}}}}
			test.Namespace, test.Name = alpha.Namespace, "test"
			c.check(c.client.Create(c.t.Context(), test))
		},
		"a test runs": func(c *memoryCluster) {
			c.reconcile()
			c.startPods("a", "b", "c", "d")
			c.startStep(v1alpha1.TestStep{})
			c.advance(10 * time.Second)
			c.poll(1)
		},
		"an object is rejected": func(c *memoryCluster) { c.rejected = "alpha" },
	} {
		t.Run(name, func(t *testing.T) {
			c := newMemoryCluster(t, v1alpha1.DeleteVolumes)
			prepare(c)
			freeze := func(name string, value any) {
				before := fingerprint(value)
				t.Cleanup(func() {
					if fingerprint(value) != before {
						t.Errorf("a later step has changed %s", name)
					}
				})
			}

			r := c.reconciler
			network := state.DecodeNetwork(get(c, alpha.Name, stored.Kind(v1alpha1.Kind)))
			h := r.StepsOf(network.Decoded)
			freeze("the network", network)

			before := c.contents()
			observed, err := h.Observer.Observe(t.Context(), network)
			c.check(err)
			if c.contents() != before {
				t.Error("observe has written to the cluster")
			}
			freeze("the result of observe", observed)

			s, out := h.Bootstrapper.Run(t.Context(), observed)
			if c.contents() == before {
				t.Error("bootstrap has written nothing")
			}
			freeze("the result of bootstrap", s)

			s = h.Resets.Advance(t.Context(), s, out)
			freeze("the result of resets", s)

			d := h.Planner.Plan(s, out)
			freeze("the plan", d)

			h.Writer.Apply(t.Context(), s, d, out)
			freeze("the tested network", out.Tested)

			h.Test.Advance(t.Context(), s, d, out)
			freeze("the outcome", out)

			if _, err = h.Status.Update(t.Context(), s, d, out); !apierrors.IsConflict(err) { // see reconcile
				c.check(err)
			}
		})
	}
}

func TestReconcileMonitorsTheLoadThatApplyFinds(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.startStep(v1alpha1.TestStep{})
	test := get(c, "test", &v1alpha1.PosTest{})

	pod := newPod(func(p *corev1.Pod) {
		p.Name = "load"
		p.Labels = map[string]string{v1alpha1.LabelNetwork: alpha.Name, v1alpha1.LabelTest: test.Name, v1alpha1.LabelTestUID: string(test.UID)}
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "load", Controller: new(true)}}
	})
	c.check(c.client.Create(t.Context(), pod))

	c.reconcile()
	if c.tracked.Load.Pod != string(pod.UID) {
		t.Errorf("the monitor polls the load %+v, want pod %s", c.tracked.Load, pod.UID)
	}
}

// fingerprint prints all that a value refers to, also through pointers and unexported fields.
func fingerprint(value any) string { return fmt.Sprint(appendLeaves(nil, reflect.ValueOf(value))) }

func appendLeaves(leaves []string, v reflect.Value) []string {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.Type() != reflect.TypeFor[*time.Location]() { // it is filled on first use
			leaves = appendLeaves(leaves, v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			leaves = appendLeaves(leaves, v.Field(i))
		}
	case reflect.Slice:
		for i := range v.Len() {
			leaves = appendLeaves(leaves, v.Index(i))
		}
	case reflect.Map:
		first := len(leaves)
		for key, item := range v.Seq2() {
			leaves = append(leaves, fmt.Sprint(key, appendLeaves(nil, item)))
		}
		slices.Sort(leaves[first:])
	default:
		leaves = append(leaves, fmt.Sprint(v))
	}
	return leaves
}
