package gitops_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fluxcd/pkg/ssa/utils"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// readSnapshot returns the PosSnapshot of the manual's recipe.
func readSnapshot(t *testing.T, namespace string) *unstructured.Unstructured {
	t.Helper()

	blocks := manualtest.Read(t, root+"docs/reset.md").Select("PosSnapshot", func(b manualtest.Block) bool {
		return strings.Contains(b.Code, "\nkind: PosSnapshot\n")
	})
	recipe, err := utils.ReadObject(strings.NewReader(blocks[0].Code))
	check(t, err)
	recipe.SetNamespace(namespace)

	return recipe
}

func TestAccountsSurviveHelmsRollback(t *testing.T) {
	e := newTestEnv(t)
	h := newHelm(e)
	recipe := readSnapshot(t, e.namespace)

	// No reset waits for this snapshot. Its ConfigMap shows when the garbage collector has acted on the rollback.
	other := recipe.DeepCopy()
	other.SetName("other")

	spec := fields{"validators": validators(10), "builder": fields{"when": "idle >= duration('1s')", "interval": "250ms"}}
	check(t, h.deploy(spec))
	old := e.await("there is a block", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > 0 }).Status.NetworkID

	t.Log("one upgrade saves and resets, and is rolled back when the chain is gone")
	spec["reset"] = fields{"networkId": old, "afterSnapshot": recipe.GetName()}
	check(t, h.upgrade(fields{"spec": spec, "objects": []any{recipe.Object, other.Object}}))
	e.await("there is a new chain", func(n *v1alpha1.PosNetwork) bool { return n.Status.NetworkID != old })
	saved := e.awaitSaved(recipe.GetName())
	e.awaitSaved(other.GetName())

	check(t, h.rollBack())
	next := e.awaitReady().Status.NetworkID
	e.awaitDeleted(recipe.GetName(), &v1alpha1.PosSnapshot{})
	e.awaitDeleted(v1alpha1.SnapshotConfigMap(other.GetName()), &corev1.ConfigMap{})

	t.Log("a new PosSnapshot has the old accounts, and does not take them with it either")
	for range 2 {
		e.program("kubectl").MustRun(e, "delete", "possnapshot", recipe.GetName(), "--ignore-not-found", "--cascade=foreground")
		check(t, e.client.Create(t.Context(), recipe.DeepCopy()))
		if got := e.awaitSaved(recipe.GetName()); got.NetworkID != old || got.AccountsHash != saved.AccountsHash {
			t.Fatalf("the snapshot has %+v, want %+v of the chain %s", got, saved, old)
		}
	}

	t.Log("a chain can start with them")
	spec["reset"] = fields{"networkId": next, "snapshot": recipe.GetName()}
	check(t, h.deploy(spec))
	e.await("there is a third chain", func(n *v1alpha1.PosNetwork) bool { return n.Status.NetworkID != next })
	e.awaitReady()
}

func (e *testEnv) awaitSaved(name string) v1alpha1.PosSnapshotStatus {
	e.Helper()

	var s v1alpha1.PosSnapshot
	await.NoError(e, "the snapshot is saved", func() error {
		if err := e.client.Get(e.Context(), client.ObjectKey{Namespace: e.namespace, Name: name}, &s); err != nil || s.Status.Hash == "" {
			return fmt.Errorf("it has the status %+v: %w", s.Status, err)
		}
		return nil
	})
	return s.Status
}

func (e *testEnv) awaitDeleted(name string, o client.Object) {
	e.Helper()

	await.NoError(e, name+" is deleted", func() error {
		if err := e.client.Get(e.Context(), client.ObjectKey{Namespace: e.namespace, Name: name}, o); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it may still exist: %w", err)
		}
		return nil
	})
}
