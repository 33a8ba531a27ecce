package gitops_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// fields is a part of a manifest. Unlike the Go types, it has only what the team wrote.
type fields = map[string]any

// A tool deploys the network.
type tool interface {
	// deploy returns the error with which the tool refuses or fails to apply a spec.
	deploy(spec fields) error

	// awaitSuccess waits for as long as the tool would after a deployment.
	awaitSuccess() error

	// rollBack returns to the spec before the last deployment.
	rollBack() error
}

// team edits a manifest, and deploys each edit.
type team struct {
	*testEnv
	tool  tool
	spec  fields
	chain string // the id of the chain that must be running
}

func TestHelm3(t *testing.T) {
	e := newTestEnv(t)
	runEdits(e, newHelm(e))
}

func TestFlux(t *testing.T) {
	e := newTestEnv(t)
	runEdits(e, newFlux(e))
}

func runEdits(e *testEnv, tool tool) {
	team := &team{testEnv: e, tool: tool, spec: fields{
		"validators": validators(10),
		"builder":    fields{"when": "pool.size > 0 || idle >= duration('1s')", "interval": "250ms"},
	}}

	e.Log("install, and edit a stake")
	team.deploy()
	team.expectNewChain()
	team.editStake(11)

	e.Log("reset by command, and upgrade")
	e.resetByCommand()
	team.expectNewChain()
	team.deploy()
	team.expectSameChain()
	team.editStake(12)

	e.Log("change the genesis with spec.reset, and then remove that request")
	team.spec["reset"] = fields{"networkId": team.chain}
	team.spec["ledger"] = fields{"blockReward": 7}
	team.deploy()
	team.expectNewChain()
	team.removeRequest()

	e.Log("reset by the Job while the manifest keeps an old request")
	team.spec["reset"] = fields{"networkId": team.chain}
	team.deploy()
	team.expectNewChain()
	e.resetByJob()
	team.expectNewChain()
	team.editStake(13)
	team.removeRequest()

	team.rollBackRefusedGenesis()
	team.rollBackWaitingReset()
	team.editStake(14)
}

func validators(stakeOfBob int64) []any {
	return []any{fields{"name": "alice", "stake": 40}, fields{"name": "bob", "stake": stakeOfBob}}
}

func (t *team) deploy() {
	t.Helper()
	check(t.T, t.tool.deploy(t.spec))
	check(t.T, t.tool.awaitSuccess())
}

func (t *team) expectNewChain() {
	t.Helper()
	id := t.awaitReady().Status.NetworkID
	if id == t.chain {
		t.Fatalf("the chain %s has not been replaced", id)
	}
	t.chain = id
}

func (t *team) expectSameChain() {
	t.Helper()
	if id := t.awaitReady().Status.NetworkID; id != t.chain {
		t.Fatalf("the chain %s has been replaced by %s", t.chain, id)
	}
}

func (t *team) editStake(stake int64) {
	t.Helper()
	t.spec["validators"] = validators(stake)
	t.deploy()

	t.await(fmt.Sprint("bob has a stake of ", stake), func(n *v1alpha1.PosNetwork) bool {
		return n.Status.ValidatorStatuses[1].EffectiveStake == stake
	})
	t.expectSameChain()
}

func (t *team) removeRequest() {
	t.Helper()
	delete(t.spec, "reset")
	t.deploy()
	t.expectSameChain()
}

// withStaking returns a copy of the spec with another genesis.
func (t *team) withStaking() fields {
	spec := maps.Clone(t.spec)
	spec["staking"] = fields{}
	return spec
}

func (t *team) rollBackRefusedGenesis() {
	t.Log("roll back a change of the genesis without a reset")
	if err := t.tool.deploy(t.withStaking()); !strings.Contains(fmt.Sprint(err), "immutable") {
		t.Fatalf("the deployment has the error %v, want a refusal of the genesis", err)
	}
	t.rollBack()
}

func (t *team) rollBackWaitingReset() {
	t.Log("roll back a reset that cannot begin")
	spec := t.withStaking()
	spec["reset"] = fields{"networkId": t.chain, "snapshot": "missing"}
	check(t.T, t.tool.deploy(spec))

	t.await("the reset waits", func(n *v1alpha1.PosNetwork) bool {
		return n.Status.Reset != nil && n.Status.Reset.State == v1alpha1.ResetWaiting
	})
	t.rollBack()
}

func (t *team) rollBack() {
	t.Helper()
	check(t.T, t.tool.rollBack())
	check(t.T, t.tool.awaitSuccess())
	t.expectSameChain()

	if spec := t.network().Spec; spec.Staking != nil || spec.Reset != nil {
		t.Fatalf("the rollback has left the staking %+v and the request %+v", spec.Staking, spec.Reset)
	}
}
