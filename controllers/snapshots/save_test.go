package snapshots

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// newTestReconciler returns a reconciler for an API server with these snapshots.
func newTestReconciler(t *testing.T, f interceptor.Funcs, snapshots ...client.Object) *Reconciler {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return &Reconciler{slot: make(chan struct{}, 1), saving: map[string]saveTask{}, client: fake.NewClientBuilder().WithScheme(scheme).
		WithObjects(snapshots...).WithStatusSubresource(&v1alpha1.PosSnapshot{}).WithInterceptorFuncs(f).Build()}
}

// Snapshots of a namespace are saved one after another, and failures are reported in the status.
func TestSave(t *testing.T) {
	d, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators = d.Spec.Validators[:1]
	d.Spec.Builder.When = "false"
	n := inprocess.Start(t, d, 0)
	one, two, recreated := posSnapshot("one"), posSnapshot("two"), posSnapshot("recreated")
	created := make(chan *corev1.ConfigMap)
	rejectCreate := func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
		created <- o.(*corev1.ConfigMap)
		return errors.New("the API server rejects " + o.GetName())
	}
	r := newTestReconciler(t, interceptor.Funcs{Create: rejectCreate}, one, two, recreated)
	save := func(s *v1alpha1.PosSnapshot, from stateSource, message string) {
		t.Helper()
		await.NoError(t, message, func() error { // the previous snapshot may not be released yet
			if issue := r.startSaving(t.Context(), s, from); issue.Reason != reasonSaving || issue.Message != message {
				return fmt.Errorf("the progress is %+v", issue)
			}
			return nil
		})
	}
	awaitFailure := func(name, message string) {
		t.Helper()
		await.NoError(t, name+" has failed", func() error {
			s := &v1alpha1.PosSnapshot{}
			err := r.client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: name}, s)
			if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady); err != nil || c == nil || c.Reason != reasonSaveFailed || !strings.Contains(c.Message, message) {
				return fmt.Errorf("the status is %+v: %w", s.Status, err)
			}
			return nil
		})
	}

	from := stateSource{network: n.Genesis.Network(), nodes: []string{"127.0.0.1:1", n.Nodes[0].Addresses().API}}
	save(one, from, "a node of network alpha sends its state")
	save(one, from, "a node of network alpha sends its state")
	save(two, from, "snapshot one is saved first")
	if c, err := parseConfigMap(<-created); err != nil || c.Network != from.network || len(c.Accounts) == 0 { // of the second node: the first one does not respond
		t.Errorf("saved %+v, %v", c, err)
	}
	awaitFailure("one", "the API server rejects posnet-snapshot-one")
	from.height = 5
	deleted := recreated.DeepCopy()
	deleted.UID = "uid of a deleted snapshot"
	save(deleted, from, "a node of network alpha sends its state")
	save(two, from, "a node of network alpha sends its state")
	awaitFailure("two", "state of height 0 is older than block 5 of the network")
	if err := r.client.Get(t.Context(), client.ObjectKeyFromObject(recreated), recreated); err != nil || len(recreated.Status.Conditions) > 0 {
		t.Errorf("the failure of a deleted snapshot changed a new one of this name: %+v, %v", recreated.Status, err)
	}
}

// Saving ends when the snapshot is deleted, so that the next one does not wait for a node that does not
// respond.
func TestDeleteWhileSaving(t *testing.T) {
	silent, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	deleted, next := posSnapshot("deleted"), posSnapshot("next")
	r := newTestReconciler(t, interceptor.Funcs{}, next)
	from := stateSource{nodes: slices.Repeat([]string{silent.Addr().String()}, maxAttempts)}
	r.startSaving(t.Context(), deleted, from)
	first, err := silent.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()

	if _, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(deleted)}); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "the next snapshot is saved", func() error {
		if issue := r.startSaving(t.Context(), next, stateSource{}); issue.Message != "a node of network alpha sends its state" {
			return issue
		}
		return nil
	})

	if err := silent.SetDeadline(time.Now().Add(10 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if _, err := silent.Accept(); err == nil {
		t.Error("a further node was tried for the deleted snapshot")
	}
}

// A deleted snapshot does not keep waiting while that of another namespace is saved.
func TestDeleteWhileWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		deleted := posSnapshot("deleted")
		r := newTestReconciler(t, interceptor.Funcs{})
		r.slot <- struct{}{}
		r.startSaving(t.Context(), deleted, stateSource{})
		synctest.Wait()

		r.cancelSaving(client.ObjectKeyFromObject(deleted))
		synctest.Wait()
		if len(r.saving) > 0 {
			t.Errorf("the tasks are %v", r.saving)
		}
	})
}

// The newest block proves the state of a network that has lost its quorum.
func TestFetchWithoutQuorum(t *testing.T) {
	d, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Builder.When = "true"
	d.Spec.Consensus.MinBlockInterval.Duration = 100 * time.Millisecond
	n := inprocess.Start(t, d, 0)
	c := n.Nodes[0].Dial()
	await.NoError(t, "there are two blocks", func() error {
		if s, err := c.Status(t.Context()); err != nil || s.Height < 2 {
			return fmt.Errorf("the height is %d (%w)", s.Height, err)
		}
		return nil
	})
	for _, v := range n.Nodes[1:] {
		v.Stop()
	}
	status, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s, err := fetch(t.Context(), stateSource{network: n.Genesis.Network(), height: status.Height, nodes: []string{n.Nodes[0].Addresses().API}}, nodeTimeout)
	if err != nil || s.Height < status.Height || len(s.Accounts) < 5 {
		t.Errorf("got %+v, %v", s, err)
	}
}
