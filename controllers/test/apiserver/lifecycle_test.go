package apiserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
)

func manifest(t *testing.T, namespace, name, spec string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	text := "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: " + name + ", namespace: " + namespace + "}\nspec:\n" + spec
	if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
		t.Fatal(err)
	}
	return u
}

const (
	// fourValidators do not include a critical one.
	fourValidators = "  validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}]\n"
	// twoValidators suffice where a second node matters, but the quorum does not: alice is one by herself.
	twoValidators = "  validators: [{name: alice, stake: 7}, {name: bob, stake: 3}]\n"
	// activeBuilder builds blocks continuously, idleBuilder none.
	activeBuilder = "  builder: {when: \"idle >= duration('300ms')\", interval: 100ms}\n  consensus: {minBlockInterval: 0s, proposeTimeout: 500ms}\n"
	idleBuilder   = "  builder: {when: \"false\"}\n"
	// waitingBuilder builds none either, but could, so that a PosTest passes.
	waitingBuilder = "  builder: {when: \"pool.size >= 1000\"}\n"
	// quietBuilder builds a first block, and then only those for records. A stake change needs two further ones.
	quietBuilder = "  builder: {when: \"height <= 1 || pool.size >= 1\", interval: 100ms}\n" +
		"  consensus: {minBlockInterval: 0s, proposeTimeout: 500ms}\n"
)

// listObjects returns the objects of a network as "Kind name", in order, without hashes in names.
func (r *testEnv) listObjects(network string) []string {
	r.t.Helper()
	var out []string
	for kind, list := range map[string]client.ObjectList{
		"StatefulSet": &appsv1.StatefulSetList{}, "Secret": &corev1.SecretList{}, "ConfigMap": &corev1.ConfigMapList{}, "Service": &corev1.ServiceList{},
		"ServiceAccount": &corev1.ServiceAccountList{}, "PodDisruptionBudget": &policyv1.PodDisruptionBudgetList{}, "NetworkPolicy": &networkingv1.NetworkPolicyList{},
		"PersistentVolumeClaim": &corev1.PersistentVolumeClaimList{},
	} {
		if err := r.client.List(context.Background(), list, client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.LabelNetwork: network}); err != nil {
			r.t.Fatal(err)
		}
		err := meta.EachListItem(list, func(o runtime.Object) error {
			name := o.(client.Object).GetName()
			if kind == "ConfigMap" {
				name = contentHash.ReplaceAllString(name, "$1")
			}
			out = append(out, kind+" "+name)
			return nil
		})
		if err != nil {
			r.t.Fatal(err)
		}
	}
	slices.Sort(out)
	return out
}

var contentHash = regexp.MustCompile("^(.*-config)-[0-9a-f]{10}$")

// awaitObjects waits until these are the objects of a network.
func (r *testEnv) awaitObjects(network string, want []string) {
	r.t.Helper()
	slices.Sort(want)
	await.NoError(r.t, "the objects of "+network, func() error {
		if got := r.listObjects(network); !slices.Equal(got, want) {
			return fmt.Errorf("the objects are %s", strings.Join(got, ", "))
		}
		return nil
	})
}

func networkObjects(n string) []string {
	return []string{
		"ConfigMap " + n + "-genesis", "ConfigMap " + n + "-peers", "Secret " + n + "-authority", "Service " + n + "-nodes", "Service " + n + "-api",
		"ServiceAccount " + n + "-node", "NetworkPolicy " + n, "PodDisruptionBudget " + n, "ConfigMap " + n + ".env",
	}
}

func validatorObjects(n, v string) []string {
	v = n + "-" + v
	return []string{"StatefulSet " + v, "ConfigMap " + v + "-config", "Secret " + v + "-keys", "PersistentVolumeClaim data-" + v + "-0"}
}

func allObjects(n string, validators ...string) []string {
	out := networkObjects(n)
	for _, v := range validators {
		out = append(out, validatorObjects(n, v)...)
	}
	return out
}

func TestCreateNetwork(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+"  builder: {when: \"height <= 12\"}\n  consensus: {minBlockInterval: 0s}\n")
	r.awaitReady("alpha")
	n := r.await("alpha", "there are blocks", func(n *v1alpha1.PosNetwork) bool {
		return isReady(n) && n.Status.Height > 10 && len(n.Status.Winners) == 10 // a slow node can fall behind
	})
	s := n.Status
	if s.TotalStake != 100 || s.OnlineStake != 100 || s.FaultMargin != 33 || s.ReadyValidators != 4 || s.HeadTime == nil || len(s.HeadHash) != 64 {
		t.Errorf("the status is %s", formatStatus(n))
	}
	if s.Winners[0].Height != s.Height || s.Winners[0].Hash != s.HeadHash || s.Endpoints.API != "ws://alpha-api."+r.namespace+".svc:9000/ws" {
		t.Errorf("the winners are %+v at %+v", s.Winners, s.Endpoints)
	}
	for _, want := range []string{"Degraded False AllOnline", "QuorumLost False QuorumOnline", "Diverged False SameBlocks"} {
		condition, like, _ := strings.Cut(want, " ")
		if !hasCondition(n, condition, like) {
			t.Errorf("%s is not %s: %s", condition, like, formatStatus(n))
		}
	}
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave"))
	if c := r.pods("alpha")["alice"].Spec.SecurityContext; c.RunAsUser == nil || c.FSGroup == nil {
		t.Errorf("the pod has no user or no group: %v", c)
	}
	r.awaitEvent("alpha", "Normal Created: created with 4 validators and genesis ")
	if e := r.events("alpha"); len(e) != 1 {
		t.Errorf("there are other Events: %v", e)
	}
}

// For an idle network, no request is sent but the heartbeat.
func TestNoRequestsWhenIdle(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+idleBuilder)
	n := r.awaitReady("alpha")
	if n.Status.Height != 0 || n.Status.Phase != v1alpha1.PhaseRunning {
		t.Fatalf("the network is not idle: %s", formatStatus(n))
	}
	r.awaitIdle("alpha")
	r.awaitHeartbeat("alpha")
}

// New blocks alone are not written before the interval has passed. Other changes are written at once.
func TestStatusWriteRate(t *testing.T) {
	t.Parallel()
	t.Run("without staking", func(t *testing.T) { testStatusWriteRate(t, "") })
	t.Run("with rewards", func(t *testing.T) {
		testStatusWriteRate(t, "  staking: {epochBlocks: 1, downtime: {minSignedPercent: 0}}\n")
	})
}

func testStatusWriteRate(t *testing.T, staking string) {
	t.Parallel()
	const interval = 10 * time.Second
	// The rewards are too small to take the quorum from alice.
	const validators = "  validators: [{name: alice, stake: 70000}, {name: bob, stake: 30000}]\n"

	r := newEnvWithoutOperator(t)
	r.requests, r.stop = r.startManager(controllers.Options{StatusInterval: interval})
	r.apply("alpha", validators+activeBuilder+staking)
	r.awaitReady("alpha")
	r.await("alpha", "there is a block", hasBlock)

	r.awaitNoRequests("for new blocks", func() {
		first := r.nodeHeight("alpha", "alice")
		r.await("alpha", "there are new blocks", func(*v1alpha1.PosNetwork) bool {
			return r.nodeHeight("alpha", "alice") >= first+3
		})
		r.clock.AwaitPoll(t)
		r.reconcile("alpha")
	})

	height := r.get("alpha").Status.Height
	r.clock.Step(interval)
	r.await("alpha", "the blocks are written", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })

	r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-bob-0": true}})
	r.delete(r.pods("alpha")["bob"])
	r.awaitCondition("alpha", v1alpha1.ConditionReady, "False ValidatorsOffline")
}

// Changes by others are reverted without an effect on pods.
func TestDriftCorrection(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+idleBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	all := allObjects("alpha", "alice", "bob", "carol", "dave")
	at := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: r.namespace, Name: name} }
	for _, o := range []client.Object{
		&corev1.Service{ObjectMeta: at("alpha-api")}, &corev1.ConfigMap{ObjectMeta: at("alpha-peers")}, &corev1.ServiceAccount{ObjectMeta: at("alpha-node")},
		&policyv1.PodDisruptionBudget{ObjectMeta: at("alpha")}, &networkingv1.NetworkPolicy{ObjectMeta: at("alpha")}, &corev1.ConfigMap{ObjectMeta: at("alpha-genesis")},
	} {
		if err := r.client.Delete(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	r.awaitObjects("alpha", all)
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: at("alpha")}
	r.exists(budget)
	was := budget.DeepCopy()
	budget.Spec.MinAvailable = nil
	budget.Spec.MaxUnavailable = new(intstr.FromInt(3))
	if err := r.client.Patch(t.Context(), budget, client.MergeFrom(was)); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "the budget is restored", func() error {
		if r.exists(budget); budget.Spec.MinAvailable.String() != "3" {
			return fmt.Errorf("the budget is %+v", budget.Spec)
		}
		return nil
	})
	r.assertPodsUnchanged("alpha", before)
}

// assertPodsUnchanged fails if pods were replaced.
func (r *testEnv) assertPodsUnchanged(network string, before map[string]*corev1.Pod, except ...string) {
	r.t.Helper()
	now := r.pods(network)
	for name, pod := range before {
		if slices.Contains(except, name) {
			continue
		}
		if now[name] == nil || now[name].UID != pod.UID {
			r.t.Errorf("the pod of %s was replaced", name)
		}
	}
}

func TestPodAndOperatorRestart(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	if err := r.client.Delete(t.Context(), before["bob"]); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "bob has a new pod", func() error {
		if now := r.pods("alpha")["bob"]; now == nil || now.UID == before["bob"].UID {
			return fmt.Errorf("the pod is %v", now)
		}
		return nil
	})
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before, "bob")

	before = r.pods("alpha")
	r.stop()
	height, versions := r.get("alpha").Status.Height, r.resourceVersions("alpha")
	r.startOperator()
	r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })
	r.assertPodsUnchanged("alpha", before)
	if now := r.resourceVersions("alpha"); !maps.Equal(now, versions) {
		t.Errorf("the operator restarted and changed objects: versions %v, now %v", versions, now)
	}
	for _, e := range r.events("alpha") {
		if !strings.HasPrefix(e, "Normal Created") && !strings.Contains(e, "validators offline: bob") {
			t.Errorf("there is an Event: %s", e)
		}
	}
}

// resourceVersions returns the resource versions of a network's objects, by kind and name.
func (r *testEnv) resourceVersions(network string) map[string]string {
	r.t.Helper()
	out := map[string]string{}
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.SecretList{}, &corev1.ConfigMapList{}, &corev1.ServiceList{}, &corev1.PersistentVolumeClaimList{},
	} {
		if err := r.client.List(r.t.Context(), list, client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.LabelNetwork: network}); err != nil {
			r.t.Fatal(err)
		}
		_ = meta.EachListItem(list, func(o runtime.Object) error { // the function returns no error
			version := o.(client.Object).GetResourceVersion()
			if s, ok := o.(*appsv1.StatefulSet); ok {
				version = fmt.Sprint(s.Generation, s.Labels, s.Annotations) // its status changes with its pod's
			}
			out[fmt.Sprintf("%T %s", o, o.(client.Object).GetName())] = version
			return nil
		})
	}
	return out
}

func TestLeaderElection(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutOperator(t)
	first, stop := r.startWithLeaderElection()
	r.apply("alpha", singleValidator+activeBuilder)
	r.awaitReady("alpha")
	second, _ := r.startWithLeaderElection()
	height := r.get("alpha").Status.Height
	r.await("alpha", "the first operator writes the status", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height+3 })
	for _, one := range second.drain() {
		if method, _, _ := strings.Cut(one, " "); method != "GET" {
			t.Errorf("the second operator wrote: %s", one)
		}
	}
	before := r.pods("alpha")
	stop()
	first.drain()
	height = r.get("alpha").Status.Height
	r.await("alpha", "the second operator writes the status", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })
	r.assertPodsUnchanged("alpha", before)
	for _, one := range first.drain() {
		if !strings.HasSuffix(one, "/events") { // the event of the leader election
			t.Errorf("the stopped operator sent %s", one)
		}
	}
}

// This operator has the clock and the delays of production.
func TestProbesAndMetrics(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutOperator(t)
	block, err := freeport.Allocate(2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(block.Release)
	r.startWithOwnTiming(controllers.Options{ProbeAddress: block.Address(0), MetricsAddress: block.Address(1)})
	page := func(address, path string) string {
		text := ""
		await.NoError(t, path+" responds", func() error {
			response, err := http.Get("http://" + address + path)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			all, err := io.ReadAll(response.Body)
			if text = string(all); response.StatusCode != http.StatusOK {
				err = fmt.Errorf("%s: %s", response.Status, text)
			}
			return err
		})
		return text
	}
	page(block.Address(0), "/healthz")
	page(block.Address(0), "/readyz")
	r.apply("gauged", twoValidators+idleBuilder)
	n := r.awaitReady("gauged")
	network := fmt.Sprintf("namespace=%q,network=%q} ", r.namespace, n.Name)
	labels := "{" + network
	for _, want := range []string{
		"posnet_network_height" + labels + "0\n", "posnet_network_stake_total" + labels + "10\n", "posnet_network_stake_online" + labels + "10\n",
		"posnet_network_quorum" + labels + "1\n", "posnet_network_validators" + labels + "2\n", "posnet_network_validators_online" + labels + "2\n",
		`posnet_network_condition{condition="Ready",` + network + "1\n", `posnet_network_condition{condition="QuorumLost",` + network + "0\n",
		`posnet_network_condition{condition="LotteryFair",` + network + "-1\n",
		"posnet_operator_status_writes_total" + labels, `posnet_operator_object_writes_total{kind="StatefulSet",verb="apply"} `, `controller_runtime_reconcile_total{controller="posnetwork"`,
	} {
		await.NoError(t, "the metrics are those of a healthy network", func() error { // a node can time out on a busy host
			if !strings.Contains(page(block.Address(1), "/metrics"), want) {
				return fmt.Errorf("they lack %q", want)
			}
			return nil
		})
	}
	r.delete(n)
	await.NoError(t, "there are no metrics of the deleted network", func() error {
		if strings.Contains(page(block.Address(1), "/metrics"), network) {
			return errors.New("there are")
		}
		return nil
	})
}
