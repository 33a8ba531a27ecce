// Package apiserver tests the operator with a real API server, which envtest starts once for all tests.
package apiserver

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/timingtest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	// The tests wait half of the time. But their nodes make blocks in real time: next to other packages, those of
	// more tests leave no processor time for the operators.
	if err := flag.Set("test.parallel", "4"); err != nil {
		panic(err)
	}

	var err error
	if programDir, err = os.MkdirTemp("", "posnet-program-"); err != nil {
		panic(err)
	}
	code := testkube.Main(m)
	os.RemoveAll(programDir)
	os.Exit(code)
}

const image = "posnet.example/node:v1"

type faults = testkube.Faults

// testEnv is an operator for one namespace, with a kubelet for its pods.
type testEnv struct {
	t         *testing.T
	client    client.WithWatch // of a user
	config    *rest.Config     // of the operator
	namespace string
	kubelet   *testkube.FakeKubelet
	clock     *timingtest.Clock // of all its operators
	queue     *testQueue        // of the newest operator
	requests  *requestRecorder
	stop      func()
}

func newTestEnv(t *testing.T) *testEnv {
	t.Helper()
	r := newEnvWithoutOperator(t)
	r.startOperator()
	return r
}

// newEnvWithoutPods returns an operator that needs only the API server and etcd. Its nodes never run.
func newEnvWithoutPods(t *testing.T) *testEnv {
	t.Helper()

	r := newNamespaceEnv(t, testkube.Shared())
	r.config = operatorConfig(t, r.namespace)
	r.startOperator()
	return r
}

func newEnvWithoutOperator(t *testing.T) *testEnv {
	t.Helper()
	suitetest.FullOnly(t, "the operator with Kubernetes' controllers and real nodes")

	r := newNamespaceEnv(t, testkube.Shared())
	r.config = operatorConfig(t, r.namespace)
	r.kubelet = testkube.StartFakeKubelet(t, testkube.Shared(), r.namespace)
	return r
}

// newNamespaceEnv returns an empty namespace, without an operator and a kubelet.
func newNamespaceEnv(t *testing.T, c *testkube.Cluster) *testEnv {
	t.Helper()
	return &testEnv{t: t, client: c.Client, config: c.Config, namespace: c.Namespace(t), clock: timingtest.NewClock()}
}

// startWithLeaderElection starts a further operator, and returns its requests and a function that
// stops it.
func (r *testEnv) startWithLeaderElection() (*requestRecorder, func()) {
	r.t.Helper()
	return r.startManager(controllers.Options{LeaderElection: true, LeaseNamespace: leaseNamespace})
}

func (r *testEnv) startOperator() {
	r.t.Helper()
	r.requests, r.stop = r.startManager(controllers.Options{})
}

// startManager starts an operator with the clock of the test and with short delays.
func (r *testEnv) startManager(o controllers.Options) (*requestRecorder, func()) {
	r.t.Helper()
	r.queue = newTestQueue()
	o.NewQueue = r.queue.create
	o.Timing = r.clock.Timing()
	o.SnapshotRetryInterval = 200 * time.Millisecond
	o.ShutdownTimeout = await.Timeout
	o.StatusInterval = cmp.Or(o.StatusInterval, time.Nanosecond) // the clock hardly moves

	return r.startWithOwnTiming(o)
}

// startWithOwnTiming starts an operator that has the timing of production, unless the options replace it.
func (r *testEnv) startWithOwnTiming(o controllers.Options) (*requestRecorder, func()) {
	r.t.Helper()
	config := rest.CopyConfig(r.config)
	requests := &requestRecorder{}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { requests.next = next; return requests })
	o.Image, o.WatchNamespaces = cmp.Or(o.Image, image), []string{r.namespace}
	o.MetricsAddress, o.ProbeAddress = cmp.Or(o.MetricsAddress, "0"), cmp.Or(o.ProbeAddress, "0")
	o.TrimCache = true
	o.Logger = funcr.NewJSON(r.log, funcr.Options{Verbosity: 1})
	if o.PodAddress == nil && r.kubelet != nil {
		o.PodAddress = r.kubelet.Address
	}
	m, err := controllers.NewManager(config, o)
	if err != nil {
		r.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- m.Start(ctx) }()
	stop := sync.OnceFunc(func() {
		cancel()
		if err := <-result; err != nil {
			r.t.Errorf("operator: %v", err)
		}
	})
	r.t.Cleanup(stop)
	return requests, stop
}

// operatorConfig returns a client configuration with the operator's roles, for one namespace only.
func operatorConfig(t *testing.T, namespace string) *rest.Config {
	t.Helper()
	grantOnce.Do(func() {
		for _, err := range grantRoles(testkube.Shared().Client) {
			t.Error(err)
		}
	})
	binding := &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: resources.ManagedBy},
		Subjects:   subjects, RoleRef: roleRef("ClusterRole"),
	}
	if err := testkube.Shared().Client.Create(t.Context(), binding); client.IgnoreAlreadyExists(err) != nil {
		t.Fatal(err)
	}
	return testkube.Shared().AddUser(t, resources.ManagedBy)
}

var subjects = []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: resources.ManagedBy}}

func roleRef(kind string) rbacv1.RoleRef {
	return rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: resources.ManagedBy}
}

var grantOnce sync.Once

func grantRoles(c client.Client) (errs []error) {
	ctx := context.Background()
	create := func(o client.Object) { errs = append(errs, c.Create(ctx, o)) }
	text, err := os.ReadFile("../../../config/rbac/role.yaml")
	if err != nil {
		return []error{err}
	}
	create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: leaseNamespace}})
	for _, one := range strings.Split(string(text), "\n---\n") {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(one), &u.Object); err != nil {
			return []error{err}
		}
		create(u)
	}
	create(&rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: leaseNamespace, Name: resources.ManagedBy}, Subjects: subjects, RoleRef: roleRef("Role")})
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

const leaseNamespace = "posnet-system"

// log logs errors of the operator, and checks that a parser loses no field of any line.
func (r *testEnv) log(text string) {
	if key, exists := findRepeatedKey(text); exists && r.t.Context().Err() == nil {
		r.t.Errorf("the key %s occurs twice in the log line %s", key, text)
	}

	stopping := strings.Contains(text, "context canceled") || strings.Contains(text, "leader election lost")
	if strings.Contains(text, `"error":`) && !stopping && r.t.Context().Err() == nil {
		r.t.Log(text)
	}
}

// findRepeatedKey returns a key that a JSON object has more than once.
func findRepeatedKey(object string) (key any, exists bool) {
	decoder := json.NewDecoder(strings.NewReader(object))
	keys := map[any]bool{}

	_, err := decoder.Token() // the opening brace
	for err == nil && decoder.More() {
		if key, _ = decoder.Token(); keys[key] {
			return key, true
		}
		keys[key] = true
		err = decoder.Decode(new(json.RawMessage))
	}
	return nil, false
}

// requestRecorder records requests to the API server, and can let them fail.
type requestRecorder struct {
	next http.RoundTripper

	mu       sync.Mutex
	recorded []string // such as "PATCH /apis/...", without watches and leases
	failure  func(*http.Request) int
}

func (r *requestRecorder) RoundTrip(q *http.Request) (*http.Response, error) {
	r.mu.Lock()
	if q.URL.Query().Get("watch") == "" && !strings.Contains(q.URL.Path, "/leases") {
		r.recorded = append(r.recorded, q.Method+" "+q.URL.Path)
	}
	fails := r.failure
	r.mu.Unlock()
	if fails != nil {
		if status := fails(q); status != 0 {
			return errorResponse(q, status), nil
		}
	}

	response, err := r.next.RoundTrip(q)
	if err == nil {
		delayWatch(q, response)
	}
	return response, err
}

func errorResponse(q *http.Request, status int) *http.Response {
	body := fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","message":"injected by the test","code":%d}`, status)
	return &http.Response{
		Status: http.StatusText(status), StatusCode: status, Request: q, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Type": {"application/json"}}, Body: readCloser{strings.NewReader(body)}, ContentLength: int64(len(body)),
	}
}

type readCloser struct{ *strings.Reader }

func (readCloser) Close() error { return nil }

// setFailure sets a function that returns the status of a failed request; 0: it does not fail.
func (r *requestRecorder) setFailure(f func(*http.Request) int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failure = f
}

// drain returns the requests since the last call.
func (r *requestRecorder) drain() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := r.recorded
	r.recorded = nil
	return out
}

func (r *testEnv) apply(name, spec string) {
	r.t.Helper()
	if err := r.tryApply(name, spec); err != nil {
		r.t.Fatal(err)
	}
}

// tryApply applies a manifest as kubectl does.
func (r *testEnv) tryApply(name, spec string) error {
	r.t.Helper()
	u := manifest(r.t, r.namespace, name, spec)
	return r.client.Apply(context.Background(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("kubectl"), client.ForceOwnership)
}

func (r *testEnv) get(name string) *v1alpha1.PosNetwork {
	r.t.Helper()
	var n v1alpha1.PosNetwork
	if err := r.client.Get(context.Background(), client.ObjectKey{Namespace: r.namespace, Name: name}, &n); err != nil {
		r.t.Fatal(err)
	}
	return &n
}

func (r *testEnv) edit(name string, change func(*v1alpha1.PosNetworkSpec)) {
	r.t.Helper()
	n := r.get(name)
	was := n.DeepCopy()
	change(&n.Spec)
	if err := r.client.Patch(context.Background(), n, client.MergeFrom(was)); err != nil {
		r.t.Fatal(err)
	}
}

// await waits until a condition holds for a network.
func (r *testEnv) await(name, what string, holds func(*v1alpha1.PosNetwork) bool) *v1alpha1.PosNetwork {
	r.t.Helper()
	return r.awaitWithin(await.Timeout, name, what, holds)
}

func (r *testEnv) awaitWithin(timeout time.Duration, name, what string, holds func(*v1alpha1.PosNetwork) bool) *v1alpha1.PosNetwork {
	r.t.Helper()
	changes := r.watchObject(&v1alpha1.PosNetworkList{}, name)
	defer changes.Stop()

	var n *v1alpha1.PosNetwork
	await.NoErrorWithin(r.t, timeout, name+": "+what, func() error {
		if n == nil || hasEvent(changes) {
			n = r.get(name)
		}
		if holds(n) {
			return nil
		}
		return fmt.Errorf("the status is %s", formatStatus(n))
	})
	return n
}

// watchObject reports when an object must be read again. To poll it would cost more than most tests do.
func (r *testEnv) watchObject(kind client.ObjectList, name string) watch.Interface {
	r.t.Helper()
	return r.watch(kind, fields.OneTermEqualSelector("metadata.name", name))
}

// watch starts at any resource version. A watch without one ends with an error if the cache of the API server is
// behind for some seconds.
func (r *testEnv) watch(kind client.ObjectList, selector fields.Selector) watch.Interface {
	r.t.Helper()
	w, err := r.client.Watch(context.Background(), kind, &client.ListOptions{
		Namespace:     r.namespace,
		FieldSelector: selector,
		Raw:           &metav1.ListOptions{ResourceVersion: "0"},
	})
	if err != nil {
		r.t.Fatal(err)
	}
	return w
}

// hasEvent takes an event from a watch. It is always true of one that has ended.
func hasEvent(w watch.Interface) bool {
	select {
	case <-w.ResultChan():
		return true
	default:
		return false
	}
}

func (r *testEnv) awaitReady(name string) *v1alpha1.PosNetwork {
	r.t.Helper()
	return r.await(name, "the network is ready", isReady)
}

func isReady(n *v1alpha1.PosNetwork) bool {
	return isObserved(n) && hasCondition(n, v1alpha1.ConditionReady, "True AllReady")
}

// hasCondition compares a condition with its status and reason and, after a colon, a part of its
// message.
func hasCondition(n *v1alpha1.PosNetwork, condition, like string) bool {
	c := meta.FindStatusCondition(n.Status.Conditions, condition)
	like, message, _ := strings.Cut(like, ": ")
	return c != nil && like == string(c.Status)+" "+c.Reason && strings.Contains(c.Message, message)
}

func formatStatus(n *v1alpha1.PosNetwork) string {
	s := n.Status
	text := fmt.Sprintf("%s, generation %d of %d, height %d, %d of %d online, %d of %d ready", s.Phase, s.ObservedGeneration, n.Generation, s.Height, s.OnlineStake, s.TotalStake, s.ReadyValidators, s.Validators)
	for _, c := range s.Conditions {
		text += fmt.Sprintf("\n  %s %s %s: %s", c.Type, c.Status, c.Reason, c.Message)
	}
	for _, v := range s.ValidatorStatuses {
		text += fmt.Sprintf("\n  %+v", v)
	}
	return text
}

// pods returns the pods of a network by validator.
func (r *testEnv) pods(network string) map[string]*corev1.Pod {
	r.t.Helper()
	var list corev1.PodList
	if err := r.client.List(context.Background(), &list, client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.LabelNetwork: network}); err != nil {
		r.t.Fatal(err)
	}
	out := map[string]*corev1.Pod{}
	for i := range list.Items {
		if validator := list.Items[i].Labels[v1alpha1.LabelValidator]; out[validator] == nil { // a copy has a longer name
			out[validator] = &list.Items[i]
		}
	}
	return out
}

// statefulSet returns the StatefulSet of a validator; nil: there is none.
func (r *testEnv) statefulSet(network, validator string) *appsv1.StatefulSet {
	r.t.Helper()
	s := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: resources.StatefulSetName(network, validator)}}
	if !r.exists(s) {
		return nil
	}
	return s
}

// exists reads an object, and reports whether it exists.
func (r *testEnv) exists(o client.Object) bool {
	r.t.Helper()
	err := r.client.Get(context.Background(), client.ObjectKeyFromObject(o), o)
	if client.IgnoreNotFound(err) != nil {
		r.t.Fatal(err)
	}
	return err == nil
}

// events returns the Events of a network, each as "Warning Reason: note".
func (r *testEnv) events(network string) []string {
	r.t.Helper()
	var list eventsv1.EventList
	if err := r.client.List(context.Background(), &list, client.InNamespace(r.namespace)); err != nil {
		r.t.Fatal(err)
	}
	var out []string
	for _, e := range list.Items {
		if e.Regarding.Kind == v1alpha1.Kind && e.Regarding.Name == network {
			out = append(out, fmt.Sprintf("%s %s: %s", e.Type, e.Reason, e.Note))
		}
	}
	slices.Sort(out)
	return out
}

func (r *testEnv) awaitEvent(network, prefix string) {
	r.t.Helper()
	await.NoError(r.t, "there is an Event "+prefix, func() error {
		all := r.events(network)
		for _, e := range all {
			if strings.HasPrefix(e, prefix) {
				return nil
			}
		}
		return fmt.Errorf("the Events are %s", strings.Join(all, "\n  "))
	})
}
