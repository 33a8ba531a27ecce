package apiserver

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/await"
)

// effectiveStakes returns the effective stakes of a network's validators, by name.
func effectiveStakes(n *v1alpha1.PosNetwork) string {
	var out []string
	for _, v := range n.Status.ValidatorStatuses {
		out = append(out, fmt.Sprintf("%s:%d", v.Name, v.EffectiveStake))
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// Changes of stakes and validators do not restart other pods.
func TestStakeAndValidatorUpdates(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators[1].Stake = 25
		s.Validators[2].Stake = 24 // in the same block, but with a separate Event
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "erin", Stake: 22})
	})
	r.await("alpha", "the stakes are those of the spec", func(n *v1alpha1.PosNetwork) bool {
		return effectiveStakes(n) == "alice:30 bob:25 carol:24 dave:20 erin:22"
	})
	r.awaitReady("alpha")
	r.awaitEvent("alpha", "Normal StakeChanged: the stake of bob has changed from 27 to 25")
	r.awaitEvent("alpha", "Normal StakeChanged: the stake of carol has changed from 23 to 24")
	r.awaitEvent("alpha", "Normal StakeChanged: validator erin has joined with a stake of 22")
	r.awaitObjects("alpha", allObjects("alpha", "alice", "bob", "carol", "dave", "erin"))

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[1:] })
	remaining := append(allObjects("alpha", "bob", "carol", "dave", "erin"), "Secret alpha-alice-keys", "PersistentVolumeClaim data-alpha-alice-0")
	r.awaitObjects("alpha", remaining)
	n := r.awaitReady("alpha")
	if got := effectiveStakes(n); got != "bob:25 carol:24 dave:20 erin:22" {
		t.Errorf("the stakes are %s", got)
	}
	r.awaitEvent("alpha", "Normal StakeChanged: validator alice has left with its stake of 30")
	r.assertPodsUnchanged("alpha", before, "alice")
	await.NoError(t, "its pod is deleted", func() error {
		if pods := r.pods("alpha"); len(pods) != 4 {
			return fmt.Errorf("there are %d pods", len(pods))
		}
		return nil
	})

	// It joins again with the retained keys.
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "alice", Stake: 10})
	})
	r.await("alpha", "alice has joined", func(n *v1alpha1.PosNetwork) bool {
		return effectiveStakes(n) == "alice:10 bob:25 carol:24 dave:20 erin:22"
	})
	r.assertPodsUnchanged("alpha", before, "alice")
}

func TestReplaceValidatorKeys(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "alpha-bob-keys"}}
	r.exists(secret)
	first := secret.Annotations[v1alpha1.AnnotationKey]

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:1] })
	await.NoError(t, "bob has left", func() error {
		if r.statefulSet("alpha", "bob") != nil {
			return fmt.Errorf("the StatefulSet exists: %s", formatStatus(r.get("alpha")))
		}
		return nil
	})
	if err := r.client.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "bob", Stake: 3})
	})
	r.awaitEvent("alpha", "Normal KeysReplaced: validator bob has new keys")
	n := r.await("alpha", "bob has joined", func(n *v1alpha1.PosNetwork) bool { return effectiveStakes(n) == "alice:7 bob:3" })
	secret = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "alpha-bob-keys"}}
	if !r.exists(secret) || secret.Annotations[v1alpha1.AnnotationKey] == first {
		t.Errorf("bob has its old keys: %s", formatStatus(n))
	}
	r.awaitReady("alpha")
}

func TestHibernate(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	objects := r.listObjects("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	n := r.await("alpha", "the network is hibernated", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.ObservedGeneration == n.Generation && n.Status.Phase == v1alpha1.PhaseHibernated && hasCondition(n, v1alpha1.ConditionReady, "True Hibernated")
	})
	if pods := r.pods("alpha"); len(pods) != 0 {
		t.Errorf("there are %d pods", len(pods))
	}
	r.awaitObjects("alpha", objects)
	r.awaitEvent("alpha", "Normal Hibernated: ")
	height := n.Status.Height
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })
	r.awaitEvent("alpha", "Normal Resumed: ")
	r.awaitReady("alpha")
	for _, e := range r.events("alpha") {
		if strings.HasPrefix(e, "Warning") {
			t.Errorf("there is an Event: %s", e)
		}
	}
}

func TestPausedNetwork(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Paused, s.Image, s.Validators[0].Stake = true, "posnet.example/node:v2", 8
	})
	r.await("alpha", "the network is paused", func(n *v1alpha1.PosNetwork) bool { return n.Status.Phase == v1alpha1.PhasePaused })
	r.requests.drain()
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "alpha-api"}}
	if err := r.client.Delete(t.Context(), service); err != nil {
		t.Fatal(err)
	}
	height := r.get("alpha").Status.Height
	n := r.await("alpha", "the status has new blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height+2 })
	for _, one := range r.requests.drain() {
		if method, _, _ := strings.Cut(one, " "); method != "GET" && !strings.HasSuffix(one, "/status") && !strings.HasSuffix(one, "/events") {
			t.Errorf("request for a paused network: %s", one)
		}
	}
	if r.exists(service) || effectiveStakes(n) != "alice:7 bob:3" {
		t.Errorf("the network was changed: %s", formatStatus(n))
	}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	r.await("alpha", "all changes are applied", func(n *v1alpha1.PosNetwork) bool {
		return effectiveStakes(n) == "alice:8 bob:3" && r.exists(service)
	})
}

// A new network continues the chain of a deleted one with the same name, if its data was retained.
func TestDeleteAndRecreate(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+activeBuilder)
	r.awaitReady("alpha")
	n := r.await("alpha", "there are blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > 3 })
	retained := []string{"ConfigMap alpha-genesis", "Secret alpha-authority"}
	for _, v := range []string{"alice", "bob"} {
		retained = append(retained, "Secret alpha-"+v+"-keys", "PersistentVolumeClaim data-alpha-"+v+"-0")
	}
	if err := r.client.Delete(t.Context(), n); err != nil {
		t.Fatal(err)
	}
	r.awaitObjects("alpha", retained)
	r.awaitEvent("alpha", "Normal DataRetained: the volumes, keys and genesis of the deleted network are retained")
	height := n.Status.Height

	// The reward differs from the genesis, and a validator is missing.
	r.apply("alpha", "  validators: [{name: alice, stake: 7}]\n  ledger: {blockReward: 7}\n  storage: {whenDeleted: Delete}\n"+activeBuilder)
	r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })
	r.awaitEvent("alpha", "Normal ChainContinued: the network continues the chain of an earlier network with the same name from height ")
	n = r.await("alpha", "bob leaves, and the reward is reported", func(n *v1alpha1.PosNetwork) bool {
		return effectiveStakes(n) == "alice:7" && hasCondition(n, v1alpha1.ConditionProgressing, "False GenesisMismatch: spec.ledger.blockReward was 1 and is now 7")
	})
	old := r.genesisOf("alpha").Network()
	if err := r.client.Delete(t.Context(), n); err != nil {
		t.Fatal(err)
	}

	// Nothing is retained, so the next network has another chain. It waits until the objects are deleted.
	r.apply("alpha", twoValidators+"  storage: {whenDeleted: Delete}\n"+activeBuilder)
	r.awaitReady("alpha")
	if r.genesisOf("alpha").Network() == old {
		t.Error("the network has the genesis of the deleted one")
	}
	for _, e := range r.events("alpha") {
		if strings.Contains(e, "GenesisLost") {
			t.Errorf("there is an Event: %s", e)
		}
	}
	r.delete(r.get("alpha"))
	r.awaitObjects("alpha", nil)
}

// The validators of an earlier network run until new ones have replaced them.
func TestRecreateWithNewValidators(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	r.startRealTimeOperator()
	r.apply("demo", singleValidator+activeBuilder)
	n := r.await("demo", "there are blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > 2 })
	r.awaitReady("demo")
	r.delete(n)
	r.awaitObjects("demo", []string{"ConfigMap demo-genesis", "Secret demo-authority", "Secret demo-alice-keys", "PersistentVolumeClaim data-demo-alice-0"})
	r.apply("demo", "  validators: [{name: ann, stake: 30}, {name: ben, stake: 27}]\n"+activeBuilder)
	r.await("demo", "the new validators have replaced the old one", func(now *v1alpha1.PosNetwork) bool {
		return effectiveStakes(now) == "ann:30 ben:27" && now.Status.Height > n.Status.Height
	})

	// Without the old keys, the chain cannot continue.
	r.awaitReady("demo")
	r.delete(r.get("demo"))
	await.NoError(t, "the StatefulSets are deleted", func() error {
		if r.statefulSet("demo", "ann") != nil || len(r.pods("demo")) > 0 {
			return fmt.Errorf("they exist")
		}
		return nil
	})
	for _, name := range []string{"alice", "ann", "ben"} {
		r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("demo-" + name + "-keys")})
	}
	r.apply("demo", "  validators: [{name: dan, stake: 1}]\n"+activeBuilder)
	r.awaitCondition("demo", v1alpha1.ConditionDegraded, "True KeysLost")
	r.newShell().followReset("demo", "Restore the Secrets from a backup, or start a new chain")

	// Nor can it continue with other rules.
	const otherRules = singleValidator + activeBuilder + "  ledger: {blockReward: 77}\n"
	r.delete(r.get("demo"))
	r.apply("demo", otherRules)
	r.newShell().followReset("demo", "Revert that, or start a new chain")
}

// Until a quorum has run, the genesis can change, and a deleted network retains nothing.
func TestNewGenesisBeforeFirstBlock(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.kubelet.InjectFaults(faults{MissingImage: upgradedImage})
	r.apply("demo", singleValidator+idleBuilder+"  image: "+upgradedImage+"\n")
	r.await("demo", "the image is missing", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionDegraded, "True ImageUnavailable")
	})
	r.edit("demo", func(s *v1alpha1.PosNetworkSpec) {
		s.Image, s.Validators = "", []v1alpha1.Validator{{Name: "ann", Stake: 1, Replicas: ptr.To[int32](2)}}
	})
	r.awaitReady("demo")

	r.awaitObjects("demo", allObjects("demo", "ann", "ann-1"))
}

// A validator that runs already gets new keys, too.
func TestNewGenesisWithRunningValidator(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	notStarted := map[string]bool{"part-bob-0": true, "part-carol-0": true, "part-dave-0": true}
	r.kubelet.InjectFaults(faults{NotStarted: notStarted})
	r.apply("part", fourValidators+idleBuilder)
	r.await("part", "one validator is online", func(n *v1alpha1.PosNetwork) bool { return n.Status.OnlineStake == 30 })
	old := r.statefulSet("part", "alice").UID
	r.edit("part", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:3] })
	await.NoError(t, "the StatefulSet of alice is deleted", func() error {
		if set := r.statefulSet("part", "alice"); set != nil && set.UID == old {
			return errors.New("it exists")
		}
		return nil
	})
	r.await("part", "the genesis has three validators", func(n *v1alpha1.PosNetwork) bool {
		return effectiveStakes(n) == "alice:30 bob:27 carol:23"
	})
	r.kubelet.InjectFaults(faults{})
	r.awaitReady("part")

	r.applyWithoutImage("idle", singleValidator+idleBuilder)
	r.delete(r.get("idle"))
	r.awaitObjects("idle", nil)
}
