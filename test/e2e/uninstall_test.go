//go:build e2e

package e2e

import (
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/hack/cluster"
	"github.com/posnet/posnet/internal/basics/release"
)

// testUninstall uninstalls the chart. The custom resource definition and the networks are retained,
// and an operator installed from config/default manages them.
func testUninstall(t *testing.T, w *suite) {
	n := w.quickstart(t)
	before := n.podIncarnations(t)
	operator := w.operatorPod(t).Spec.Containers[0].Image
	_, err := w.cluster.Helm(t.Context(), "uninstall", cluster.Release, "--namespace", operatorNamespace, "--wait")
	must(t, err)
	var crd apiextensionsv1.CustomResourceDefinition
	must(t, w.kube.Get(t.Context(), crdKey, &crd))
	height := n.awaitBlocks(t, "alice", 1)

	w.applyDefault(t, operator)
	n.awaitHeight(t, int64(height))
	n.awaitRunning(t)
	n.checkPodsNotRestarted(t, before)
}

// applyDefault applies config/default with another image.
func (w *suite) applyDefault(t *testing.T, image string) {
	t.Helper()
	text, err := w.host.Kustomize(t.Context(), "config", "default")
	must(t, err)
	const released = "posnet/posnet:" + release.Version
	if strings.Count(text, released) != 2 {
		t.Fatalf("config/default must contain the image %s twice, for the operator and the networks:\n%s", released, text)
	}
	for _, one := range strings.Split(strings.ReplaceAll(text, released, image), "\n---\n") {
		var object unstructured.Unstructured
		must(t, yaml.Unmarshal([]byte(one), &object.Object))
		must(t, w.kube.Apply(withTimeout(t, testTimeout), client.ApplyConfigurationFromUnstructured(&object), client.FieldOwner("kubectl"), client.ForceOwnership))
	}
}
