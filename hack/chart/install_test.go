package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(testkube.Main(m))
}

// enterRepository changes to the top directory, whose files Helm and kustomize read.
func enterRepository(t *testing.T) {
	t.Helper()

	suitetest.DependOnSources(t, "charts", "config", "hack")
	t.Chdir("../..")
}

// manifests returns the objects of config/default.
func manifests(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	out, err := runTool(t.Context(), "kustomize", "build", "config/default")
	if err != nil {
		t.Fatal(err)
	}
	var list []*unstructured.Unstructured
	for _, o := range parseObjects(t, out) {
		list = append(list, &unstructured.Unstructured{Object: o})
	}
	return list
}

// helm runs helm with a cluster and returns its error.
func helm(t *testing.T, kubeconfig string, args ...string) error {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // cleanups use helm, too
	_, err := runTool(ctx, "helm", append(args, "--kubeconfig", kubeconfig)...)
	return err
}

// install installs the chart in the shared cluster until the test ends.
func install(t *testing.T, values string) {
	t.Helper()

	config := testkube.Shared().Kubeconfig(t)
	err := helm(t, config, "install", "posnet", chartDir, "--namespace", namespace, "--create-namespace",
		"--set", "crd.install=false,"+values)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := helm(t, config, "uninstall", "posnet", "--namespace", namespace, "--ignore-not-found"); err != nil {
			t.Error(err)
		}
	})
}

// uninstall deletes the objects of config/default, except the CustomResourceDefinition and the
// namespace, which an API server without controllers cannot delete.
func uninstall(t *testing.T, c client.Client) {
	t.Helper()
	for _, o := range manifests(t) {
		if kind := o.GetKind(); kind == "CustomResourceDefinition" || kind == "Namespace" {
			continue
		}
		if err := c.Delete(t.Context(), o); client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
	}
}

var advisedFlag = regexp.MustCompile(`--force-[a-z]+`)

// Helm can take over objects that "kubectl apply -k" created. Server-side apply
// reports a conflict if the chart omits a field that the API server has defaulted.
func TestHelmTakesOverKustomize(t *testing.T) {
	enterRepository(t)
	c := testkube.Shared()
	defer uninstall(t, c.Client)
	list := manifests(t)
	for _, first := range []bool{true, false} { // the namespace first
		for _, o := range list {
			if (o.GetKind() == "Namespace") != first {
				continue
			}
			// like kubectl
			err := c.Client.Create(t.Context(), o.DeepCopy(), client.FieldOwner("kubectl-client-side-apply"))
			if err != nil && !apierrors.IsAlreadyExists(err) {
				t.Fatalf("%s %s: %v", o.GetKind(), o.GetName(), err)
			}
		}
	}
	config := c.Kubeconfig(t)
	release := []string{"posnet", chartDir, "--namespace", namespace, "--kubeconfig", config}
	notes, err := runTool(t.Context(), "helm", append([]string{"install", "--take-ownership"}, release...)...)
	if err != nil {
		t.Errorf("helm install: %v", err)
	}

	// kubectl still shares the image, so an upgrade needs the flag that the notes advise.
	upgrade := append([]string{"upgrade", "--set", "image.tag=v2"}, advisedFlag.FindAllString(notes, -1)...)
	if _, err := runTool(t.Context(), "helm", append(upgrade, release...)...); err != nil {
		t.Errorf("helm upgrade: %v", err)
	}
	if err := helm(t, config, "uninstall", "posnet", "--namespace", namespace); err != nil {
		t.Error(err)
	}
}

// The kustomization can be applied to what Helm installed.
func TestKustomizeTakesOverHelm(t *testing.T) {
	enterRepository(t)
	c := testkube.Shared()
	defer uninstall(t, c.Client)
	config := c.Kubeconfig(t)
	if err := helm(t, config, "install", "posnet", chartDir, "--namespace", namespace, "--create-namespace", "--take-ownership"); err != nil {
		t.Fatal(err)
	}
	for _, o := range manifests(t) {
		if err := c.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("kubectl")); err != nil {
			t.Errorf("%s %s: %v", o.GetKind(), o.GetName(), err)
		}
	}
	if err := helm(t, config, "uninstall", "posnet", "--namespace", namespace); err != nil {
		t.Error(err)
	}
}

// Two operators can be installed for different namespaces, and not for the same one.
func TestOperatorsOfDifferentNamespaces(t *testing.T) {
	enterRepository(t)
	c := testkube.Shared()
	config := c.Kubeconfig(t)
	games, labs := c.Namespace(t), c.Namespace(t)
	installFor := func(watched string, args ...string) error {
		own := c.Namespace(t)
		args = append([]string{"install", "posnet", chartDir, "--namespace", own, "--set", "watchNamespaces={" + watched + "}"}, args...)
		err := helm(t, config, args...)
		t.Cleanup(func() { helm(t, config, "uninstall", "posnet", "--namespace", own) })
		return err
	}
	if err := installFor(games, "--take-ownership"); err != nil {
		t.Fatalf("the first: %v", err)
	}
	if err := installFor(labs, "--set", "crd.install=false"); err != nil {
		t.Errorf("the second: %v", err)
	}
	if err := installFor(labs, "--set", "crd.install=false"); err == nil || !strings.Contains(err.Error(), "posnet-networks") {
		t.Errorf("a second operator for the same namespace: got %v, want a conflict of the Role posnet-networks", err)
	}
}

// goldenObjects returns the objects that the operator creates for the quickstart network.
func goldenObjects(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("controllers/resources/testdata/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimPrefix(string(text), "---\n"), "\n---\n")
}

// expectError returns nil if an error contains words, and otherwise what is wrong.
func expectError(err error, words string) error {
	if err == nil || !strings.Contains(err.Error(), words) {
		return fmt.Errorf("got %v, want an error with %q", err, words)
	}
	return nil
}
