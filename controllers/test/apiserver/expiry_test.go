package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var experimentLabels = map[string]string{v1alpha1.LabelExperiment: "study"}

// createFinishedTest creates a test that the operator refuses, and waits for its verdict. Its network has the same name.
func (r *testEnv) createFinishedTest(name string, labels map[string]string) *v1alpha1.PosTest {
	r.t.Helper()

	test := &v1alpha1.PosTest{ObjectMeta: r.objectMeta(name)}
	test.Labels = labels
	test.Spec = v1alpha1.PosTestSpec{Network: name, Always: "altitude > 1"}
	if err := r.client.Create(r.t.Context(), test); err != nil {
		r.t.Fatal(err)
	}

	r.awaitVerdict(name, v1alpha1.VerdictError, "altitude")
	return test
}

func (r *testEnv) awaitDeletion(o client.Object) {
	r.t.Helper()
	await.NoError(r.t, fmt.Sprintf("%T %s is deleted", o, o.GetName()), func() error {
		if r.exists(o) {
			return errors.New("it exists")
		}
		return nil
	})
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)
	ordinary := r.createFinishedTest("ordinary", nil)
	first := r.createFinishedTest("first", experimentLabels)
	r.clock.Step(2 * time.Second)
	second := r.createFinishedTest("second", experimentLabels)

	// The first test expires while no operator runs. The second one has a second left.
	r.stop()
	r.clock.Step(15*time.Minute - time.Second)
	r.startOperator()
	r.awaitDeletion(first)
	if !r.exists(second) {
		t.Fatal("a test is deleted before its time")
	}

	r.clock.Step(time.Hour) // no object changes, so only the operator's timer can notice this
	r.awaitDeletion(second)
	if !r.exists(ordinary) {
		t.Error("a test without the label is deleted")
	}
}

// The role of an earlier release lacks the right to delete tests.
func TestRefusedExpiry(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)

	var refusals atomic.Int64
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodDelete && strings.Contains(q.URL.Path, "/postests/") {
			refusals.Add(1)
			return http.StatusForbidden
		}
		return 0
	})
	test := r.createFinishedTest("run", experimentLabels)
	r.ageTest("run", "completionTime")
	await.NoError(t, "the deletion is retried", func() error {
		if n := refusals.Load(); n < 3 {
			return fmt.Errorf("there were %d attempts", n)
		}
		return nil
	})

	r.reconcile("run")
	if delays := r.queue.backoffDelays(); len(delays) > 0 {
		t.Errorf("the reconciles of the network fail, with the delays %v", delays)
	}

	r.requests.setFailure(nil)
	r.awaitDeletion(test)
}

func TestExpiryDeletesTheTemporaryNetwork(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	test := r.createFinishedTest("run", experimentLabels)

	n := manifest(t, r.namespace, "run", singleValidator+"  storage: {whenDeleted: Delete}\n")
	n.SetLabels(experimentLabels)
	n.SetOwnerReferences([]metav1.OwnerReference{
		{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.TestKind, Name: test.Name, UID: test.UID},
	})
	if err := r.client.Create(t.Context(), n); err != nil {
		t.Fatal(err)
	}
	r.awaitReady("run")

	r.ageTest("run", "completionTime")
	await.NoError(t, "nothing of the run is left", func() error {
		for kind := range state.ObjectKinds() {
			gvk, err := r.client.GroupVersionKindFor(kind)
			if err != nil {
				return err
			}

			list := &metav1.PartialObjectMetadataList{}
			list.SetGroupVersionKind(gvk)
			if err := r.client.List(t.Context(), list, client.InNamespace(r.namespace)); err != nil {
				return err
			}
			if len(list.Items) > 0 {
				return fmt.Errorf("%s %s exists", gvk.Kind, list.Items[0].Name)
			}
		}
		return nil
	})
	r.awaitDeletion(n)

	await.NoError(t, "the metrics of the run are gone", func() error {
		families, err := crmetrics.Registry.Gather()
		for _, family := range families {
			if strings.Contains(family.String(), strconv.Quote(r.namespace)) {
				return fmt.Errorf("%s has a series", family.GetName())
			}
		}
		return err
	})
}
