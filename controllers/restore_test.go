package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/test/await"
)

// backUp returns the objects of the namespace, in the order of a restore.
func (r *testEnv) backUp() []unstructured.Unstructured {
	r.t.Helper()
	var objects []unstructured.Unstructured
	for _, kind := range []string{
		"v1 PersistentVolumeClaim", "v1 Secret", "v1 ConfigMap", "v1 ServiceAccount", "policy/v1 PodDisruptionBudget",
		"apps/v1 StatefulSet", "posnet.dev/v1alpha1 PosNetwork", "posnet.dev/v1alpha1 PosSnapshot",
		"posnet.dev/v1alpha1 PosTest",
	} {
		version, name, _ := strings.Cut(kind, " ")
		list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": version, "kind": name + "List"}}
		if err := r.client.List(r.t.Context(), list, client.InNamespace(r.namespace)); err != nil {
			r.t.Fatal(err)
		}
		objects = append(objects, list.Items...)
	}
	return objects
}

// newCopy returns an object as Velero creates it: without UID, owners and status.
func (r *testEnv) newCopy(saved *unstructured.Unstructured, name string) *unstructured.Unstructured {
	o := saved.DeepCopy()
	delete(o.Object, "status")
	o.Object["metadata"] = map[string]any{"namespace": r.namespace, "name": name}
	o.SetLabels(saved.GetLabels())
	o.SetAnnotations(saved.GetAnnotations())
	return o
}

// restore creates a copy of an object. A claim gets the content of its volume back.
func (r *testEnv) restore(saved *unstructured.Unstructured, name string) {
	r.t.Helper()
	o := r.newCopy(saved, name)
	r.create(o)

	if o.GetKind() == "PersistentVolumeClaim" {
		r.kubelet.RestoreVolume(saved.GetUID(), o.GetUID())
	}
}

// A restored network continues its chain, snapshots keep their content, and tests do not run again.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+activeBuilder+"  storage: {whenDeleted: Delete}\n")
	r.await("alpha", "there is a block", hasBlock)
	r.createSnapshot("one", "alpha")
	snapshot := r.awaitSnapshot("one", "True Saved").Status
	r.createTest("passed", `
  network: alpha
  steps: [{name: one, apply: {validators: [{name: alice, stake: 2}]}, until: "blocks >= 1"}]`)
	r.awaitVerdict("passed", v1alpha1.VerdictPassed, "")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Stake = 3 })
	head := r.awaitReady("alpha").Status
	r.createTest("interrupted", "  network: alpha\n  steps: [{name: one, for: 1h}]\n")
	r.awaitTest("interrupted", "it runs", isInStep("one"))

	r.stop()
	backup := r.backUp()
	for _, o := range backup {
		if o.GetAPIVersion() == v1alpha1.GroupVersion.String() {
			r.delete(o.DeepCopy())
		}
	}
	await.NoError(t, "the namespace is empty", func() error {
		if left := len(r.backUp()) + len(r.pods("alpha")); left > 0 {
			return fmt.Errorf("it has %d objects", left)
		}
		return nil
	})
	r.startOperator()

	passed := &backup[len(backup)-1]
	r.restore(passed, "passed")
	r.awaitVerdict("passed", v1alpha1.VerdictError, "on a chain that is not in this namespace")
	r.delete(passed.DeepCopy())

	for _, o := range backup {
		r.restore(&o, o.GetName())
	}
	r.awaitVerdict("passed", v1alpha1.VerdictPassed, "restored copy")
	r.awaitVerdict("interrupted", v1alpha1.VerdictError, "did not run to its end")
	if got := r.awaitSnapshot("one", "True Saved").Status; got.Hash != snapshot.Hash {
		t.Errorf("the snapshot is %+v, was %+v", got, snapshot)
	}
	if n := r.awaitReady("alpha"); n.Generation != 1 || !metav1.IsControlledBy(r.statefulSet("alpha", "alice"), n) {
		t.Errorf("the network was edited, or does not own its StatefulSet: %s", formatStatus(n))
	}

	if events := strings.Join(r.events("alpha"), "\n"); strings.Contains(events, "ChainPaused") {
		t.Errorf("the restore has begun a rollout:\n%s", events)
	}

	c, err := r.dial("alpha", "alice")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if b, err := c.Block(t.Context(), head.Height, nodeclient.BlockArgs{}); err != nil || b.Hash.String() != head.HeadHash {
		t.Errorf("block %d is %+v, was %s: %v", head.Height, b, head.HeadHash, err)
	}

	r.restore(passed, "renamed")
	r.awaitVerdict("renamed", v1alpha1.VerdictPassed, "all steps passed")
}
