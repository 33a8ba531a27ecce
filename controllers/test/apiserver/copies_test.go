package apiserver

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

type object = unstructured.Unstructured

func describe(o *object) string { return o.GetKind() + " " + o.GetName() }

// withoutIdentity returns an object without its owner and what the cluster has assigned to it.
func withoutIdentity(o *object) *object {
	saved := o.DeepCopy()
	saved.Object["metadata"] = map[string]any{"namespace": o.GetNamespace(), "name": o.GetName()}
	saved.SetLabels(o.GetLabels())
	saved.SetAnnotations(o.GetAnnotations())

	delete(saved.Object, "status")
	unstructured.RemoveNestedField(saved.Object, "spec", "nodeName")
	if ip, _, _ := unstructured.NestedString(saved.Object, "spec", "clusterIP"); ip != "None" {
		unstructured.RemoveNestedField(saved.Object, "spec", "clusterIP")
		unstructured.RemoveNestedField(saved.Object, "spec", "clusterIPs")
	}
	return saved
}

// messagesOf returns the reasons and messages of a status.
func messagesOf(n *v1alpha1.PosNetwork) (text string) {
	for _, c := range n.Status.Conditions {
		text += c.Reason + ": " + c.Message + "\n"
	}
	for _, v := range n.Status.ValidatorStatuses {
		text += v.CannotRestart + "\n"
	}
	return text
}

// objectsOf returns all objects with the label of a network.
func (r *testEnv) objectsOf(network string) []*object {
	labels := client.MatchingLabels{v1alpha1.LabelNetwork: network}
	kinds := testkube.Shared().KindsInUse(r.t, r.namespace, labels)

	return testkube.Shared().Objects(r.t, kinds, client.InNamespace(r.namespace), labels)
}

// Copies with the labels of their originals, with and without the owner, survive pruning, a new genesis and the deletion
// of an empty chain. They delay none of these.
func TestCopiesSurvive(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.applyWithoutImage("alpha", twoValidators+idleBuilder)
	r.awaitFirstStart("alpha", "alice", "bob")

	var owned, unowned []*object
	for _, o := range r.objectsOf("alpha") {
		if kind := o.GetKind(); kind != "Pod" && kind != "ControllerRevision" {
			unowned = append(unowned, r.createCopy(o, "-copy", false))
			owned = append(owned, r.createCopy(o, "-owned", true))
		}
	}
	assertExist := func(copies []*object) {
		t.Helper()
		for _, o := range copies {
			if !r.exists(o) || o.GetDeletionTimestamp() != nil {
				t.Errorf("%s is deleted", describe(o))
			}
		}
	}

	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitDeleted(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-bob-keys")})
	r.awaitFirstStart("alpha", "alice")
	r.reconcile("alpha")
	assertExist(append(owned, unowned...))

	r.delete(r.get("alpha"))
	r.awaitDeleted(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")})
	r.apply("alpha", singleValidator+idleBuilder)
	r.kubelet.InjectFaults(faults{})
	r.awaitReady("alpha")
	assertExist(unowned)
}

func (r *testEnv) createCopy(o *object, suffix string, keepsOwner bool) *object {
	r.t.Helper()

	saved := withoutIdentity(o)
	saved.SetName(o.GetName() + suffix)
	if keepsOwner {
		saved.SetOwnerReferences(o.GetOwnerReferences())
	}
	if o.GetKind() == "StatefulSet" {
		if err := unstructured.SetNestedField(saved.Object, int64(0), "spec", "replicas"); err != nil {
			r.t.Fatal(err)
		}
	}

	r.create(saved)
	return saved
}

// An object without its labels is not called missing. The message has the command that makes it the network's again.
func TestObjectsWithoutLabels(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitReady("alpha")
	pods := r.pods("alpha")

	s := r.newShell()
	saved := map[string]*object{}
	for _, o := range r.objectsOf("alpha") {
		saved[describe(o)] = o
	}

	const advice = `(?:If it belongs to the network, run|keep it and run) "(kubectl label --overwrite -n \S+ `
	const labels = " app.kubernetes.io/managed-by=posnet-operator posnet.dev/network=alpha"
	for _, tt := range []struct {
		objects      []string
		reason, want string
	}{
		{[]string{"Secret alpha-alice-keys"}, "KeysLost", "secret alpha-alice-keys" + labels},
		{[]string{"Secret alpha-authority"}, "AuthorityLost", "secret alpha-authority" + labels},
		{[]string{"Secret alpha-authority", "ConfigMap alpha-genesis"}, "GenesisLost", "secret alpha-authority" + labels},
		{[]string{"PersistentVolumeClaim data-alpha-alice-0"}, "NameConflict", "persistentvolumeclaim data-alpha-alice-0" + labels},
		{[]string{"Pod alpha-alice-0"}, "NameConflict", "pod alpha-alice-0 app.kubernetes.io/component=validator" + labels},
	} {
		for _, name := range tt.objects {
			r.setLabels(saved[name], nil)
		}

		want := fmt.Sprintf("%s: kubectl label --overwrite -n %s %s", tt.reason, r.namespace, tt.want)
		r.await("alpha", "the status has "+want, func(n *v1alpha1.PosNetwork) bool {
			isReported := hasCondition(n, v1alpha1.ConditionDegraded, "True "+want) || hasCondition(n, v1alpha1.ConditionStalled, "True "+want)
			return isReported && !strings.Contains(messagesOf(n), "missing")
		})

		if first := saved[tt.objects[0]]; first.GetKind() == "Pod" {
			r.setLabels(first, first.GetLabels())
		} else {
			s.followStatus("alpha", advice+tt.want+`.*?)"`)
		}
		for _, name := range tt.objects[1:] {
			r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True NameConflict: "+name+" exists and does not belong to this network: delete")
			r.delete(saved[name])
		}
		r.awaitReady("alpha")
	}
	r.assertPodsUnchanged("alpha", pods)

	// The advice does not restore the label with the revision of a pod, so that may restart.
	r.setLabels(saved["Pod alpha-alice-0"], nil)
	s.followStatus("alpha", advice+`pod .*?)"`)
	r.awaitReady("alpha")
}

// The authority of another network does not replace the genesis that the nodes run.
func TestAuthorityOfAnotherNetwork(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	for _, name := range []string{"alpha", "beta"} {
		r.apply(name, fourValidators)
		r.awaitObjects(name, allObjects(name, "alice", "bob", "carol", "dave"))
	}
	id := r.genesisOf("alpha").Network()

	own, other := &corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")}, &corev1.Secret{ObjectMeta: r.objectMeta("beta-authority")}
	r.exists(own)
	r.exists(other)
	r.delete(own)
	r.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: own.Name, Labels: own.Labels}, Data: other.Data})

	r.await("alpha", "the Secret is reported", func(n *v1alpha1.PosNetwork) bool {
		return strings.Contains(messagesOf(n), "Secret alpha-authority has the genesis "+r.genesisOf("beta").Network().String())
	})
	if got := r.statefulSet("alpha", "bob").Annotations[v1alpha1.AnnotationNetworkID]; got != id.String() {
		t.Errorf("the StatefulSet has the network id %s, want %s", got, id)
	}
}

func (r *testEnv) setLabels(saved *object, labels map[string]string) {
	r.t.Helper()
	await.NoError(r.t, describe(saved)+" is labeled", func() error {
		o := saved.DeepCopy()
		r.exists(o)
		o.SetLabels(labels)
		return r.client.Update(r.t.Context(), o)
	})
}
