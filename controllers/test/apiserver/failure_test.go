package apiserver

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
)

func (r *testEnv) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: r.namespace, Name: name}
}

func (r *testEnv) create(o client.Object) {
	r.t.Helper()
	if err := r.client.Create(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
}

func (r *testEnv) delete(o client.Object) {
	r.t.Helper()
	if err := r.client.Delete(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
}

// Without the webhook, the status reports an invalid rule, and running pods are not changed.
func TestInvalidBuilderRule(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("beta", twoValidators+"  builder: {when: \"pool.size >=\"}\n")
	r.await("beta", "the invalid rule is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionReady, "False InvalidSpec: column 13") && n.Status.Phase == v1alpha1.PhasePending && len(n.Status.ValidatorStatuses) == 2
	})
	r.awaitEvent("beta", "Warning InvalidSpec: spec.builder.when: Invalid value: builder rule \"pool.size >=\": column 13")
	if created := r.listObjects("beta"); len(created) > 0 {
		t.Errorf("objects were created: %v", created)
	}
	r.edit("beta", func(s *v1alpha1.PosNetworkSpec) { s.Builder.When = "true" })
	r.awaitReady("beta")

	before, height := r.pods("beta"), r.get("beta").Status.Height
	r.edit("beta", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators[1].Builder, s.Image = &v1alpha1.BuilderOverride{When: "height"}, upgradedImage
	})
	r.await("beta", "the invalid rule is reported, and there are new blocks", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionReady, "False InvalidSpec: spec.validators[1].builder.when") && hasCondition(n, v1alpha1.ConditionProgressing, "False InvalidSpec: Nothing changes until the spec is corrected") &&
			n.Status.Height > height+1 && n.Status.OnlineStake == 10
	})
	r.assertPodsUnchanged("beta", before)
}

func TestPodIssues(t *testing.T) {
	t.Parallel() // otherwise all other tests wait for these
	for name, tt := range map[string]struct {
		faults faults
		want   string
	}{
		"image":  {faults{MissingImage: image}, "ImageUnavailable: pod image-a-0 cannot pull image " + image + " (ImagePullBackOff): Back-off pulling image"},
		"quota":  {faults{QuotaExceeded: true}, "QuotaExceeded: the pod of StatefulSet quota-a cannot be created: "},
		"volume": {faults{VolumesPending: true}, "VolumeUnavailable: volume claim data-volume-a-0 has no volume yet"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newTestEnv(t)
			r.kubelet.InjectFaults(tt.faults)
			r.apply(name, "  validators: [{name: a, stake: 1}]\n"+idleBuilder)
			reason, message, _ := strings.Cut(tt.want, ": ")
			r.awaitTimeout(name, "the issue is reported", func(n *v1alpha1.PosNetwork) bool {
				if tt.faults.VolumesPending {
					r.clock.Step(time.Minute) // a volume may take a quarter of an hour
				}
				return hasCondition(n, v1alpha1.ConditionDegraded, "True "+reason+": "+message) && hasCondition(n, v1alpha1.ConditionStalled, "True "+reason) &&
					hasCondition(n, v1alpha1.ConditionProgressing, "False "+reason+": "+message) && hasCondition(n, v1alpha1.ConditionReady, "False "+reason+": "+message)
			})
			r.awaitEvent(name, "Warning "+reason+": "+message)
			r.kubelet.InjectFaults(faults{})
			r.awaitReady(name)
		})
	}
}

// An autoscaler may add a node, for a new network and during a rollout.
func TestWaitingForScheduler(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const validators = "  validators: [{name: a, stake: 1}, {name: b, stake: 9}]\n"
	const cause = "Unschedulable: pod alpha-a-0 cannot be scheduled: 0/1 nodes are available: 1 Insufficient cpu"

	for _, image := range []string{image, upgradedImage} {
		r.kubelet.InjectFaults(faults{Unschedulable: true})
		r.apply("alpha", validators+idleBuilder+"  image: "+image+"\n")
		r.await("alpha", "the network waits", func(n *v1alpha1.PosNetwork) bool {
			if meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionStalled) {
				t.Fatalf("the status is %s", formatStatus(n))
			}
			return hasCondition(n, v1alpha1.ConditionProgressing, "True "+cause) &&
				hasCondition(n, v1alpha1.ConditionReady, "False "+cause)
		})

		r.kubelet.InjectFaults(faults{})
		r.awaitReady("alpha")
	}
}

func TestQuotaExceeded(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	quota := &corev1.ResourceQuota{ObjectMeta: r.objectMeta("small"), Spec: corev1.ResourceQuotaSpec{
		Hard: corev1.ResourceList{"count/statefulsets.apps": resource.MustParse("0")},
	}}
	r.create(quota)
	// The quota controller, which does not run here, would set this status.
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{"count/statefulsets.apps": resource.MustParse("0")}}
	if err := r.client.Status().Update(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	r.apply("alpha", singleValidator+activeBuilder)
	r.await("alpha", "the issue is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionProgressing, "False QuotaExceeded: apply StatefulSet alpha-alice: statefulsets.apps \"alpha-alice\" is forbidden: exceeded quota: small")
	})
	r.delete(quota)
	r.awaitReady("alpha")

	// The status of the others does not depend on a new validator.
	quota = &corev1.ResourceQuota{ObjectMeta: r.objectMeta("secrets"), Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/secrets": resource.MustParse("0")}}}
	r.create(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard}
	if err := r.client.Status().Update(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "eve", Stake: 1})
	})
	n := r.await("alpha", "the issue is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionProgressing, "False QuotaExceeded: create Secret alpha-eve-keys")
	})
	if n.Status.OnlineStake != 1 {
		t.Errorf("the status is %s", formatStatus(n))
	}
	r.delete(quota)
	r.awaitReady("alpha")
}

// A validator whose volume claim and pod are deleted, in this order, continues with an empty volume and the
// same key. kubectl posnet replace relies on this.
func TestVolumeReplacement(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+quietBuilder)
	r.awaitReady("alpha")
	before, key := r.pods("alpha"), r.statefulSet("alpha", "bob").Annotations[v1alpha1.AnnotationKey]
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName("alpha", "bob"))}
	r.exists(claim)
	r.delete(claim.DeepCopy())
	r.delete(before["bob"])
	await.NoError(t, "bob has a new volume and a new pod", func() error {
		c := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(claim.Name)}
		if pod := r.pods("alpha")["bob"]; !r.exists(c) || c.UID == claim.UID || pod == nil || pod.UID == before["bob"].UID || pod.Spec.NodeName == "" {
			return fmt.Errorf("the claim is %s, the pod %v", c.UID, pod)
		}
		return nil
	})
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before, "bob")
	if now := r.statefulSet("alpha", "bob").Annotations[v1alpha1.AnnotationKey]; now != key {
		t.Errorf("the key was %s and is %s", key, now)
	}
}

// Objects that do not belong to the network are reported and not changed.
func TestNameConflicts(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	foreign := &corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis"), Data: map[string]string{"genesis.json": "{}"}}
	service := &corev1.Service{ObjectMeta: r.objectMeta("alpha-api"), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}}}
	r.create(foreign)
	r.create(service)
	r.apply("alpha", singleValidator+idleBuilder)
	r.await("alpha", "the foreign ConfigMap is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionProgressing, "False NameConflict: ConfigMap alpha-genesis exists and does not belong to this network: delete or rename it")
	})
	r.awaitEvent("alpha", "Warning NameConflict: ConfigMap alpha-genesis exists")
	if len(r.pods("alpha")) > 0 {
		t.Error("there are pods without a genesis")
	}
	version := foreign.ResourceVersion
	if !r.exists(foreign) || foreign.ResourceVersion != version {
		t.Error("the object was changed")
	}
	r.delete(foreign)
	r.await("alpha", "the network runs, and the foreign Service is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionQuorumLost, "False QuorumOnline") && hasCondition(n, v1alpha1.ConditionProgressing, "False NameConflict: Service alpha-api exists")
	})
	r.delete(service)
	r.awaitReady("alpha")
}

func TestForeignVolumeClaim(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	foreign := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-shop-postgresql-0"), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}}
	r.create(foreign)
	r.apply("shop", "  validators: [{name: postgresql, stake: 1}]\n  storage: {whenDeleted: Delete}\n"+activeBuilder)
	n := r.await("shop", "the conflict is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionProgressing, "False NameConflict: PersistentVolumeClaim data-shop-postgresql-0 exists and does not belong to this network")
	})
	if r.statefulSet("shop", "postgresql") != nil {
		t.Error("there is a StatefulSet that mounts the claim")
	}
	r.delete(n)
	r.awaitObjects("shop", nil)
	version := foreign.ResourceVersion
	if !r.exists(foreign) || foreign.ResourceVersion != version {
		t.Error("the object was changed")
	}
}

// Lost keys are reported and never replaced while the chain depends on them. Restored keys are
// accepted.
func TestMissingSecrets(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	secret := func(name string) *corev1.Secret {
		s := &corev1.Secret{ObjectMeta: r.objectMeta(name)}
		r.exists(s)
		s.ResourceVersion, s.UID = "", ""
		return s
	}
	backup := secret("alpha-bob-keys")
	r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-bob-keys")})
	lost := "True KeysLost: Secret alpha-bob-keys is missing, with the keys of validator bob, whose public key is " + backup.Annotations[v1alpha1.AnnotationKey] + ": restore it from a backup"
	r.await("alpha", "the issue is reported", func(n *v1alpha1.PosNetwork) bool { return hasCondition(n, v1alpha1.ConditionDegraded, lost) })
	r.awaitEvent("alpha", "Warning KeysLost: Secret alpha-bob-keys is missing")

	// A Secret with the keys of another validator.
	other := secret("alpha-alice-keys")
	other.Name, other.Labels[v1alpha1.LabelValidator] = "alpha-bob-keys", "bob"
	r.create(other)
	r.await("alpha", "the wrong keys are reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionDegraded, "True KeysMismatch: Secret alpha-bob-keys has the key "+other.Annotations[v1alpha1.AnnotationKey])
	})
	r.delete(other)
	r.create(backup)
	r.awaitReady("alpha")

	backup = secret("alpha-authority")
	r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Stake = 8 })
	r.await("alpha", "the missing authority is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionDegraded, "True AuthorityLost: Secret alpha-authority is missing: restore it from a backup")
	})
	r.create(backup)
	r.await("alpha", "the stake changes", func(n *v1alpha1.PosNetwork) bool { return effectiveStakes(n) == "alice:8 bob:3" })
	r.assertPodsUnchanged("alpha", before)

	// An operator that starts restores the ConfigMap of the genesis.
	r.stop()
	genesis := &corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")}
	r.exists(genesis)
	text := genesis.Data["genesis.json"]
	r.delete(genesis)
	r.startOperator()
	await.NoError(t, "the genesis is restored", func() error {
		if !r.exists(genesis) || genesis.Data["genesis.json"] != text {
			return fmt.Errorf("its data is %q", genesis.Data)
		}
		return nil
	})
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before)
}

// The only process with a key survives everything that the operator can prevent.
func TestLostKeyProtectsItsPod(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")

	backup := &corev1.Secret{ObjectMeta: r.objectMeta("alpha-alice-keys")}
	r.exists(backup)
	r.delete(backup)
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True KeysLost")
	r.awaitBudget("alpha", 1)
	r.assertNotEvictable("alpha-alice-0")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: alice is not restarted")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: alice is not stopped")
	r.assertPodsUnchanged("alpha", before)
	if v := r.get("alpha").Status.ValidatorStatuses[0]; !v.Voting || !strings.Contains(v.CannotRestart, backup.Name) {
		t.Errorf("the status of alice is %+v", v)
	}

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: alice is not restarted")
	backup.ResourceVersion, backup.UID = "", ""
	r.create(backup)
	r.awaitEvent("alpha", "Normal ChainPaused: restarting alice, which the quorum needs")
	r.awaitImage("alpha", "alice", upgradedImage)
	r.awaitReady("alpha")
}

// Lost genesis and authority are reported and not replaced. The chain continues, and so does its status.
func TestMissingGenesis(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	secret, configMap := &corev1.Secret{ObjectMeta: r.objectMeta("alpha-authority")}, &corev1.ConfigMap{ObjectMeta: r.objectMeta("alpha-genesis")}
	r.exists(secret)
	backup := secret.DeepCopy()
	backup.ResourceVersion, backup.UID = "", ""
	r.delete(secret)
	r.await("alpha", "the missing authority is reported", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionDegraded, "True AuthorityLost")
	})
	r.delete(configMap)
	isReported := func(n *v1alpha1.PosNetwork) bool {
		const lost = "GenesisLost: Secret alpha-authority and ConfigMap alpha-genesis are missing, so no pod can restart: restore"
		return hasCondition(n, v1alpha1.ConditionDegraded, "True "+lost) && hasCondition(n, v1alpha1.ConditionStalled, "True "+lost) && n.Status.Phase == v1alpha1.PhaseDegraded
	}
	r.await("alpha", "the missing genesis is reported", isReported)
	r.stop()
	r.startOperator()
	height := r.get("alpha").Status.Height
	r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool {
		return isReported(n) && n.Status.Height > height && n.Status.OnlineStake == 1
	})
	for _, e := range r.events("alpha") {
		if strings.Contains(e, "QuorumLost") {
			t.Errorf("there is an Event: %s", e)
		}
	}
	if r.exists(configMap) || r.exists(secret) {
		t.Error("they were created again")
	}
	r.create(backup)
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before)
}

func TestQuorumLossAndRecovery(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	r.kubelet.InjectFaults(faults{QuotaExceeded: true})
	pods := r.pods("alpha")
	r.delete(pods["alice"])
	r.delete(pods["bob"])
	n := r.await("alpha", "the quorum is lost", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Phase == v1alpha1.PhaseHalted && hasCondition(n, v1alpha1.ConditionQuorumLost, "True InsufficientStake: validators with 43 of a total stake of 100 are online")
	})
	r.awaitEvent("alpha", "Warning QuorumLost: validators with 43 of a total stake of 100 are online")
	if n.Status.FaultMargin != 0 || n.Status.OnlineStake != 43 || n.Status.ReadyValidators != 2 {
		t.Errorf("the status is %s", formatStatus(n))
	}
	r.kubelet.InjectFaults(faults{})
	r.await("alpha", "there are new blocks", func(now *v1alpha1.PosNetwork) bool { return now.Status.Height > n.Status.Height })
	r.awaitEvent("alpha", "Normal QuorumRestored: ")
	r.awaitReady("alpha")
}

// Requests that fail are reported and retried with backoff.
func TestAPIServerError(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodPatch && strings.Contains(q.URL.Path, "/statefulsets/") {
			return http.StatusInternalServerError
		}
		return 0
	})
	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing,
		"False APIServerError: apply StatefulSet alpha-alice: injected by the test")

	const want = "[100ms 200ms 400ms 800ms 1.6s 3.2s 6.4s 12.8s 25.6s 51.2s 1m0s 1m0s]"
	var delays []time.Duration
	count := len(strings.Fields(want))
	await.NoError(t, "the request is retried with backoff", func() error {
		if delays = r.queue.backoffDelays(); len(delays) < count {
			return fmt.Errorf("the delays are %v", delays)
		}
		return nil
	})
	if got := fmt.Sprint(delays[:count]); got != want {
		t.Errorf("the delays are %s, want %s", got, want)
	}

	// Nothing else repeats the request, such as a write of the status or a poll.
	r.queue.setRetryDelay(time.Hour)
	r.awaitNoRequests("before the retry is due", func() {
		for range 3 {
			r.clock.AwaitPoll(t)
		}
	})

	r.queue.setRetryDelay(maxDelay)
	r.reconcile("alpha")
	r.requests.setFailure(nil)
	r.awaitReady("alpha")
}

// A failed write of the status has no other effect.
func TestStatusWriteError(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+activeBuilder)
	height := r.awaitReady("alpha").Status.Height
	before := r.pods("alpha")

	var failures atomic.Int32
	r.requests.setFailure(func(q *http.Request) int {
		if strings.HasSuffix(q.URL.Path, "/status") {
			failures.Add(1)
			return http.StatusServiceUnavailable
		}
		return 0
	})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Stake = 2 })
	r.await("alpha", "writes of the status fail", func(*v1alpha1.PosNetwork) bool { return failures.Load() > 1 })

	r.requests.setFailure(nil)
	r.await("alpha", "the status is current", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Height > height && effectiveStakes(n) == "alice:2"
	})
	r.assertPodsUnchanged("alpha", before)
}
