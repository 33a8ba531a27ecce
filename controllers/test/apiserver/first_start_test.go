package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/faultfile"
)

// awaitFirstStart waits until exactly these validators are listed as never having signed.
func (r *testEnv) awaitFirstStart(network string, validators ...string) {
	r.t.Helper()
	await.NoError(r.t, fmt.Sprint("it is the first start of ", validators), func() error {
		peers := &corev1.ConfigMap{ObjectMeta: r.objectMeta(resources.PeersName(network))}
		r.exists(peers)

		var listed []string
		for _, name := range topology.ValidatorNames(&r.get(network).Spec) {
			set := r.statefulSet(network, name)
			if set != nil && strings.Contains(peers.Data[config.FirstStartFile], set.Annotations[v1alpha1.AnnotationKey]) {
				listed = append(listed, name)
			}
		}
		if !slices.Equal(listed, validators) {
			return fmt.Errorf("the list is %v", listed)
		}
		return nil
	})
}

func (r *testEnv) deleteVolume(network, validator string) {
	r.t.Helper()
	r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName(network, validator))})
	r.delete(r.pods(network)[validator])
}

func TestFirstStartList(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.kubelet.InjectFaults(faults{MissingImage: image})
	r.apply("alpha", "  validators: [{name: alice, stake: 7}, {name: bob, stake: 3}]\n"+idleBuilder)
	r.awaitFirstStart("alpha", "alice", "bob")
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True ImageUnavailable: alpha-bob-0")

	// Without an operator, bob could have voted before the volume was lost.
	r.stop()
	r.deleteVolume("alpha", "bob")
	r.startOperator()
	r.awaitFirstStart("alpha", "alice")

	r.kubelet.InjectFaults(faults{})
	r.awaitReady("alpha")
	r.awaitFirstStart("alpha")

	r.kubelet.InjectFaults(faults{MissingImage: image})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "carol", Stake: 1})
	})
	r.awaitFirstStart("alpha", "carol")
}

// A new network has no genesis while a volume of its predecessor exists. Then all its keys are first starts.
func TestFirstStartAfterDeleteAndApply(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const spec = twoValidators + idleBuilder + "  storage: {whenDeleted: Delete}\n"
	r.applyWithoutImage("alpha", spec)
	r.awaitFirstStart("alpha", "alice", "bob")

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-bob-0")}
	setFinalizers := func(list string) {
		patch := client.RawPatch(apitypes.MergePatchType, []byte(`{"metadata":{"finalizers":`+list+`}}`))
		if err := r.client.Patch(t.Context(), claim, patch); err != nil {
			t.Fatal(err)
		}
	}
	setFinalizers(`["posnet.example/slow-driver"]`)

	r.delete(r.get("alpha"))
	r.awaitObjects("alpha", []string{"PersistentVolumeClaim " + claim.Name})
	r.apply("alpha", spec)
	r.await("alpha", "the network waits", func(n *v1alpha1.PosNetwork) bool {
		return strings.Contains(messagesOf(n), "waiting for the deletion of PersistentVolumeClaim "+claim.Name)
	})
	if objects := r.listObjects("alpha"); len(objects) > 1 {
		t.Errorf("the objects are %v", objects)
	}

	setFinalizers("null")
	r.awaitFirstStart("alpha", "alice", "bob")
}

// New keys are first starts, also if the list or their claims could not be written at first.
func TestFirstStartAfterRejectedWrites(t *testing.T) {
	t.Parallel()
	for _, rejected := range []string{"/configmaps/alpha-peers", "/configmaps", "/persistentvolumeclaims", "/statefulsets"} {
		t.Run(strings.TrimPrefix(rejected, "/"), func(t *testing.T) {
			t.Parallel()
			r := newEnvWithoutPods(t)
			r.requests.setFailure(func(q *http.Request) int {
				if q.Method != http.MethodGet && strings.Contains(q.URL.Path, rejected) {
					return http.StatusForbidden
				}
				return 0
			})

			r.apply("alpha", twoValidators)
			r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True ObjectRejected")
			r.reconcile("alpha")

			r.requests.setFailure(nil)
			r.awaitFirstStart("alpha", "alice", "bob")
		})
	}
}

// Once a validator has had a StatefulSet, a missing claim is a lost disk, even if the StatefulSet is gone too.
func TestNoFirstStartAfterLossOfAllObjects(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.applyWithoutImage("alpha", twoValidators+idleBuilder)
	r.awaitFirstStart("alpha", "alice", "bob")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = true })
	r.await("alpha", "the operator has seen the edit", isObserved)
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-bob-0")}
	r.delete(r.statefulSet("alpha", "bob"))
	r.delete(claim)
	r.awaitDeleted(claim)

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	await.NoError(t, "bob has a new claim and a pod", func() error {
		if !r.exists(claim) || r.pods("alpha")["bob"] == nil {
			return errors.New("not yet")
		}
		return nil
	})
	r.awaitFirstStart("alpha", "alice")
}

// A validator that is a quorum by itself starts no second chain after the loss of its volume.
func TestLostVolumeWithoutPeers(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", "  validators: [{name: alice, stake: 7}, {name: bob, stake: 3}]\n"+activeBuilder)
	r.awaitReady("alpha")
	height := r.await("alpha", "there is a block", hasBlock).Status.Height
	r.awaitFirstStart("alpha")

	r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-bob-0": true}})
	r.delete(r.pods("alpha")["bob"])
	r.awaitCondition("alpha", v1alpha1.ConditionDegraded, "True ValidatorsOffline: bob")
	r.deleteVolume("alpha", "alice")
	r.awaitCondition("alpha", v1alpha1.ConditionDegraded, "True ValidatorsBehind: alice does not vote")
	r.awaitFirstStart("alpha")
	if got := r.nodeHeight("alpha", "alice"); got > 0 {
		t.Errorf("alice has committed %d blocks alone", got)
	}

	r.kubelet.InjectFaults(faults{})
	r.await("alpha", "alice has the chain of bob", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Height >= height && hasCondition(n, v1alpha1.ConditionReady, "True AllReady")
	})
}

// The keys in a backup may have signed since. They are removed even if the first attempt fails.
func TestRestoredFirstStartList(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.applyWithoutImage("alpha", singleValidator+idleBuilder)
	r.awaitFirstStart("alpha", "alice")

	r.stop()
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = true })
	peers := &corev1.ConfigMap{ObjectMeta: r.objectMeta(resources.PeersName("alpha"))}
	r.exists(peers)
	peers.OwnerReferences = nil
	peers.Data[faultfile.Name] = "{}"
	if err := r.client.Update(t.Context(), peers); err != nil {
		t.Fatal(err)
	}

	r.startOperator()
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodGet && strings.HasSuffix(q.URL.Path, "/configmaps/"+peers.Name) {
			return http.StatusInternalServerError
		}
		return 0
	})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "False APIServerError")
	if r.exists(peers); len(peers.OwnerReferences) > 0 {
		t.Fatal("the ConfigMap is adopted with the keys of the backup")
	}

	r.requests.setFailure(nil)
	r.awaitFirstStart("alpha")

	adopted := &corev1.ConfigMap{ObjectMeta: r.objectMeta(peers.Name)}
	if r.exists(adopted); adopted.Data[faultfile.Name] != "" || adopted.Data[config.FirstStartFile] == "" {
		t.Errorf("want an empty list and no faults: %v", adopted.Data)
	}
}
