package gitops_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/kubetest"
)

const fluxGroup = "kustomize.toolkit.fluxcd.io"

// flux calls Flux's library as its controller does for a Kustomization with "wait: true".
type flux struct {
	env     *testEnv
	manager *ssa.ResourceManager
	commits []*unstructured.Unstructured
}

func newFlux(e *testEnv) *flux { return &flux{env: e, manager: newFluxManager(e.client)} }

func newFluxManager(c client.Client) *ssa.ResourceManager {
	poller := polling.NewStatusPoller(c, c.RESTMapper(), polling.Options{})
	return ssa.NewResourceManager(c, poller, ssa.Owner{Field: "kustomize-controller", Group: fluxGroup})
}

// fluxOptions make Flux take over, and so remove, the fields that kubectl has written.
func fluxOptions() ssa.ApplyOptions {
	o := ssa.DefaultApplyOptions()
	o.ForceSelector = map[string]string{fluxGroup + "/force": "enabled"}
	o.Cleanup.FieldManagers = []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
		{Name: "before-first-apply", OperationType: metav1.ManagedFieldsOperationUpdate},
	}
	return o
}

func newObject(t *testing.T, kind, namespace string, spec fields) *unstructured.Unstructured {
	t.Helper()
	text, err := yaml.Marshal(fields{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       kind,
		"metadata":   fields{"namespace": namespace, "name": networkName},
		"spec":       spec,
	})
	check(t, err)

	o, err := utils.ReadObject(strings.NewReader(string(text)))
	check(t, err)
	return o
}

// reconcile is one run of Flux for one object.
func reconcile(t *testing.T, m *ssa.ResourceManager, o *unstructured.Unstructured) (ssa.Action, error) {
	t.Helper()
	objects := []*unstructured.Unstructured{o.DeepCopy()}
	check(t, normalize.UnstructuredList(objects))
	m.SetOwnerLabels(objects, "testnet", "flux-system")

	changes, err := m.ApplyAll(t.Context(), objects, fluxOptions())
	if err != nil {
		return ssa.UnknownAction, err
	}
	return changes.Entries[0].Action, nil
}

func (f *flux) deploy(spec fields) error {
	return f.commit(newObject(f.env.T, v1alpha1.Kind, f.env.namespace, spec))
}

func (f *flux) rollBack() error { return f.commit(f.commits[len(f.commits)-2]) }

func (f *flux) commit(o *unstructured.Unstructured) error {
	f.commits = append(f.commits, o)
	_, err := reconcile(f.env.T, f.manager, o)
	return err
}

// awaitSuccess fails as soon as Flux sees a failure. It also fails if the next run of Flux would find a drift.
func (f *flux) awaitSuccess() error {
	last := f.commits[len(f.commits)-1]
	options := ssa.WaitOptions{Interval: 200 * time.Millisecond, Timeout: await.Timeout, FailFast: true}
	if err := f.manager.Wait([]*unstructured.Unstructured{last}, options); err != nil {
		return err
	}

	action, err := reconcile(f.env.T, f.manager, last)
	if action != ssa.UnchangedAction {
		return errors.Join(err, fmt.Errorf("after the next run of Flux, the network is %s", action))
	}
	return nil
}

// The manual advises this annotation for a test, whose spec is immutable.
func TestFluxReplacesAnAnnotatedTest(t *testing.T) {
	c := kubetest.Shared()
	namespace := c.Namespace(t)

	for _, until := range []string{"height >= 1", "height >= 2"} {
		test := newObject(t, "PosTest", namespace, fields{"network": networkName, "steps": []any{fields{"name": "grow", "until": until}}})
		test.SetAnnotations(map[string]string{fluxGroup + "/force": "enabled"})

		action, err := reconcile(t, newFluxManager(c.Client), test)
		if action != ssa.CreatedAction {
			t.Fatalf("the test until %s is %s, want a new one: %v", until, action, err)
		}
	}
}

// With a CustomResourceDefinition, Kubernetes would delete all its objects.
func TestFluxPrunesNoCRD(t *testing.T) {
	definitions, err := utils.ReadObjects(strings.NewReader(crd.PosNetworks + crd.PosSnapshots + crd.PosTests))
	check(t, err)

	options := ssa.DefaultDeleteOptions()
	options.Exclusions = map[string]string{fluxGroup + "/prune": "disabled"}
	changes, err := newFluxManager(client.NewDryRunClient(kubetest.Shared().Client)).DeleteAll(t.Context(), definitions, options)
	check(t, err)

	for _, change := range changes.Entries {
		if change.Action != ssa.SkippedAction {
			t.Errorf("%s is %s", change.Subject, change.Action)
		}
	}
	if len(changes.Entries) != len(definitions) || len(definitions) == 0 {
		t.Errorf("Flux has considered %d of %d definitions", len(changes.Entries), len(definitions))
	}
}
