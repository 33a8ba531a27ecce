//go:build e2e

package e2e

import (
	"flag"
	"os"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/scenarios"
)

var (
	withScenarios    = flag.Bool("scenarios", false, "run TestScenarios")
	scenarioNetworks = flag.Uint("networks", 3, "number of networks that TestScenarios runs at a time")
)

// scenarioPrefix begins the names of the networks of TestScenarios.
const scenarioPrefix = "scenario-"

// TestScenarios checks that the operator reaches the known verdicts.
func TestScenarios(t *testing.T) {
	if !*withScenarios {
		t.Skip("run it with make scenarios-kind")
	}

	w := newSuite(t, clusterOptions{name: clusterName, reuse: os.Getenv("E2E_REUSE") == "1"})
	w.applyDefault(t, w.image.String()) // unlike Helm, this updates any earlier installation
	w.awaitOperator(t, w.image)
	w.runScenarios(t)
}

func (w *suite) runScenarios(t *testing.T) {
	w.deleteScenarios(t) // of an earlier run

	all := scenarios.All()
	queue := make(chan scenarios.Scenario, len(all))
	for _, isExclusive := range []bool{false, true} { // so that each shared network starts once
		for _, s := range all {
			if s.Exclusive == isExclusive {
				queue <- s
			}
		}
	}
	close(queue)

	var wg sync.WaitGroup
	for range max(1, *scenarioNetworks) {
		wg.Go(func() {
			r := &scenarioRunner{suite: w}
			for s := range queue {
				t.Run(s.Name, func(t *testing.T) { r.run(t, s) })
			}
		})
	}
	wg.Wait()

	w.deleteScenarios(t)
}

// deleteScenarios deletes the tests and networks of all scenarios.
func (w *suite) deleteScenarios(t *testing.T) {
	var tests v1alpha1.PosTestList
	must(t, w.kube.List(t.Context(), &tests, client.InNamespace(w.namespace)))
	for _, test := range tests.Items {
		if strings.HasPrefix(test.Spec.Network, scenarioPrefix) {
			must(t, w.kube.Delete(t.Context(), &test))
		}
	}

	var networks v1alpha1.PosNetworkList
	must(t, w.kube.List(t.Context(), &networks, client.InNamespace(w.namespace)))
	for _, n := range networks.Items {
		if strings.HasPrefix(n.Name, scenarioPrefix) {
			w.network(n.Name).delete(t)
		}
	}
}

// scenarioRunner runs scenarios one after another, with one network at a time.
type scenarioRunner struct {
	*suite
	current    *network // nil: none yet
	isReusable bool     // current has the common spec, and no scenario went wrong on it
}

func (r *scenarioRunner) run(t *testing.T, s scenarios.Scenario) {
	defer func() { r.isReusable = !t.Failed() && !s.Exclusive }()
	if s.Exclusive || !r.isReusable {
		r.replaceNetwork(t, s)
	}

	test := &unstructured.Unstructured{}
	must(t, test.UnmarshalJSON(s.TestJSON(r.current.key.Name)))
	test.SetNamespace(r.namespace)
	if err := r.kube.Create(t.Context(), test); err != nil {
		must(t, s.CheckRefusal(err))
		return
	}

	finished := awaitObjectWithin(t, r.suite, s.Timeout(), &v1alpha1.PosTestList{}, client.ObjectKeyFromObject(test), "a verdict",
		func(now *v1alpha1.PosTest) bool { return now != nil && now.Status.Verdict != "" })
	if err := s.Check(&finished.Status); err != nil {
		t.Errorf("%v\n%s", err, formatTest(finished.Status))
	}
}

func (r *scenarioRunner) replaceNetwork(t *testing.T, s scenarios.Scenario) {
	if r.current != nil {
		r.current.delete(t)
	}

	r.current = r.network(scenarioPrefix + rand.String(5))
	r.current.apply(t, string(s.NetworkJSON(r.current.key.Name)))
	r.current.awaitCondition(t, v1alpha1.ConditionReady, metav1.ConditionTrue)
}
