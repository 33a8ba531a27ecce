package gitops_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/test/kubetest"
)

// readSnapshots returns the PosSnapshot of the manual's recipe, and a copy without its annotations, which a tool must delete.
func readSnapshots(t *testing.T, namespace string) (recipe, bare *unstructured.Unstructured) {
	t.Helper()
	page, err := os.ReadFile(root + "docs/reset.md")
	check(t, err)

	block := regexp.MustCompile("apiVersion: .*\nkind: PosSnapshot\n[^`]*").Find(page)
	recipe, err = utils.ReadObject(strings.NewReader(string(block)))
	check(t, err)
	recipe.SetNamespace(namespace)

	bare = recipe.DeepCopy()
	bare.SetName("bare")
	bare.SetAnnotations(nil)

	return recipe, bare
}

func TestSnapshotSurvivesHelmsRollback(t *testing.T) {
	e := newTestEnv(t)
	h := newHelm(e)
	recipe, bare := readSnapshots(t, e.namespace)

	spec := fields{"validators": validators(10), "builder": fields{"when": "idle >= duration('1s')", "interval": "250ms"}}
	check(t, h.deploy(spec))
	old := e.await("there is a block", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > 0 }).Status.NetworkID

	t.Log("one upgrade saves and resets, and is rolled back when the chain is gone")
	spec["reset"] = fields{"networkId": old, "afterSnapshot": recipe.GetName()}
	check(t, h.upgrade(fields{"spec": spec, "objects": []any{recipe.Object, bare.Object}}))
	e.await("there is a new chain", func(n *v1alpha1.PosNetwork) bool { return n.Status.NetworkID != old })
	check(t, h.rollBack())
	next := e.awaitReady().Status.NetworkID

	if err := e.client.Get(t.Context(), client.ObjectKeyFromObject(bare), bare); !apierrors.IsNotFound(err) {
		t.Fatalf("the rollback has not deleted the snapshot without annotations: %v", err)
	}

	var saved v1alpha1.PosSnapshot
	check(t, e.client.Get(t.Context(), client.ObjectKeyFromObject(recipe), &saved))
	check(t, e.client.Get(t.Context(), client.ObjectKey{Namespace: e.namespace, Name: "posnet-snapshot-" + saved.Name}, &corev1.ConfigMap{}))
	if saved.Status.NetworkID != old {
		t.Fatalf("the snapshot has saved the chain %q, want %s", saved.Status.NetworkID, old)
	}

	t.Log("a chain can start with its accounts")
	spec["reset"] = fields{"networkId": next, "snapshot": saved.Name}
	check(t, h.deploy(spec))
	e.await("there is a third chain", func(n *v1alpha1.PosNetwork) bool { return n.Status.NetworkID != next })
	e.awaitReady()
}

func TestSnapshotSurvivesFluxsPruning(t *testing.T) {
	c := kubetest.Shared()
	manager := newFluxManager(c.Client)
	recipe, bare := readSnapshots(t, c.Namespace(t))

	options := ssa.DefaultDeleteOptions()
	options.Exclusions = map[string]string{fluxGroup + "/prune": "disabled"}

	for snapshot, want := range map[*unstructured.Unstructured]ssa.Action{recipe: ssa.SkippedAction, bare: ssa.DeletedAction} {
		_, err := reconcile(t, manager, snapshot)
		check(t, err)

		change, err := manager.Delete(t.Context(), snapshot, options)
		check(t, err)
		if change.Action != want {
			t.Errorf("%s is %s, want %s", change.Subject, change.Action, want)
		}
	}
}
