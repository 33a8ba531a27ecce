package apiserver

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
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

// backUpAndDelete returns a backup, and leaves an empty namespace without an operator.
func (r *testEnv) backUpAndDelete() []unstructured.Unstructured {
	r.t.Helper()

	r.stop()
	backup := r.backUp()
	for _, o := range backup {
		if o.GetAPIVersion() == v1alpha1.GroupVersion.String() {
			r.delete(o.DeepCopy())
		}
	}
	await.NoError(r.t, "the namespace is empty", func() error {
		if left := len(r.backUp()) + len(r.pods("alpha")); left > 0 {
			return fmt.Errorf("it has %d objects", left)
		}
		return nil
	})

	return backup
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

	backup := r.backUpAndDelete()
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

	r.awaitEvent("alpha", "Normal ChainContinued")
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "False ChainContinued")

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

// restoreKinds restores the objects of some kinds, in that order. Claims get empty volumes.
func (r *testEnv) restoreKinds(backup []unstructured.Unstructured, kinds ...string) {
	r.t.Helper()
	for _, kind := range kinds {
		for _, o := range backup {
			if o.GetKind() == kind {
				r.create(r.newCopy(&o, o.GetName()))
			}
		}
	}
}

func (r *testEnv) readFirstBlock(network, validator string) error {
	c, err := r.dial(network, validator)
	if err != nil {
		return err
	}
	defer c.Close()

	_, err = c.Block(r.t.Context(), 1, nodeclient.BlockArgs{})
	return err
}

// awaitLoss also checks that the network was never reported as continued.
func (r *testEnv) awaitLoss(network string) {
	r.t.Helper()
	r.await(network, "the loss is reported", func(n *v1alpha1.PosNetwork) bool {
		if isReady(n) {
			r.t.Fatalf("the lost chain is ready: %s", formatStatus(n))
		}
		return hasCondition(n, v1alpha1.ConditionChainLost, "True ChainLost") && hasCondition(n, v1alpha1.ConditionStalled, "True ChainLost")
	})

	r.awaitEvent(network, "Warning ChainLost")
	if events := strings.Join(r.events(network), "\n"); strings.Contains(events, "ChainContinued") {
		r.t.Errorf("the lost chain is reported as continued:\n%s", events)
	}
}

// awaitHold waits until a validator without blocks refuses to begin the chain again.
func (r *testEnv) awaitHold(network, validator string) {
	r.t.Helper()
	await.NoError(r.t, validator+" waits for the lost blocks", func() error {
		c, err := r.dial(network, validator)
		if err != nil {
			return err
		}
		defer c.Close()

		status, err := c.Status(r.t.Context())
		if status.Height > 0 || status.Voting {
			r.t.Fatalf("%s votes on a second chain, at height %d", validator, status.Height)
		}
		if err == nil && (status.Ready || !strings.Contains(status.Warning, v1alpha1.ConditionChainLost)) {
			return fmt.Errorf("ready is %t, and the warning is %q", status.Ready, status.Warning)
		}
		return err
	})
}

const acknowledgeCommand = `(kubectl annotate [^;\s]+(?: [^;\s]+)*? \S+=\S+Z)`

// Velero restores the pods before the network, so they run before the operator sees them.
func TestRestoreWithoutData(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	r.startRealTimeOperator()
	r.apply("alpha", singleValidator+activeBuilder+"  storage: {whenDeleted: Delete}\n")
	r.await("alpha", "there is a block", hasBlock)

	pod := r.pods("alpha")["alice"]
	backup := r.backUpAndDelete()
	r.startRealTimeOperator()

	r.restoreKinds(backup, "PersistentVolumeClaim", "Secret", "ConfigMap", "ServiceAccount")
	restored := &corev1.Pod{ObjectMeta: r.objectMeta(pod.Name), Spec: pod.Spec}
	restored.Labels = pod.Labels
	restored.Annotations = pod.Annotations
	restored.Spec.NodeName = ""
	r.create(restored)
	r.awaitHold("alpha", "alice")

	r.restoreKinds(backup, "PodDisruptionBudget", v1alpha1.Kind, "StatefulSet")
	r.awaitLoss("alpha")
	r.awaitHold("alpha", "alice")

	s.followStatus("alpha", acknowledgeCommand)
	r.awaitReady("alpha")
	await.NoError(t, "the chain has begun again", func() error { return r.readFirstBlock("alpha", "alice") })
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "False Acknowledged")
}

// A backup of 0.6.0 has no record of the blocks, and an idle chain gets no new ones.
func TestRestoreOfAnEarlierReleaseWithoutData(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	r.startRealTimeOperator()
	r.apply("alpha", singleValidator+activeBuilder+"  storage: {whenDeleted: Delete}\n")
	lost := r.await("alpha", "there is a block", hasBlock).Status.NetworkID
	r.apply("alpha", singleValidator+idleBuilder+"  storage: {whenDeleted: Delete}\n  hibernate: true\n")
	r.awaitCondition("alpha", v1alpha1.ConditionReady, "True Hibernated")

	backup := r.backUpAndDelete()
	r.startRealTimeOperator()
	for _, o := range backup {
		unstructured.RemoveNestedField(o.Object, "metadata", "annotations", v1alpha1.AnnotationChainRecord)
	}
	r.restoreKinds(backup, "PersistentVolumeClaim", "Secret", "ConfigMap", "ServiceAccount", v1alpha1.Kind)
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "Unknown Unverified")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	r.awaitLoss("alpha")
	r.awaitHold("alpha", "alice")

	s.run(s.awaitAdvice("alpha", `(kubectl posnet reset -n \S+ alpha)`) + " --yes")
	if n := r.awaitReady("alpha"); n.Status.NetworkID == lost || meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionChainLost) != nil {
		t.Errorf("the reset has left the loss: %s", formatStatus(n))
	}
}

func TestReplacingEachVolumeKeepsTheChain(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.await("alpha", "it is ready, and has a block", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && hasBlock(n) })

	for _, name := range []string{"bob", "alice"} {
		old := r.pods("alpha")[name].UID
		r.deleteVolume("alpha", name)
		await.NoError(t, name+" has the first block on a new volume", func() error {
			if pod := r.pods("alpha")[name]; pod == nil || pod.UID == old {
				return errors.New("there is no new pod")
			}
			return r.readFirstBlock("alpha", name)
		})
		r.awaitReady("alpha")
	}

	height := r.get("alpha").Status.Height
	n := r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && n.Status.Height > height })
	if meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionChainLost) != nil {
		t.Errorf("the status is %s", formatStatus(n))
	}
}
