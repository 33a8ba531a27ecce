package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	laptop "github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/node/types"
)

const stakingValidators = `
  validators:
    - {name: alice, stake: 300000}
    - {name: bob, stake: 270000}
    - {name: carol, stake: 230000}
    - {name: dave, stake: 200000}
  ledger: {devAccounts: {}}
`

// jailingSpec jails a validator that signs no block of a window. The slash makes that visible afterwards. Blocks
// need a record, so that the test decides how fast they follow.
const (
	windowBlocks = 6
	jailingSpec  = stakingValidators + `
  staking: {epochBlocks: 2, unbondingBlocks: 20, downtime: {windowBlocks: 6, minSignedPercent: 1, slashPercent: 1}}
  builder: {when: "pool.size >= 1", interval: 20ms}
  consensus: {minBlockInterval: 50ms, proposeTimeout: 200ms}
`
)

// banningSpec jails no validator, however slow its node is.
const banningSpec = stakingValidators + `
  staking: {epochBlocks: 2, unbondingBlocks: 20, downtime: {minSignedPercent: 0}}
  builder: {when: "true"}
  consensus: {minBlockInterval: 200ms, proposeTimeout: 500ms}
  disruption: {allowDestructiveTests: true}
`

func TestClusterAndLaptopValidateStaking(t *testing.T) {
	t.Parallel()
	r := newNamespaceEnv(t, testkube.Shared())

	const one = "validators: [{name: a, stake: 1}], "
	const rich = "validators: [{name: a, stake: 9007199254740990}], staking: {}, "
	for i, tt := range []struct{ spec, want string }{
		{one + "staking: {}, console: {enabled: true, guests: true}", "remove staking or console.guests"},
		{one + "staking: {}, console: {enabled: true}", ""},
		{one + "staking: {epochBlocks: 201}", "an unbonding is shorter than an epoch"},
		{one + "staking: {epochBlocks: 200}", ""},
		{one + "staking: {epochBlocks: 0}", "epochBlocks"},
		{"validators: [{name: a, stake: 1, commissionPercent: 1}]", "commissionPercent requires staking"},
		{rich + "ledger: {devAccounts: {count: 2, balance: 1}}", "stakes and balances together"},
		{rich + "ledger: {devAccounts: {count: 1, balance: 1}}", ""},
		{one + "protocolVersion: 2, staking: {}", ""},
		{one + "protocolVersion: 1, ledger: {maxDataBytes: 0}", ""},
		{one + "protocolVersion: 1, staking: {}", "raise it to at least 2"},
		{one + "protocolVersion: 1, ledger: {maxDataBytes: 1}", "raise it to at least 2"},
		{one + "protocolVersion: 4", "protocolVersion"},
		{one + "ledger: {maxDataBytes: 4097}", "maxDataBytes"},
		{one + "ledger: {maxDataBytes: 100}, builder: {maxBytes: 355}", "would fit in no block"},
		{one + "ledger: {maxDataBytes: 100}, builder: {maxBytes: 356}", ""},
		{"validators: [{name: a, stake: 1, builder: {maxBytes: 256}}], ledger: {maxDataBytes: 1}", "would fit in no block"},
	} {
		spec := "\n  {" + tt.spec + "}\n"
		const header = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: net}\nspec:"
		_, onLaptop := laptop.Read("test", strings.NewReader(header+spec))

		for _, err := range []error{onLaptop, r.tryApply(fmt.Sprint("net", i), spec)} {
			if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%s: got error %v, want %q", tt.spec, err, tt.want)
			}
		}
	}
}

// Without the field, the network is one that an earlier release has created.
func TestNetworkKeepsVersion2(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const spec = twoValidators + idleBuilder + "  staking: {}\n"

	r.apply("alpha", spec+"  protocolVersion: 2\n")
	before := r.awaitReady("alpha")

	r.apply("alpha", spec)
	after := r.awaitReady("alpha")
	isSameChain := after.Status.ProtocolVersion == 2 && after.Status.HeadHash == before.Status.HeadHash
	if after.Spec.ProtocolVersion != 0 || !isSameChain {
		t.Errorf("the status was %+v, and is %+v", before.Status, after.Status)
	}

	err := r.tryApply("alpha", spec+"  protocolVersion: 3\n")
	if err == nil || !strings.Contains(err.Error(), "immutable") {
		t.Errorf("another version: %v", err)
	}
	r.apply("alpha", spec+"  protocolVersion: 2\n")
}

func inMaintenance(v v1alpha1.ValidatorStatus) bool { return v.Staking.Maintenance }

func isAbove(height int64) func(*v1alpha1.PosNetwork) bool {
	return func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height }
}

// awaitWithBlocks requests blocks until a condition holds for a network. Each follows when all running nodes have the
// previous one, so that a slow node misses none.
func (r *testEnv) awaitWithBlocks(name, what string, holds func(*v1alpha1.PosNetwork) bool) *v1alpha1.PosNetwork {
	r.t.Helper()

	// The condition can need a whole rollout, or the minute after a halt in which nodes count no absences.
	const timeout = 3 * await.Timeout

	return r.awaitWithin(timeout, name, what, func(n *v1alpha1.PosNetwork) bool {
		if holds(n) {
			return true
		}

		if r.areNodesLevel(name) {
			r.requestBlock(name)
		}
		return false
	})
}

// areNodesLevel reports whether all nodes that run have the same height, vote, and have no record to commit.
func (r *testEnv) areNodesLevel(network string) bool {
	r.t.Helper()

	heights := map[uint64]bool{}
	for _, pod := range r.pods(network) {
		if r.kubelet.Address(pod) == "" {
			continue
		}

		s, err := r.nodeStatus(pod)
		if err != nil || !s.Ready || !s.Voting || s.PoolSize > 0 {
			return false
		}
		heights[s.Height] = true
	}
	return len(heights) == 1
}

// requestBlock submits a record, unless alice is away.
func (r *testEnv) requestBlock(network string) {
	r.t.Helper()

	c, err := r.dial(network, "alice")
	if err != nil {
		return
	}
	defer c.Close()

	record := nodeclient.Mint(types.KeyedAccount(topology.DevKey(0).Public()), 1)
	if err := c.Merge(r.t.Context(), record); err != nil {
		r.t.Log("no block is requested:", err)
	}
}

// awaitUnpunished waits until absences have counted for a whole window again, and checks that nothing was burned.
func (r *testEnv) awaitUnpunished(name string) {
	r.t.Helper()

	ready := r.awaitWithBlocks(name, "the network is ready", isReady)
	if slices.ContainsFunc(ready.Status.ValidatorStatuses, inMaintenance) {
		r.t.Fatalf("the network is ready although absences do not count: %s", formatStatus(ready))
	}
	from := ready.Status.Height

	n := r.awaitWithBlocks(name, "a window has passed", isAbove(from+windowBlocks))
	if n.Status.Staking.Burned > 0 {
		r.t.Fatalf("a validator was jailed: %s", formatStatus(n))
	}
}

func TestRolloutAndHibernationJailNoValidator(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)

	t.Log("a pod of a new network starts long after the others")
	r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-dave-0": true}})
	r.apply("alpha", jailingSpec)
	r.awaitWithBlocks("alpha", "dave is excused", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Height > 0 && inMaintenance(n.Status.ValidatorStatuses[3])
	})
	r.kubelet.InjectFaults(faults{})
	r.awaitUnpunished("alpha")

	t.Log("a rollout that is stuck for longer than the window, and begins before the operator's first poll")
	r.stop()
	r.kubelet.InjectFaults(faults{MissingImage: upgradedImage})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.startOperator()
	from := r.await("alpha", "dave is away", func(n *v1alpha1.PosNetwork) bool {
		return !n.Status.ValidatorStatuses[3].Online
	}).Status.Height
	r.awaitWithBlocks("alpha", "the chain continues", isAbove(from+2*windowBlocks))
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage + "-fixed" })
	r.awaitUnpunished("alpha")

	t.Log("hibernation")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	n := r.await("alpha", "it hibernates", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionReady, "True Hibernated")
	})
	for _, v := range n.Status.ValidatorStatuses {
		if !inMaintenance(v) {
			t.Errorf("%s was stopped without maintenance", v.Name)
		}
	}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	r.awaitUnpunished("alpha")

	if events := strings.Join(r.events("alpha"), "\n"); strings.Contains(events, "StakeChanged") {
		t.Errorf("rewards cause Events:\n%s", events)
	}
}

// The operator does not excuse a validator that it has not stopped.
func TestJailedValidator(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", jailingSpec)
	r.awaitUnpunished("alpha")

	r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-dave-0": true}})
	r.delete(r.pods("alpha")["dave"])
	r.awaitWithBlocks("alpha", "dave is jailed", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.ValidatorStatuses[3].Staking.State == v1alpha1.ValidatorJailed
	})
	r.awaitEvent("alpha", "Warning Jailed: validator dave has signed too few blocks")

	r.awaitWithBlocks("alpha", "dave has no weight", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.ValidatorStatuses[3].EffectiveStake == 0
	})
	r.assertNotEvictable("alpha-alice-0", "alpha-bob-0", "alpha-carol-0")
}

func TestDelegationAndBan(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", banningSpec)
	r.createTest("ban", `
  network: alpha
  steps:
  - name: delegate
    delegate: [{account: dev0, validator: carol, amount: 200000}]
    until: "stake.carol >= 430000"
  - {name: ban, equivocate: [dave], until: "stake.dave == 0", always: "balance.dev0 == 800000"}
`)
	r.awaitTest("ban", "the record is signed", func(s *v1alpha1.PosTestStatus) bool {
		return len(s.Steps) > 0 && (s.Network.Record != nil || s.Steps[0].Records > 0)
	})
	r.stop()
	r.startOperator()
	r.awaitVerdict("ban", v1alpha1.VerdictPassed, "")

	r.await("alpha", "it reports the ban", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionReady, "False ValidatorBanned: dave")
	})
	r.awaitEvent("alpha", "Warning Banned: validator dave")
	r.awaitEvent("alpha", "Warning Slashed: validator dave")
	if role := r.pods("alpha")["dave"].Labels[v1alpha1.LabelRole]; role == resources.RoleFullNode {
		t.Error("the banned validator serves all clients")
	}

	t.Log("carol has a third of the stake with its delegation, and so a budget of its own")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Disruption.AllowQuorumLoss = new(false) })
	r.awaitBudget("alpha-carol", 1)
	r.await("alpha", "the edit is applied", func(n *v1alpha1.PosNetwork) bool { return n.Status.ObservedGeneration == n.Generation })

	t.Log("epochs change no object")
	findWrite := func() error {
		r.requests.drain()
		from := r.get("alpha").Status.Height
		r.await("alpha", "epochs pass", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > from+6 })

		for _, request := range r.requests.drain() {
			isOwned := strings.Contains(request, "/poddisruptionbudgets") || strings.Contains(request, "/statefulsets")
			if isOwned && !strings.HasPrefix(request, "GET") {
				return fmt.Errorf("the operator sent %s", request)
			}
		}
		return nil
	}

	// The operator repeats the writes of the edit until its cache has them.
	await.NoError(t, "the writes of the edit end", findWrite)
	if err := findWrite(); err != nil {
		t.Error(err)
	}

	t.Log("the banned key leaves, and cannot return")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:3] })
	r.awaitReady("alpha")
	r.await("alpha", "dave is deleted", func(*v1alpha1.PosNetwork) bool { return r.statefulSet("alpha", "dave") == nil })
	r.apply("alpha", banningSpec)
	r.await("alpha", "the chain rejects dave", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True StakeChangeRejected: banned")
	})
}
