//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const study = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: study}
spec:
  validators: [{name: node, stake: 10, replicas: 2}]
  builder: {when: "pool.size >= 1"}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: study}
spec:
  network: study
  load: {rate: 10}
  steps: [{name: measure, until: "load.committed >= 10", for: 2m}]
`

// testExperiment runs an experiment with two runs, and kills the command of another one. It needs a namespace of its own.
func testExperiment(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")
	p := newPlugin(t, w)

	file, csv := filepath.Join(t.TempDir(), "study.yaml"), filepath.Join(t.TempDir(), "results.csv")
	must(t, os.WriteFile(file, []byte(study), 0o600))

	w.awaitDefaultObjects(t)
	before := w.inventory(t)

	out := p.run(t, "test", "-f", file, "--vary", "load.rate=5,10", "--csv", csv)
	rows, err := os.ReadFile(csv)
	must(t, err)
	if strings.Count(string(rows), ",measure,Passed,") != 2 {
		t.Errorf("the rows are\n%s\nand the output is\n%s", rows, out)
	}
	w.awaitInventory(t, before)

	test := killExperiment(t, w, p, file)
	test = awaitObjectWithin(t, w, commandTimeout, &v1alpha1.PosTestList{}, client.ObjectKeyFromObject(test), "a verdict",
		func(now *v1alpha1.PosTest) bool { return now != nil && now.Status.Verdict != "" })
	if test.Status.Verdict != v1alpha1.VerdictPassed || test.Labels[v1alpha1.LabelExperiment] == "" {
		t.Errorf("the test has the labels %v, and the status\n%s", test.Labels, formatTest(test.Status))
	}

	must(t, w.kube.Delete(t.Context(), test)) // as the operator does 15 minutes later
	w.awaitInventory(t, before)
}

// killExperiment kills the command once it has created a network, and returns the test of that network.
func killExperiment(t *testing.T, w *suite, p *plugin, file string) *v1alpha1.PosTest {
	cmd := p.command(t.Context(), "test", "-f", file, "--runs", "2")
	cmd.Stderr = t.Output()
	must(t, cmd.Start())
	defer func() {
		must(t, cmd.Process.Kill()) // the plugin has replaced kubectl in this process
		_ = cmd.Wait()              // it was killed
	}()

	var networks v1alpha1.PosNetworkList
	await.NoErrorWithin(t, testTimeout, "the command creates a network", func() error {
		if err := w.kube.List(t.Context(), &networks, client.InNamespace(w.namespace)); err != nil || len(networks.Items) > 0 {
			return err
		}
		return errors.New("there is none")
	})

	return &v1alpha1.PosTest{Namespace: w.namespace, Name: networks.Items[0].Name}
}

// awaitDefaultObjects waits for those that Kubernetes adds to a new namespace.
func (w *suite) awaitDefaultObjects(t *testing.T) {
	key := func(name string) client.ObjectKey { return client.ObjectKey{Namespace: w.namespace, Name: name} }

	awaitObject(t, w, &corev1.ServiceAccountList{}, key("default"), "it exists", func(a *corev1.ServiceAccount) bool { return a != nil })
	awaitObject(t, w, &corev1.ConfigMapList{}, key("kube-root-ca.crt"), "it exists", func(c *corev1.ConfigMap) bool { return c != nil })
}

// inventory names all objects of the namespace but Events, which expire.
func (w *suite) inventory(t *testing.T) (names []string) {
	cluster := &kubetest.Cluster{Config: w.rest, Client: w.kube}

	for _, o := range cluster.Objects(t, cluster.KindsInUse(t, w.namespace, nil), client.InNamespace(w.namespace)) {
		if o.GetKind() != "Event" {
			names = append(names, o.GetKind()+"/"+o.GetName())
		}
	}
	return names
}

func (w *suite) awaitInventory(t *testing.T, want []string) {
	t.Helper()

	await.NoErrorWithin(t, testTimeout, "the namespace has its earlier objects", func() error {
		if got := w.inventory(t); !slices.Equal(got, want) {
			time.Sleep(time.Second) // an inventory lists each kind
			return fmt.Errorf("it has %v, and had %v", got, want)
		}
		return nil
	})
}
