package nettest_test

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

const editIdleRule = "pool.size >= 1"

// editOldStake is a chain on which the new stake of dave does not count yet.
func editOldStake(_ *network, o *nettest.Observation) {
	o.Network.Status.ValidatorStatuses[3].EffectiveStake = 19
}

func editUnreported(_ *network, o *nettest.Observation) {
	meta.RemoveStatusCondition(&o.Network.Status.Conditions, v1alpha1.ConditionProgressing)
}

func TestEditIsRolledOutWhenTheNetworkMatchesIt(t *testing.T) {
	const (
		unobserved = "Unknown: the operator has not observed the edit"
		oldStake   = "Unknown: the effective stake of dave is 19, not 20: a new stake counts two blocks after its record"
		matches    = "Held: the network matches generation 2 of its spec"
	)
	removesDave := func(_ *network, o *nettest.Observation) {
		o.Network.Spec.Validators = o.Network.Spec.Validators[:3]
		delete(o.Nodes, "dave")
	}
	dropsHisStake := func(_ *network, o *nettest.Observation) { o.Network.Status.TotalStake = 80 }
	idle := pollChanges(editOldStake, halted(editIdleRule))

	for name, tt := range map[string]struct {
		load, fault string
		change      hook
		want        string
	}{
		"reconciled":     {want: matches},
		"an old status":  {change: func(_ *network, o *nettest.Observation) { o.Network.Status.ObservedGeneration = 1 }, want: unobserved},
		"no condition":   {change: editUnreported, want: unobserved},
		"a rollout":      {change: rollout("RollingOut"), want: "Unknown: it is stuck"},
		"an absent node": {change: pollWithout("dave"), want: "Unknown: dave does not respond"},
		"a stopped node": {fault: ", stop: [dave]", want: matches},

		"a removed node":              {change: pollChanges(removesDave, dropsHisStake), want: matches},
		"a removed stake that counts": {change: removesDave, want: "Unknown: the total effective stake is 100, not 80"},

		"an old stake":        {change: editOldStake, want: oldStake + "$"},
		"on an idle chain":    {change: idle, want: oldStake + ", and the chain is idle: add a load"},
		"a load makes blocks": {load: "load: {rate: 1}\n", change: idle, want: oldStake + "$"},
		"a halt is not idle":  {fault: ", stop: [alice, bob]", change: idle, want: oldStake + "$"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, tt.load+"steps: [{name: a, apply: {image: new}"+tt.fault+"}]")
			p.begin("a")

			p.change = tt.change
			p.poll(pollInterval)
			p.want("a/apply " + tt.want)
		})
	}
}

func TestEditHasNoLoadAfterTheLastStep(t *testing.T) {
	p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a, apply: {image: new}, for: 1s}]")
	p.change = pollChanges(editOldStake, halted(editIdleRule))

	p.begin("final check")
	p.want("a/apply Unknown: .*the chain is idle")
}

// Only a network that could have rolled out the edit fails.
func TestEditThatIsNotRolledOutInTime(t *testing.T) {
	const late = `Failed: step "a": the network did not match its new spec within 5s: `
	idle := halted(editIdleRule)

	for name, tt := range map[string]struct {
		change hook
		want   string
	}{
		"an invalid spec":             {rollout("InvalidSpec"), `Error: step "a": the edit was rejected: it is stuck`},
		"no block for the stake":      {pollChanges(editOldStake, idle), `Error: step "a": the edit has not taken effect`},
		"an old stake despite blocks": {editOldStake, late + "the effective stake"},
		"a blocked rollout":           {pollChanges(rollout("RolloutBlocked"), editOldStake, idle), late + "it is stuck"},
		"an absent node":              {pollChanges(pollWithout("dave"), idle), late + "dave does not respond"},
		"no condition":                {editUnreported, late + "the operator has not observed"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, `steps: [{name: a, apply: {image: new}, until: "true", for: 5s}]`)
			p.begin("a")

			p.change = tt.change
			p.wantChangeAfter(p.now.Add(5*time.Second-time.Millisecond), "a/until Unknown", tt.want)
		})
	}
}

func TestEditOfAnEarlierStepIsNoConditionOfUntil(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, apply: {image: new}, for: 1s}, {name: b, until: "false", for: 1s}]`)
	p.change = rollout("RollingOut")

	p.finish()
	p.want(`Failed: step "b": until "false" did not become true`)
}

// editWithStaking returns a network that has just been edited at height 5. Its epoch ends with block 9.
func editWithStaking(t *testing.T, dave message.StakingValidator) (*pollFixture, *message.Staking) {
	t.Helper()

	p := newPollFixture(t, "steps: [{name: a, apply: {image: new}}]")
	p.Spec.Staking = &v1alpha1.Staking{}
	for i, v := range p.Spec.Validators {
		p.Status.ValidatorStatuses[i].Staking.ConfiguredStake = v.Stake
	}
	p.addBlocks(5)
	p.begin("a")

	dave.Name, dave.State = "dave", message.ValidatorActive
	staking := &message.Staking{Head: 5, EpochEnd: 9, Validators: []message.StakingValidator{dave}}
	p.change = func(_ *network, o *nettest.Observation) { o.Staking = staking }

	return p, staking
}

func TestEditWithStakingComparesTheConfiguration(t *testing.T) {
	for name, tt := range map[string]struct {
		stake, configured int64
		commission        int32
		want              string
	}{
		"as configured":                 {20, 20, 0, "Held"},
		"another stake":                 {25, 20, 0, "Unknown: the configured stake of dave is 20, not 25"},
		"another commission":            {20, 20, 7, "Unknown: the commission of dave is 0%, not 7%"},
		"a full node has no commission": {0, 0, 7, "Held"},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := editWithStaking(t, message.StakingValidator{})
			p.Spec.Validators[3].Stake = tt.stake
			p.Spec.Validators[3].CommissionPercent = tt.commission
			p.Status.ValidatorStatuses[3].Staking.ConfiguredStake = tt.configured

			p.poll(pollInterval)
			p.want("a/apply " + tt.want)
		})
	}

	p, _ := editWithStaking(t, message.StakingValidator{})
	p.change = nil
	p.poll(pollInterval)
	p.want("a/apply Unknown: no node has reported the stakes")
}

func TestEditWithStakingWaitsUntilTheStakesCount(t *testing.T) {
	for name, tt := range map[string]struct {
		dave   message.StakingValidator
		height int64
	}{
		"nothing changes":       {message.StakingValidator{EffectiveStake: 20, NextStake: 20}, 5},
		"the next weight":       {message.StakingValidator{EffectiveStake: 10, NextStake: 20}, 6},
		"a deposit":             {message.StakingValidator{EffectiveStake: 10, NextStake: 10, PendingStake: 10}, 10},
		"an exit":               {message.StakingValidator{EffectiveStake: 30, NextStake: 30, ExitingStake: 10}, 10},
		"both":                  {message.StakingValidator{EffectiveStake: 20, NextStake: 20, PendingStake: 1, ExitingStake: 1}, 10},
		"a pool without weight": {message.StakingValidator{PendingStake: 10}, 5},
	} {
		t.Run(name, func(t *testing.T) {
			p, staking := editWithStaking(t, tt.dave)
			p.poll(pollInterval)

			for p.Status.Height < tt.height {
				p.want(fmt.Sprintf("a/apply Unknown: the new stakes count after block %d$", tt.height))

				staking.EpochEnd += 10 // later records do not move the height
				p.addBlocks(1)
				p.poll(pollInterval)
			}
			p.want("a/apply Held")
		})
	}
}

func TestEditWithStakingWaitsForTheSigners(t *testing.T) {
	p, staking := editWithStaking(t, message.StakingValidator{EffectiveStake: 10, NextStake: 10, PendingStake: 10})
	p.poll(pollInterval)

	staking.Validators[0].Unconfirmed = true
	p.poll(pollInterval)
	p.want("a/apply Unknown: the new stake of dave waits for the signers")

	staking.Validators[0].Unconfirmed = false
	staking.EpochEnd = 19
	p.poll(pollInterval)
	p.want("a/apply Unknown: the new stakes count after block 20")
}
