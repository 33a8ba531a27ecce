package observe

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/hosts"
)

// nodeAPI stands in for an API server, which cannot run in virtual time. It lists the hosts 0 and 1, on two pages.
type nodeAPI struct {
	corev1client.NodeInterface

	mu      sync.Mutex
	err     error
	watcher *watch.RaceFreeFakeWatcher
}

func readyNode(name string) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: metav1.Now()}}

	return n
}

func (a *nodeAPI) List(_ context.Context, o metav1.ListOptions) (*corev1.NodeList, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	if o.Continue == "" {
		return &corev1.NodeList{ListMeta: metav1.ListMeta{Continue: "1"}, Items: []corev1.Node{*readyNode("0")}}, a.err
	}
	return &corev1.NodeList{Items: []corev1.Node{*readyNode(o.Continue)}}, a.err
}

func (a *nodeAPI) Watch(ctx context.Context, _ metav1.ListOptions) (watch.Interface, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.watcher = watch.NewRaceFreeFake()
	context.AfterFunc(ctx, a.watcher.Stop)
	return a.watcher, a.err
}

// podReader has a pod of the network "on-N" on each host N. The network "stopped" has no pods.
type podReader struct{ client.Reader }

func (podReader) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	if sets, ok := list.(*appsv1.StatefulSetList); ok {
		sets.Items = make([]appsv1.StatefulSet, 2)
		for replicas, network := range []string{"stopped", "on-0"} {
			sets.Items[replicas].Spec.Replicas = new(int32(replicas))
			sets.Items[replicas].Labels = map[string]string{v1alpha1.LabelNetwork: network}
		}
		return nil
	}

	pods := make([]corev1.Pod, 2)
	for i := range pods {
		pods[i].Spec.NodeName = strconv.Itoa(i)
		pods[i].Labels = map[string]string{v1alpha1.LabelNetwork: "on-" + pods[i].Spec.NodeName}
	}

	list.(*corev1.PodList).Items = pods
	return nil
}

func takeAll(queue workqueue.TypedInterface[reconcile.Request]) string {
	var names []string
	for queue.Len() > 0 {
		request, _ := queue.Get()
		queue.Done(request)
		names = append(names, request.Name)
	}

	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestHostSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		forbidden := apierrors.NewForbidden(corev1.Resource("nodes"), "", nil)
		api := &nodeAPI{err: forbidden}
		queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		defer queue.ShutDown()

		var logged atomic.Int64
		count := func(_, line string) { logged.Add(int64(strings.Count(line, "or zones: set readNodes"))) }
		s := &HostSource{Cache: &HostCache{}, Nodes: api, Objects: podReader{}, Log: funcr.New(count, funcr.Options{})}
		if s.Start(t.Context(), queue) != nil || s.WaitForSync(t.Context()) != nil {
			t.Fatal("the source does not start without the right")
		}

		expired := apierrors.NewResourceExpired("")
		cordoned := readyNode("1")
		cordoned.Spec.Unschedulable = true
		fail := func(err error) {
			api.err = err
			api.watcher.Stop()
		}

		for _, step := range []struct {
			name       string
			change     func()
			health     hosts.Health // of host 1
			reconciled string
			logged     int64
		}{
			{"no right", func() {}, hosts.Unknown, "", 1},
			{"the right is granted", func() { api.err = nil }, hosts.Ready, "on-0 on-1 stopped", 0},
			{"a heartbeat", func() { api.watcher.Modify(readyNode("1")) }, hosts.Ready, "", 0},
			{"a cordon", func() { api.watcher.Modify(cordoned) }, hosts.Ready, "on-1 stopped", 0},
			{"a deletion", func() { api.watcher.Delete(cordoned) }, hosts.Gone, "on-1 stopped", 0},
			{"the watch ends", func() { api.watcher.Stop() }, hosts.Gone, "", 0},
			{"the watch expires", func() { api.watcher.Error(&expired.ErrStatus) }, hosts.Ready, "on-0 on-1 stopped", 0},
			{"an outage", func() { fail(apierrors.NewServiceUnavailable("")) }, hosts.Ready, "", 0},
			{"the right is revoked", func() { fail(forbidden) }, hosts.Unknown, "on-0 on-1 stopped", 1},
		} {
			api.mu.Lock()
			step.change()
			api.mu.Unlock()
			time.Sleep(3 * forbiddenDelay)
			synctest.Wait()

			health, reconciled, lines := s.Cache.Get("1").Health, takeAll(queue), logged.Swap(0)
			if health != step.health || reconciled != step.reconciled || lines != step.logged {
				t.Errorf("got health %d, reconciles of %q and %d log lines, want %+v", health, reconciled, lines, step)
			}
		}
	})
}
