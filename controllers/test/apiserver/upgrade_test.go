package apiserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// readManifests returns the objects in YAML files.
func readManifests(t *testing.T, paths ...string) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, one := range strings.Split("\n"+string(text), "\n---\n") {
			u := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(one), &u.Object); err != nil {
				t.Fatalf("%s: %v", path, err)
			}
			if len(u.Object) > 0 && u.GetKind() != "Kustomization" {
				out = append(out, u)
			}
		}
	}
	return out
}

// currentManifests returns the objects of config/default.
func currentManifests(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	paths := []string{"../../../config/crd/bases/posnet.dev_posnetworks.yaml", "../../../config/crd/bases/posnet.dev_possnapshots.yaml", "../../../config/crd/bases/posnet.dev_postests.yaml", "../../../config/operator/namespace.yaml"}
	for _, dir := range []string{"rbac", "manager", "webhook", "network-policy"} {
		files, err := filepath.Glob("../../../config/" + dir + "/*.yaml")
		if err != nil || len(files) == 0 {
			t.Fatalf("there are no manifests in config/%s: %v", dir, err)
		}
		paths = append(paths, files...)
	}
	return readManifests(t, paths...)
}

// kubectlApply applies objects as a user.
func (r *testEnv) kubectlApply(objects []*unstructured.Unstructured) {
	r.t.Helper()
	for _, o := range objects {
		what := o.GetKind() + " " + o.GetName()
		await.NoError(r.t, what+" is applied", func() error { // a new kind is available after a moment
			return r.client.Apply(context.Background(), client.ApplyConfigurationFromUnstructured(o.DeepCopy()), client.FieldOwner("kubectl"), client.ForceOwnership)
		})
	}
}

// An upgrade of the manifests and the operator from the previous release is possible while a
// network runs, and its chain continues. testdata/previous-release has config/default and the
// samples of that release, and the objects that its operator created for the sample quickstart.
func TestUpgradeFromPreviousRelease(t *testing.T) {
	t.Parallel()
	r, cluster := newIsolatedEnv(t) // the CustomResourceDefinition changes
	const dir = "testdata/previous-release/"
	r.kubectlApply(readManifests(t, dir+"install.yaml"))
	samples := readManifests(t, dir+"samples.yaml")
	for _, o := range samples {
		o.SetNamespace(r.namespace)
	}
	r.kubectlApply(samples)
	r.createPreviousObjects("quickstart", readManifests(t, dir+"quickstart.yaml"))
	r.kubelet = testkube.StartFakeKubelet(t, cluster, r.namespace)
	var height uint64
	await.NoError(t, "the chain has blocks", func() error {
		height = r.nodeHeight("quickstart", "alice")
		if height < 2 {
			return fmt.Errorf("the height is %d", height)
		}
		return nil
	})

	r.kubectlApply(currentManifests(t))
	r.kubectlApply(samples)
	r.startOperator()
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		r.awaitImage("quickstart", name, image)
	}
	n := r.awaitReady("quickstart")
	if n.Status.Height < int64(height) {
		t.Errorf("the height was %d before the upgrade, and is %d now", height, n.Status.Height)
	}
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: r.objectMeta("quickstart")}
	if r.exists(budget); budget.Spec.MinAvailable.String() != "3" {
		t.Errorf("the budget is %+v, want minAvailable 3", budget.Spec)
	}
	for _, e := range r.events("quickstart") {
		if strings.Contains(e, "QuorumLost") || strings.Contains(e, "Created") {
			t.Errorf("there is an Event: %s", e)
		}
	}
	for _, o := range samples {
		r.awaitReady(o.GetName())
	}
}

// createPreviousObjects creates the objects of a network as the previous operator, which used
// another image.
func (r *testEnv) createPreviousObjects(network string, objects []*unstructured.Unstructured) {
	r.t.Helper()
	uid := r.get(network).UID
	for _, o := range objects {
		o.SetNamespace(r.namespace)
		owners := o.GetOwnerReferences()
		for i := range owners {
			owners[i].UID = uid
		}
		o.SetOwnerReferences(owners)
		if o.GetKind() == "StatefulSet" {
			containers, _, err := unstructured.NestedSlice(o.Object, "spec", "template", "spec", "containers")
			if err != nil {
				r.t.Fatal(err)
			}
			containers[0].(map[string]any)["image"] = "posnet.example/node:previous"
			if err := unstructured.SetNestedSlice(o.Object, containers, "spec", "template", "spec", "containers"); err != nil {
				r.t.Fatal(err)
			}
			annotations := o.GetAnnotations()
			annotations[v1alpha1.AnnotationTemplate] = "of the previous image"
			o.SetAnnotations(annotations)
		}
		var err error
		if o.GetKind() == "Secret" || o.GetName() == resources.GenesisName(network) {
			err = r.client.Create(r.t.Context(), o, client.FieldOwner(resources.ManagedBy))
		} else {
			err = r.client.Apply(r.t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner(resources.ManagedBy))
		}
		if err != nil {
			r.t.Fatalf("%s %s: %v", o.GetKind(), o.GetName(), err)
		}
	}
}

// dial connects to the node of a validator.
func (r *testEnv) dial(network, validator string) (*nodeclient.Client, error) {
	r.t.Helper()
	pod := r.pods(network)[validator]
	if pod == nil || r.kubelet.Address(pod) == "" {
		return nil, fmt.Errorf("%s does not run", validator)
	}
	return nodeclient.Dial(r.t.Context(), r.kubelet.Address(pod), nodeclient.Options{})
}

func (r *testEnv) nodeStatus(pod *corev1.Pod) (message.Status, error) {
	if pod == nil || r.kubelet.Address(pod) == "" {
		return message.Status{}, errors.New("the node does not run")
	}

	c, err := nodeclient.Dial(r.t.Context(), r.kubelet.Address(pod), nodeclient.Options{})
	if err != nil {
		return message.Status{}, err
	}
	defer c.Close()

	return c.Status(r.t.Context())
}

// nodeHeight returns the height of a node; 0: it does not respond.
func (r *testEnv) nodeHeight(network, validator string) uint64 {
	r.t.Helper()

	status, err := r.nodeStatus(r.pods(network)[validator])
	if err != nil {
		return 0
	}
	return status.Height
}

// The StatefulSets of release 8bc7d42 have claim templates, and can own their claims. They are replaced, and the
// claims remain. testdata/8bc7d42.yaml has the objects that its operator created.
func TestUpgradeFromClaimTemplates(t *testing.T) {
	t.Parallel()
	t.Run("Delete", func(t *testing.T) { testUpgradeFromClaimTemplates(t, false) })
	t.Run("Retain while blocked", func(t *testing.T) { testUpgradeFromClaimTemplates(t, true) })
}

func testUpgradeFromClaimTemplates(t *testing.T, retain bool) {
	t.Parallel()
	r := newEnvWithoutOperator(t)
	const previous = "posnet.example/node:previous"
	const spec = singleValidator + activeBuilder + "  storage: {size: 5Gi, storageClassName: fast, whenDeleted: Delete}\n"
	r.kubelet.InjectFaults(faults{MissingImage: previous})
	r.apply("alpha", spec+"  image: "+previous+"\n")
	r.createPreviousObjects("alpha", readManifests(t, "testdata/8bc7d42.yaml"))

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-alice-0")}
	await.NoError(t, "the StatefulSet owns its claim", func() error {
		if !r.exists(claim) || len(claim.OwnerReferences) == 0 {
			return fmt.Errorf("the claim is %v", claim)
		}
		return nil
	})
	uid := claim.UID

	r.startOperator()
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: remove or update spec.image")

	if retain {
		r.apply("alpha", strings.Replace(spec, "whenDeleted: Delete", "whenDeleted: Retain", 1)+"  image: "+previous+"\n")
		r.await("alpha", "the operator has seen the edit", isObserved)
		retained := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(claim.Name)}
		if !r.exists(retained) || len(retained.OwnerReferences) > 0 {
			t.Errorf("the claim is not retained while the upgrade is blocked: its owners are %v", retained.OwnerReferences)
		}
	}

	r.apply("alpha", spec)
	r.await("alpha", "there is a block", hasBlock)
	n := r.awaitReady("alpha")
	if !r.exists(claim) || claim.UID != uid || claim.DeletionTimestamp != nil || !metav1.IsControlledBy(claim, n) {
		t.Errorf("the claim is %+v, want %s, owned by the network", claim.ObjectMeta, uid)
	}
}

// Release 8bc7d42 accepted any 64 hex digits as an account. They are invalid only for a new chain.
func TestUpgradeWithInvalidAccount(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutOperator(t)
	account := `[{"account": "` + strings.Repeat("0", 64) + `", "balance": 1}]`
	for _, name := range []string{"alpha", "new"} {
		r.apply(name, singleValidator+quietBuilder+"  ledger: {accounts: "+account+"}\n")
	}

	objects := slices.DeleteFunc(readManifests(t, "testdata/8bc7d42.yaml"), func(o *unstructured.Unstructured) bool {
		return o.GetName() != "alpha-genesis" && o.GetName() != "alpha-alice-keys"
	})
	data := objects[0].Object["data"].(map[string]any)
	data[resources.GenesisFile] = `{"accounts": ` + account + "," + data[resources.GenesisFile].(string)[1:]
	r.createPreviousObjects("alpha", objects)

	r.startOperator()
	r.awaitCondition("new", v1alpha1.ConditionStalled, "True InvalidSpec: spec.ledger.accounts[0]")
	r.await("alpha", "there is a block", hasBlock)
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "False Reconciled")
}
