package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
)

// savedChain is what a test remembers of a network before a reset.
type savedChain struct {
	env      *testEnv
	network  string
	id       string
	data     map[apitypes.UID]string // claims and Secrets
	services map[apitypes.UID]string // their addresses
}

func (r *testEnv) saveChain(network string) savedChain {
	r.t.Helper()
	c := savedChain{r, network, r.get(network).Status.NetworkID, map[apitypes.UID]string{}, map[apitypes.UID]string{}}

	var claims corev1.PersistentVolumeClaimList
	var secrets corev1.SecretList
	var services corev1.ServiceList
	for _, list := range []client.ObjectList{&claims, &secrets, &services} {
		err := r.client.List(r.t.Context(), list, client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.LabelNetwork: network})
		if err != nil {
			r.t.Fatal(err)
		}
	}

	for _, claim := range claims.Items {
		c.data[claim.UID] = fmt.Sprintf("%s (terminating: %t)", claim.Name, claim.DeletionTimestamp != nil)
	}
	for _, secret := range secrets.Items {
		c.data[secret.UID] = secret.Name
	}
	for _, service := range services.Items {
		c.services[service.UID] = service.Name + " " + service.Spec.ClusterIP
	}
	return c
}

// request returns the line of a spec that deletes the chain.
func (c savedChain) request() string { return fmt.Sprintf("  reset: {networkId: %q}\n", c.id) }

func (c savedChain) assertKept() {
	c.env.t.Helper()

	if now := c.env.saveChain(c.network); now.id != c.id || !maps.Equal(now.data, c.data) {
		c.env.t.Fatalf("the chain was %s with %v\nand is %s with %v", c.id, c.data, now.id, now.data)
	}
}

// assertReplaced returns the next chain.
func (c savedChain) assertReplaced() savedChain {
	c.env.t.Helper()

	now := c.env.saveChain(c.network)
	if now.id == c.id || !maps.Equal(now.services, c.services) {
		c.env.t.Fatalf("the chain was %s with the Services %v\nand is %s with %v", c.id, c.services, now.id, now.services)
	}
	for uid, name := range now.data {
		if c.data[uid] != "" {
			c.env.t.Errorf("%s remains", name)
		}
	}

	for name, pod := range c.env.pods(c.network) {
		if status, err := c.env.nodeStatus(pod); err != nil || status.NetworkID.String() != now.id {
			c.env.t.Errorf("%s runs the chain %s, want %s: %v", name, status.NetworkID, now.id, err)
		}
	}
	return now
}

func (c savedChain) awaitReplaced() savedChain {
	c.env.t.Helper()

	c.env.await(c.network, "a new chain has a block", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.NetworkID != c.id && isReady(n) && hasBlock(n)
	})
	return c.assertReplaced()
}

func (r *testEnv) requestReset(network string) savedChain {
	r.t.Helper()

	old := r.saveChain(network)
	r.edit(network, func(s *v1alpha1.PosNetworkSpec) { s.Reset = &v1alpha1.Reset{NetworkID: old.id} })
	return old
}

func (r *testEnv) awaitResetState(network string, state v1alpha1.ResetState) *v1alpha1.ResetStatus {
	r.t.Helper()

	return r.await(network, "the reset is "+string(state), func(n *v1alpha1.PosNetwork) bool {
		return isObserved(n) && reset.HasState(n, state)
	}).Status.Reset
}

func (r *testEnv) assertBalanceOfDev0(network string, want uint64) {
	r.t.Helper()

	if got := r.balance(network, topology.DevKey(0).Public()); got != want {
		r.t.Errorf("dev0 has %d tokens, want %d", got, want)
	}
}

func ledgerWith(balance int) string {
	return fmt.Sprintf("  ledger: {devAccounts: {count: 1, balance: %d}}\n", balance)
}

func TestResetChangesTheGenesis(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	for _, name := range []string{"alice", "bob", "carol", "dave"} { // a shared host can cause a Warning
		r.kubelet.AddHost(name, resources.PodName("alpha", name))
	}
	const base = fourValidators + quietBuilder + "  storage: {whenDeleted: Retain}\n  api: {service: {type: NodePort}}\n"
	r.apply("alpha", base+ledgerWith(5))
	r.await("alpha", "there is a block", hasBlock)
	first := r.saveChain("alpha")

	staking := base + ledgerWith(7) + "  staking: {}\n"
	assertRejected := func(spec string) {
		if err := r.tryApply("alpha", spec); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "spec.reset") {
			t.Fatalf("got %v for\n%s", err, spec)
		}
	}
	assertRejected(staking)
	r.apply("alpha", staking+first.request())
	second := first.awaitReplaced()
	r.awaitResetState("alpha", v1alpha1.ResetComplete)
	r.assertBalanceOfDev0("alpha", 7)
	if version := r.get("alpha").Status.ProtocolVersion; version != 3 {
		t.Errorf("the chain with staking has protocol version %d", version)
	}

	r.awaitEvent("alpha", "Normal Reset")
	if events := strings.Join(r.events("alpha"), "\n"); strings.Contains(events, "Warning ") {
		t.Errorf("a planned reset has the Events\n%s", events)
	}

	t.Log("the request acts once, and allows no further change")
	assertRejected(base + ledgerWith(5) + first.request())
	assertRejected(base + ledgerWith(5))
	for _, spec := range []string{staking, staking + first.request()} {
		r.apply("alpha", spec)
		r.awaitReady("alpha")
		second.assertKept()
	}

	t.Log("another id is ignored")
	r.apply("alpha", staking+savedChain{id: strings.Repeat("a", 64)}.request())
	r.assertContains(r.awaitResetState("alpha", v1alpha1.ResetIgnored).Message, "or copy its networkId")
	r.awaitEvent("alpha", "Warning ResetIgnored")
	second.assertKept()
}

func (r *testEnv) hasConditionMetric(condition string) bool {
	families, err := crmetrics.Registry.Gather()
	if err != nil {
		r.t.Fatal(err)
	}

	for _, family := range families {
		for _, metric := range family.GetMetric() {
			labels := map[string]string{}
			for _, label := range metric.GetLabel() {
				labels[label.GetName()] = label.GetValue()
			}
			if labels["namespace"] == r.namespace && labels["condition"] == condition {
				return true
			}
		}
	}
	return false
}

func TestResetAfterBanAndHalt(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", banningSpec)
	r.awaitReady("alpha")
	r.setFaults("alpha", "equivocate dave")
	r.await("alpha", "dave is banned", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.ValidatorStatuses[3].Staking.State == v1alpha1.ValidatorBanned && r.hasConditionMetric("ValidatorBanned")
	})
	r.setFaults("alpha", "stop alice bob")
	r.await("alpha", "the chain is halted", func(n *v1alpha1.PosNetwork) bool { return 2*n.Status.OnlineStake < n.Status.TotalStake })

	old := r.saveChain("alpha")
	r.apply("alpha", fourValidators+quietBuilder+old.request())
	old.awaitReplaced()
	r.awaitFaults("alpha")
	if n := r.get("alpha"); n.Status.ProtocolVersion != 1 || n.Status.OnlineStake != 100 {
		t.Errorf("the chain without staking has version %d and the status %s", n.Status.ProtocolVersion, formatStatus(n))
	}
	if r.hasConditionMetric("ValidatorBanned") {
		t.Error("the metric of the ban remains")
	}
}

func TestResetEndsOtherWork(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+quietBuilder+allowDestructive)
	r.awaitReady("alpha")

	t.Log("a test cannot reset, even without the webhook")
	old := r.saveChain("alpha")
	r.createTest("resets", "  network: alpha\n  steps: [{name: one, apply: {"+strings.TrimSpace(old.request())+"}}]\n")
	r.awaitVerdict("resets", v1alpha1.VerdictError, "cannot reset")
	old.assertKept()

	t.Log("tests")
	r.startTest("running", "  network: alpha\n  steps: [{name: one, stop: [bob], for: 1h}]\n")
	r.createTest("queued", shortTest)
	r.awaitTest("queued", "it waits", func(s *v1alpha1.PosTestStatus) bool { return len(s.Conditions) > 0 })
	r.requestReset("alpha")
	r.awaitVerdict("running", v1alpha1.VerdictError, "reset")
	r.awaitVerdict("queued", v1alpha1.VerdictPassed, "")
	old = old.assertReplaced()

	t.Log("faults and mining")
	r.setFaults("alpha", "delay 50ms")
	r.awaitFaults("alpha", "Active")
	r.requestMining("alpha", mining.Request{ID: "endless", NetworkID: old.id, Blocks: 100_000})
	r.awaitMining("alpha", 2)
	r.requestReset("alpha").awaitReplaced()
	r.awaitMiningFailure("alpha", "")
	r.awaitFaults("alpha")
	if height := r.nodeHeight("alpha", "alice"); height > 2 {
		t.Errorf("the quiet chain has %d blocks", height)
	}

	t.Log("a rollout that is stuck at its first pod, and a change of stake")
	r.kubelet.InjectFaults(faults{MissingImage: upgradedImage})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.awaitCondition("alpha", v1alpha1.ConditionDegraded, "True ImageUnavailable")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators[1].Stake = 9 })
	r.await("alpha", "the operator has seen the edit", isObserved)
	old = r.requestReset("alpha")
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True ImageUnavailable: reset has not deleted")
	r.kubelet.InjectFaults(faults{})
	old.awaitReplaced()
	for _, v := range r.genesisOf("alpha").Validators {
		if got := r.pods("alpha")[v.Name].Spec.Containers[0].Image; got != upgradedImage || (v.Name == "bob" && v.Stake != 9) {
			t.Errorf("%s starts with the image %s and the stake %d", v.Name, got, v.Stake)
		}
	}
}

func TestResetDuringMove(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	host := r.kubelet.AddHost("worker", "alpha-bob-0")
	r.create(&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: r.namespace}, Provisioner: "example.com/local"})
	r.grantHostRights()
	r.startRealTimeOperator()
	r.apply("alpha", twoValidators+activeBuilder+"  disruption: {replaceOnDrain: true}\n  storage: {storageClassName: "+r.namespace+"}\n")
	r.awaitReady("alpha")
	r.provisionLocalVolume("bob", host.Name)

	r.kubelet.InjectFaults(faults{SlowShutdown: true})
	host.Cordon()
	r.awaitTerminating("bob")

	old := r.requestReset("alpha")
	r.awaitResetState("alpha", v1alpha1.ResetRunning)
	r.kubelet.InjectFaults(faults{})
	old.awaitReplaced()
}

func TestResetWaits(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const base = singleValidator + activeBuilder
	const fromSnapshot = base + "  ledger: {snapshot: monday}\n"
	r.apply("alpha", twoValidators+activeBuilder+ledgerWith(5))
	r.await("alpha", "there is a block", hasBlock)
	r.apply("alpha", base+ledgerWith(5)) // the data of bob is retained
	r.await("alpha", "bob has left", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && len(r.pods("alpha")) == 1 })
	old := r.saveChain("alpha")
	pods := r.pods("alpha")

	t.Log("the old chain runs with its old spec, and the edit can be reverted")
	for _, spec := range []string{fromSnapshot, base + "  paused: true\n", singleValidator + "  builder: {when: height}\n"} {
		r.apply("alpha", spec+"  logLevel: debug\n"+old.request())
		r.awaitResetState("alpha", v1alpha1.ResetWaiting)
		r.await("alpha", "the chain grows", isAbove(int64(r.nodeHeight("alpha", "alice"))))

		r.apply("alpha", base+ledgerWith(5))
		r.awaitReady("alpha")
		old.assertKept()
		r.assertPodsUnchanged("alpha", pods)
	}

	t.Log("an unfinished snapshot gets the old chain")
	r.requests.setFailure(func(q *http.Request) int {
		if strings.HasSuffix(q.URL.Path, "/possnapshots/monday/status") || (q.Method == http.MethodPost && isFor(q, "configmaps")) {
			return http.StatusServiceUnavailable
		}
		return 0
	})
	r.createSnapshot("monday", "alpha")
	r.apply("alpha", base+ledgerWith(7)+old.request())
	r.awaitCondition("alpha", v1alpha1.ConditionReady, "False WaitingForSnapshot: monday")
	old.assertKept()
	r.requests.setFailure(nil)
	if id := r.awaitSnapshot("monday", "True Saved").Status.NetworkID; id != old.id {
		t.Errorf("the snapshot has the chain %s, want %s", id, old.id)
	}
	old = old.awaitReplaced()
	r.assertBalanceOfDev0("alpha", 7)

	t.Log("a paused network is reset when it resumes")
	r.apply("alpha", fromSnapshot+old.request()+"  paused: true\n")
	r.awaitResetState("alpha", v1alpha1.ResetWaiting)
	r.apply("alpha", fromSnapshot+old.request())
	old.awaitReplaced()
	r.assertBalanceOfDev0("alpha", 5)
}

func isFor(q *http.Request, resource string) bool {
	return slices.Contains(strings.Split(q.URL.Path, "/"), resource)
}

// A finalizer holds the reset in the state Running. Then the operator ends after it has installed the new keys, so
// the next one cannot know that they have never signed.
func TestResetIsInterrupted(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+quietBuilder)
	r.await("alpha", "there is a block", hasBlock)

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-bob-0")}
	setFinalizers := func(list string) {
		patch := client.RawPatch(apitypes.MergePatchType, []byte(`{"metadata":{"finalizers":`+list+`}}`))
		if err := r.client.Patch(t.Context(), claim, patch); err != nil {
			t.Fatal(err)
		}
	}
	setFinalizers(`["example.com/backup"]`)

	old := r.requestReset("alpha")
	r.awaitResetState("alpha", v1alpha1.ResetRunning)
	announced := r.get("alpha").Status.NetworkID
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Reset = nil })
	r.awaitNoPods("alpha")
	r.awaitTimeout("alpha", "the status names the claim", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True ResetBlocked: data-alpha-bob-0")
	})

	r.requests.setFailure(func(q *http.Request) int {
		if q.Method != http.MethodGet && isFor(q, "configmaps") {
			return http.StatusServiceUnavailable
		}
		return 0
	})
	prepared := &corev1.Secret{ObjectMeta: r.objectMeta("alpha-next-chain")}
	if !r.exists(prepared) {
		t.Fatal("the next chain is not prepared")
	}
	setFinalizers("null")
	r.awaitDeleted(prepared)
	r.stop()
	if r.exists(&corev1.ConfigMap{ObjectMeta: r.objectMeta(resources.PeersName("alpha"))}) {
		t.Fatal("the first-start list exists already")
	}

	r.startOperator()
	if id := old.awaitReplaced().id; id != announced {
		t.Errorf("the new chain is %s, but the status has announced %s", id, announced)
	}
}

// The old process of bob keeps dialing the address of alice.
func TestResetWithSurvivingProcess(t *testing.T) {
	t.Parallel()

	for name, startOperator := range map[string]func(*testEnv){
		"with Nodes": (*testEnv).startOperatorWithHosts,
		"namespaced": (*testEnv).startOperator,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newEnvWithoutOperator(t)
			host := r.kubelet.AddHost("worker", "alpha-bob-0")
			startOperator(r)
			r.apply("alpha", twoValidators+activeBuilder)
			r.awaitReady("alpha")
			survivor, err := r.dial("alpha", "bob")
			if err != nil {
				t.Fatal(err)
			}
			defer survivor.Close()

			host.AbandonProcesses()
			host.NoticeLoss()
			next := r.requestReset("alpha").awaitReplaced()
			r.awaitRejected(survivor)

			r.await("alpha", "the new chain grows", isAbove(r.get("alpha").Status.Height+3))
			r.awaitReady("alpha")
			next.assertKept()
		})
	}
}

func (r *testEnv) awaitRejected(survivor *nodeclient.Client) {
	r.t.Helper()

	await.NoError(r.t, "the old process has reached a new node, and stays alone", func() error {
		s, err := survivor.Status(r.t.Context())
		if err == nil && (s.OnlineStake == s.TotalStake || !strings.Contains(s.PeerError, "network")) {
			return fmt.Errorf("%d of %d are online, and the error of its peer is %q", s.OnlineStake, s.TotalStake, s.PeerError)
		}
		return err
	})
}
