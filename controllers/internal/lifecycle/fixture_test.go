package lifecycle

import (
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// fixture is the network alpha with the validators a, b and c, of which all three are needed for a quorum. It owns all
// objects. No pod has run.
type fixture struct {
	Cluster
	genesis *genesis.Genesis
	poll    *nodemonitor.Snapshot
}

func newFixture() *fixture {
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "alpha", UID: "current"}}
	f := &fixture{genesis: &genesis.Genesis{}, poll: &nodemonitor.Snapshot{}, Cluster: Cluster{
		Network:      n,
		StatefulSets: map[string]*appsv1.StatefulSet{},
		Pods:         map[string]*corev1.Pod{},
		Claims:       map[string]*corev1.PersistentVolumeClaim{},
	}}
	add(f, &corev1.Secret{}, "alpha-authority", "")
	add(f, &corev1.ConfigMap{}, "alpha-genesis", "")

	for _, name := range []string{"a", "b", "c"} {
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: name})
		f.genesis.Validators = append(f.genesis.Validators, genesis.Validator{Name: name, Stake: 1})
		f.addValidator(name)
	}
	return f
}

func (f *fixture) addValidator(name string) {
	add(f, &corev1.Secret{}, resources.KeysName("alpha", name), name)
	f.StatefulSets[name] = add(f, &appsv1.StatefulSet{}, "alpha-"+name, name)
	f.Claims[name] = add(f, &corev1.PersistentVolumeClaim{}, resources.ClaimName("alpha", name), name)
	f.Claims[name].Status.Phase = corev1.ClaimPending
	f.Pods[name] = &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: apitypes.UID("pod of " + name)}}
}

func add[T resources.Object](f *fixture, o T, name, validator string) T {
	o.SetName(name)
	o.SetLabels(map[string]string{v1alpha1.LabelNetwork: "alpha", v1alpha1.LabelValidator: validator})
	o.SetOwnerReferences([]metav1.OwnerReference{{UID: f.Network.UID, Controller: new(true)}})
	f.Objects = append(f.Objects, o)
	return o
}

func (f *fixture) object(name string) resources.Object {
	return f.Objects[slices.IndexFunc(f.Objects, func(o resources.Object) bool { return o.GetName() == name })]
}

func (f *fixture) orphan(name string) { f.object(name).SetOwnerReferences(nil) }

func (f *fixture) terminate(name string) {
	f.object(name).SetDeletionTimestamp(new(metav1.Unix(10, 0)))
}

// remove removes the objects with these prefixes of names.
func (f *fixture) remove(prefixes ...string) {
	f.Objects = slices.DeleteFunc(f.Objects, func(o resources.Object) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(o.GetName(), prefix) })
	})
	maps.DeleteFunc(f.Claims, func(_ string, o *corev1.PersistentVolumeClaim) bool { return !f.has(o) })
	maps.DeleteFunc(f.StatefulSets, func(_ string, o *appsv1.StatefulSet) bool { return !f.has(o) })
}

func (f *fixture) has(o resources.Object) bool { return slices.Contains(f.Objects, o) }

func (f *fixture) removeStatefulSets() {
	f.Objects = slices.DeleteFunc(f.Objects, func(o resources.Object) bool {
		_, isSet := o.(*appsv1.StatefulSet)
		return isSet
	})
	clear(f.StatefulSets)
}

func (f *fixture) run(validators ...string) {
	for _, name := range validators {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		f.Pods[name].Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "node", State: running}}
	}
}

// respond adds a response of a validator's pod to the poll.
func (f *fixture) respond(validator string) *nodemonitor.Node {
	f.poll.Nodes = append(f.poll.Nodes, nodemonitor.Node{
		Node: conditions.Node{Name: validator, Status: &message.Status{}}, Pod: string(f.Pods[validator].UID),
	})
	return &f.poll.Nodes[len(f.poll.Nodes)-1]
}

func unchanged(*fixture) {}

// wantNames compares the names of objects with a list that is separated by spaces.
func wantNames(t *testing.T, what string, objects []resources.Object, want string) {
	t.Helper()

	var names []string
	for _, o := range objects {
		names = append(names, o.GetName())
	}
	if got := strings.Join(names, " "); got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}
