// Package prometheus_test runs a Prometheus server that scrapes real nodes and a real operator, with
// the alerts and dashboards of the chart. It is a module of its own, because no other part of posnet
// needs Grafana's schemas.
package prometheus_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/kubetest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(kubetest.Main(m))
}

const (
	// suspendedName is a second network, which never runs.
	suspendedName = "sleeper"
	suspendedSpec = `{validators: [{name: alice, stake: 10}], hibernate: true}`

	networkName = "alpha"
	spec        = `
validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}]
builder: {when: "idle >= duration('300ms')", interval: 100ms}
consensus: {minBlockInterval: 0s, proposeTimeout: 1s}
ledger: {blockReward: 0}
staking: {downtime: {windowBlocks: 10, jailBlocks: 1000000}}
disruption: {allowDestructiveTests: true}
`
)

// testEnv is an operator with a running and a suspended network.
type testEnv struct {
	*testing.T
	client       client.Client
	namespace    string
	kubelet      *kubetest.FakeKubelet
	metrics      string // address of the operator's metrics
	stopOperator func()
}

func newTestEnv(t *testing.T) *testEnv {
	c := kubetest.Shared()
	e := &testEnv{T: t, client: c.Client, namespace: c.Namespace(t)}
	e.kubelet = kubetest.StartFakeKubelet(t, c, e.namespace)
	ports, err := freeport.Allocate(1)
	e.check(err)
	t.Cleanup(ports.Release)
	e.metrics = ports.Address(0)
	m, err := controllers.NewManager(c.Config, controllers.Options{
		Image: "posnet.example/node:v1", WatchNamespaces: []string{e.namespace}, MetricsAddress: e.metrics, ProbeAddress: "0",
		Logger: logr.Discard(), PodAddress: e.kubelet.Address,
	})
	e.check(err)
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- m.Start(ctx) }()
	e.stopOperator = func() {
		cancel()
		e.check(<-result)
		result <- nil // for the next call
	}
	t.Cleanup(e.stopOperator)

	e.createNetwork(networkName, spec)
	e.createNetwork(suspendedName, suspendedSpec)
	return e
}

func (e *testEnv) createNetwork(name, spec string) {
	e.Helper()
	n := &unstructured.Unstructured{}
	n.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	n.SetNamespace(e.namespace)
	n.SetName(name)
	var fields map[string]any
	e.check(yaml.Unmarshal([]byte(spec), &fields))
	n.Object["spec"] = fields
	e.check(e.client.Create(e.Context(), n))
}

func (e *testEnv) check(err error) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
}

// awaitCondition waits until a condition in the status of the network is true.
func (e *testEnv) awaitCondition(condition string) {
	e.Helper()
	await.NoError(e, condition+" is true", func() error {
		var n v1alpha1.PosNetwork
		err := e.client.Get(e.Context(), client.ObjectKey{Namespace: e.namespace, Name: networkName}, &n)
		if err == nil && !meta.IsStatusConditionTrue(n.Status.Conditions, condition) {
			err = fmt.Errorf("the conditions are %+v", n.Status.Conditions)
		}
		return err
	})
}

// punish gets carol jailed and dave banned, while their nodes stay healthy. Then carol receives no blocks until heal is called.
func (e *testEnv) punish() (heal func()) {
	e.Helper()
	test := &v1alpha1.PosTest{
		ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: "punish"},
		Spec: v1alpha1.PosTestSpec{Network: networkName, Steps: []v1alpha1.TestStep{
			{Name: "warm up", Until: "height >= 5"},
			{Name: "jail", Withhold: []string{"carol"}, Until: "jailed.carol"},
			{Name: "ban", Equivocate: []string{"dave"}, Until: "banned.dave"},
			{Name: "cut off", Cut: []v1alpha1.TestCut{{To: []string{"carol"}}}, For: metav1.Duration{Duration: 10 * time.Minute}},
		}},
	}
	e.check(e.client.Create(e.Context(), test))
	return func() { e.check(e.client.Delete(e.Context(), test)) }
}

// stopValidator deletes the pod of a validator. While the quota is exceeded, it is not replaced.
func (e *testEnv) stopValidator(name string) {
	e.Helper()
	e.kubelet.InjectFaults(kubetest.Faults{QuotaExceeded: true})
	e.check(e.client.Delete(e.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: networkName + "-" + name + "-0"}}))
}
