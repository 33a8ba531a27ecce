// The writers of objects, such as move.sh, add this file to the tests of a release's package controllers/test/apiserver.
package apiserver

import (
	"encoding/json"
	"errors"
	"flag"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

var objectsFile = flag.String("objects", "", "the file that saveObjects writes")

func TestWriteMove(t *testing.T) {
	r, hosts := startHostedNetwork(t)
	r.interruptMove(hosts["dave"])
	r.saveObjects()
}

// The host fails during the move, and a user deletes its pod and its Node. Only the lock then remembers the process.
func TestWriteLock(t *testing.T) {
	r, hosts := startHostedNetwork(t)
	r.interruptMove(hosts["dave"])

	hosts["dave"].PowerOff()
	pod := &corev1.Pod{ObjectMeta: r.objectMeta("alpha-dave-0")}
	for _, o := range []client.Object{hosts["dave"].Node(), pod} {
		if err := r.client.Delete(t.Context(), o, client.GracePeriodSeconds(0)); err != nil {
			t.Fatal(err)
		}
	}
	await.NoError(t, "Kubernetes has released the claim, and replaced the pod", func() error {
		if r.exists(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-dave-0")}) || !r.exists(pod) {
			return errors.New("it has not")
		}
		return nil
	})

	r.startRealTimeOperator()
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True NodeLost")
	r.stop()
	r.saveObjects()
}

// startHostedNetwork runs the network alpha, with a host and a local volume for each validator.
func startHostedNetwork(t *testing.T) (pluginEnv, map[string]*testkube.Host) {
	r := pluginEnv{testEnv: newNamespaceEnv(t, testkube.Shared())}
	r.namespace = "games" // that of memoryCluster
	r.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: r.namespace}})
	operatorConfig(t, r.namespace) // installs the roles

	// A move needs a source of its next volume. The class is that of memoryCluster, too.
	class := &storagev1.StorageClass{Provisioner: "example.com/local"}
	class.Name = "standard"
	class.Annotations = map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
	r.create(class)

	r.kubelet = testkube.StartFakeKubelet(t, testkube.Shared(), r.namespace)
	hosts := map[string]*testkube.Host{}
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		hosts[name] = r.kubelet.AddHost(name, "alpha-"+name+"-0")
	}

	// The times in the objects must agree with those of the API server.
	r.startOperatorWithHosts()
	r.stop()
	r.startRealTimeOperator()

	r.apply("alpha", fourValidators+activeBuilder+"  disruption: {replaceOnDrain: true}\n")
	r.awaitHealthy()
	for name, host := range hosts {
		r.bindToLocalVolume(name, host.Name)
	}

	return r, hosts
}

// interruptMove stops the operator during a move. That deletes the claim, and then the pod. The second request never arrives.
func (r pluginEnv) interruptMove(host *testkube.Host) {
	var isInterrupted atomic.Bool
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method != http.MethodDelete || !strings.Contains(q.URL.Path, "/pods/") {
			return 0
		}

		isInterrupted.Store(true)
		return http.StatusServiceUnavailable
	})
	host.Cordon()
	r.await("alpha", "the move has begun", func(*v1alpha1.PosNetwork) bool { return isInterrupted.Load() })
	r.stop()
}

func (r *testEnv) saveObjects() {
	text, err := json.MarshalIndent(r.backUpWholeCluster(), "", "  ")
	if err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(*objectsFile, text, 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// bindToLocalVolume plays the provisioner. The fake kubelet binds claims without a volume.
func (r *testEnv) bindToLocalVolume(validator, host string) {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-" + validator + "-0")}
	if !r.exists(claim) {
		r.t.Fatalf("%s has no claim", validator)
	}

	onHost := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{host}},
	}}
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "disk-of-" + validator}}
	volume.Spec.AccessModes = claim.Spec.AccessModes
	volume.Spec.Capacity = claim.Spec.Resources.Requests
	volume.Spec.Local = &corev1.LocalVolumeSource{Path: "/mnt/disk"}
	volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{
		Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{onHost}},
	}
	r.create(volume)

	patch := client.MergeFrom(claim.DeepCopy())
	claim.Spec.VolumeName = volume.Name
	if err := r.client.Patch(r.t.Context(), claim, patch); err != nil {
		r.t.Fatal(err)
	}
}

// backUpWholeCluster adds the kinds that a backup leaves out.
func (r *testEnv) backUpWholeCluster() []unstructured.Unstructured {
	objects := r.backUp()

	for _, kind := range []string{
		"v1 Node", "v1 PersistentVolume", "v1 Pod", "v1 Service", "networking.k8s.io/v1 NetworkPolicy", "batch/v1 Job",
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
