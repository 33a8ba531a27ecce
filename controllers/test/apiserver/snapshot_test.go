package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/snapshots"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func (r *testEnv) createSnapshot(name, network string) {
	r.t.Helper()
	s := &v1alpha1.PosSnapshot{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: name}, Spec: v1alpha1.PosSnapshotSpec{Network: network},
	}
	if err := r.client.Create(context.Background(), s); err != nil {
		r.t.Fatal(err)
	}
}

// awaitSnapshot waits until the condition Ready of a snapshot has this status and reason and, after a
// colon, a part of its message.
func (r *testEnv) awaitSnapshot(name, ready string) *v1alpha1.PosSnapshot {
	r.t.Helper()
	s := &v1alpha1.PosSnapshot{}
	await.NoError(r.t, "snapshot "+name+" is "+ready, func() error {
		if err := r.client.Get(context.Background(), client.ObjectKey{Namespace: r.namespace, Name: name}, s); err != nil {
			return err
		}
		reason, message, _ := strings.Cut(ready, ": ")
		if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady); c != nil && string(c.Status)+" "+c.Reason == reason && strings.Contains(c.Message, message) {
			return nil
		}
		return fmt.Errorf("the status is %+v", s.Status)
	})
	return s
}

// genesisOf returns the genesis of a network.
func (r *testEnv) genesisOf(network string) *genesis.Genesis {
	r.t.Helper()
	c := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: resources.GenesisName(network)}}
	if !r.exists(c) {
		r.t.Fatalf("network %s has no genesis", network)
	}
	g, err := resources.ReadGenesis(c)
	if err != nil {
		r.t.Fatal(err)
	}
	return g
}

// The sample of a fork starts with the accounts of another network, which is created later.
func TestFork(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	sample := readManifests(t, "../../../config/samples/snapshots/fork.yaml")
	for _, o := range sample {
		o.SetNamespace(r.namespace)
	}
	r.kubectlApply(sample[1:])
	r.await("rehearsal", "the network waits for the snapshot", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionReady, "False WaitingForSnapshot: waiting for PosSnapshot monday, which does not exist") &&
			hasCondition(n, v1alpha1.ConditionStalled, "False NotBlocked")
	})
	r.kubectlApply(sample[:1])
	r.awaitSnapshot("monday", "False NetworkNotFound: network quickstart does not exist")
	r.apply("quickstart", singleValidator+activeBuilder+"  ledger: {blockReward: 0, devAccounts: {count: 2, balance: 500}}\n")
	s := r.awaitSnapshot("monday", "True Saved: 2 accounts of network quickstart after block ")
	original := r.genesisOf("quickstart")
	if s.Status.NetworkID != original.Network().String() || s.Status.Accounts != 2 {
		t.Errorf("the status is %+v", s.Status)
	}
	r.awaitReady("rehearsal")
	fork := r.genesisOf("rehearsal")
	if fork.Network() == original.Network() || fork.Origin == nil || fork.Origin.Hash.String() != s.Status.Hash || fork.Origin.Snapshot != "monday" {
		t.Errorf("the fork has the id %s and the origin %+v", fork.Network(), fork.Origin)
	}
	for i := range 2 {
		if balance := r.balance("rehearsal", topology.DevKey(i).Public()); balance != 500 {
			t.Errorf("dev%d has %d tokens in the fork, want 500", i, balance)
		}
	}

	// The fork does not need the snapshot any longer.
	if err := r.client.Delete(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	await.NoError(t, "the content is deleted with the snapshot", func() error {
		if r.exists(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: "posnet-snapshot-monday"}}) {
			return fmt.Errorf("it exists")
		}
		return nil
	})
	r.stop()
	r.startOperator()
	r.edit("rehearsal", func(spec *v1alpha1.PosNetworkSpec) { spec.Validators[0].Stake = 50 })
	r.awaitReady("rehearsal")
}

func (r *testEnv) balance(network string, key types.PublicKey) uint64 {
	r.t.Helper()
	c, err := r.dial(network, "alice")
	if err != nil {
		r.t.Fatal(err)
	}
	defer c.Close()
	b, err := c.Balance(r.t.Context(), types.KeyedAccount(key))
	if err != nil {
		r.t.Fatal(err)
	}
	return b.Balance
}

// exampleSnapshot returns a snapshot of network gone with n accounts.
func exampleSnapshot(n int) *genesis.Snapshot {
	s := &genesis.Snapshot{Origin: genesis.Origin{Name: "gone", Network: types.SumHash([]byte("gone")), Height: 7, Hash: types.SumHash([]byte("block")), Time: 1}}
	for i := range n {
		key := types.NewPrivateKey(types.SumHash(fmt.Append(nil, i))).Public()
		s.Accounts = append(s.Accounts, genesis.Account{Account: types.KeyedAccount(key), Balance: 1_000_000_000_000, Nonce: 1_000_000_000_000})
	}
	genesis.SortAccounts(s.Accounts)
	return s
}

func (r *testEnv) createContent(name, text string) *corev1.ConfigMap {
	r.t.Helper()
	c := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: v1alpha1.SnapshotConfigMap(name)}, Data: map[string]string{v1alpha1.SnapshotDataKey: text},
	}
	if err := r.client.Create(context.Background(), c); err != nil {
		r.t.Fatal(err)
	}
	return c
}

// A snapshot can come from a file. The largest one fits into the objects of a network.
func TestKeptContentGetsNoOwner(t *testing.T) {
	t.Parallel()
	r := newEnvWithoutPods(t)
	c := r.createContent("before", string(exampleSnapshot(3).Encode()))
	first := r.importSnapshot("before")

	content, err := snapshots.FindContent(t.Context(), r.client, r.namespace, "before")
	if err == nil {
		err = snapshots.Keep(t.Context(), r.client, content)
	}
	if err != nil {
		t.Fatal(err)
	}

	r.delete(first)
	r.importSnapshot("before")
	if !r.exists(c) || len(c.OwnerReferences) > 0 {
		t.Errorf("the ConfigMap has the metadata %+v", c.ObjectMeta)
	}

	r.delete(c)
	r.awaitSnapshot("before", "False Deleted")
}

func (r *testEnv) importSnapshot(name string) *v1alpha1.PosSnapshot {
	r.t.Helper()
	r.createSnapshot(name, "gone")

	return r.awaitSnapshot(name, "True Saved")
}

func TestSnapshotFromFile(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	s := exampleSnapshot(5000)
	c := r.createContent("large", string(s.Encode()))
	r.createSnapshot("large", "gone")
	r.awaitSnapshot("large", "True Saved: 5000 accounts of network gone after block 7")
	if !r.exists(c) || len(c.OwnerReferences) != 1 || c.Immutable == nil || !*c.Immutable || c.Data[v1alpha1.SnapshotDataKey] == "" {
		t.Errorf("the ConfigMap has the metadata %+v", c.ObjectMeta)
	}
	r.apply("alpha", "  validators: [{name: alice, stake: 1}]\n  ledger: {snapshot: large}\n")
	r.awaitReady("alpha")

	account := s.Accounts[0].Account.String()
	r.apply("twice", "  validators: [{name: alice, stake: 1}]\n  ledger: {snapshot: large, accounts: [{account: "+account+", balance: 1}]}\n")
	r.await("twice", "the account is in the snapshot", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True InvalidSpec: spec.ledger.accounts[0].account: Invalid value: "+account+" is in the snapshot large already")
	})

	edited := r.createContent("edited", strings.Replace(string(exampleSnapshot(3).Encode()), `"balance":1`, `"balance":2`, 1))
	r.createSnapshot("edited", "gone")
	r.awaitSnapshot("edited", "False InvalidContent: ConfigMap posnet-snapshot-edited: snapshot: the content does not match its checksum")
	r.apply("beta", "  validators: [{name: alice, stake: 1}]\n  ledger: {snapshot: edited}\n")
	r.await("beta", "the snapshot is stalled", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True SnapshotStalled: waiting for PosSnapshot edited: ConfigMap posnet-snapshot-edited")
	})
	if err := r.client.Delete(t.Context(), edited); err != nil {
		t.Fatal(err)
	}
	r.createContent("edited", string(exampleSnapshot(3).Encode()))
	r.awaitSnapshot("edited", "True Saved")
	r.awaitReady("beta")
}

func TestSnapshotFromTheFutureIsRefused(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	s := exampleSnapshot(3)
	s.Origin.Time = types.TimeOf(time.Now().Add(24 * time.Hour)).RoundUp()
	r.createContent("advanced", string(s.Encode()))
	r.importSnapshot("advanced")

	r.apply("alpha", "  validators: [{name: alice, stake: 1}]\n  ledger: {snapshot: advanced}\n")
	r.await("alpha", "the snapshot is refused", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True InvalidSpec: the snapshot is from")
	})
}

// An image with other rules stops a rollout at the first node, and the status names the remedy.
func TestUnsupportedProtocol(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+idleBuilder)
	r.awaitReady("alpha")
	r.kubelet.InjectFaults(faults{OlderImage: "posnet.example/node:v9"})
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Image = "posnet.example/node:v9" })
	r.await("alpha", "the rollout stops", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True "+conditions.ReasonRolloutBlocked+": Remove the image posnet.example/node:v9")
	})
	if n := r.get("alpha"); n.Status.OnlineStake < 7 {
		t.Errorf("the status is %s", formatStatus(n))
	}

	// An earlier release of the operator does not change the network.
	r.stop()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: resources.AuthorityName("alpha")}}
	if !r.exists(secret) {
		t.Fatal("the network has no authority")
	}
	if err := r.client.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	secret.ResourceVersion, secret.UID = "", ""
	secret.Data[resources.GenesisFile] = bytes.Replace(secret.Data[resources.GenesisFile], []byte(`"protocolVersion": `), []byte(`"protocolVersion": 9`), 1)
	if err := r.client.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	r.startOperator()
	r.await("alpha", "the operator has no support", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True "+conditions.ReasonUnsupportedProtocol+": Upgrade the operator")
	})
}
