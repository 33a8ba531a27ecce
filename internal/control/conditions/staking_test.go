package conditions_test

import (
	"regexp"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stakingObservation returns a healthy network in which d has a state.
func stakingObservation(state message.ValidatorState) conditions.Observation {
	o := healthyObservation(15, 30, 27, 23, 20)
	o.Staking = &message.Staking{}
	for _, n := range o.Nodes {
		n.Status.Params.Staking = genesis.DefaultStaking()
		o.Staking.Validators = append(o.Staking.Validators, message.StakingValidator{
			Name: n.Name, State: message.ValidatorActive, ConfiguredStake: n.Stake, OwnStake: n.Stake, JailedUntil: 70,
		})
	}

	o.Staking.Validators[3].State = state
	if state != message.ValidatorActive {
		o.Validators.Validators = o.Validators.Validators[:3]
	}
	return o
}

func TestPenalties(t *testing.T) {
	type observation = conditions.Observation
	const active, jailed, banned = message.ValidatorActive, message.ValidatorJailed, message.ValidatorBanned
	asIs := func(*observation) {}

	for name, tt := range map[string]struct {
		state           message.ValidatorState
		change          func(*observation)
		condition, want string
	}{
		"healthy":                   {active, asIs, "Ready", "True"},
		"jailed":                    {jailed, asIs, "Ready", "False ValidatorJailed: .*d until height 70"},
		"banned":                    {banned, asIs, "Ready", "False ValidatorBanned: .*remove it from spec.validators"},
		"a ban is no outage":        {banned, asIs, "Degraded", "False"},
		"pools are unknown":         {active, func(o *observation) { o.Staking = nil }, "Ready", "False"},
		"the operator restarts":     {banned, func(o *observation) { o.Staking = nil }, "ValidatorBanned", "True"},
		"banned and offline":        {banned, func(o *observation) { o.Nodes[3].Status = nil }, "ValidatorBanned", "True"},
		"banned stake is no quorum": {banned, func(o *observation) { o.Nodes[1].Status = nil }, "QuorumLost", "True"},
		"hibernated":                {banned, func(o *observation) { o.Hibernated = true }, "ValidatorBanned", "False"},
		"the last validator": {
			banned, func(o *observation) {
				o.Staking.Validators = o.Staking.Validators[3:]
				o.Staking.Validators[0].Kept = true
			}, "ValidatorBanned", "True LastValidator",
		},
		"kept until the next block": {
			banned, func(o *observation) { o.Staking.Validators[3].Kept = true }, "ValidatorBanned", "True DoubleSigning",
		},
		"an empty pool": {
			jailed, func(o *observation) { o.Staking.Validators[3].OwnStake = 0 }, "ValidatorJailed",
			"True.*forever.*another name.*\\)$",
		},
		"another key of the name": {
			banned, func(o *observation) { o.Staking.Validators[3].Key = types.PublicKey{1} }, "ValidatorBanned", "False",
		},
	} {
		o := stakingObservation(tt.state)
		previous := conditions.Status(o, v1alpha1.PosNetworkStatus{})
		if tt.state != active && (previous.Phase != v1alpha1.PhaseDegraded || previous.ReadyValidators != 3) {
			t.Errorf("%s: the phase is %s, with %d ready validators", name, previous.Phase, previous.ReadyValidators)
		}

		tt.change(&o)
		got := formatConditions(conditions.Status(o, previous))[tt.condition]
		if !regexp.MustCompile("^" + tt.want).MatchString(got) {
			t.Errorf("%s: %s is %q, want %q", name, tt.condition, got, tt.want)
		}
	}
}

// A test that begins on a ready network relies on absences that count.
func TestReadyAwaitsEndOfMaintenance(t *testing.T) {
	type observation = conditions.Observation
	const active, banned = message.ValidatorActive, message.ValidatorBanned

	for name, tt := range map[string]struct {
		state           message.ValidatorState
		change          func(*observation)
		condition, want string
	}{
		"back":       {active, func(*observation) {}, "Ready", "False Reconciling: ending the maintenance of d; .*posnet mine 2"},
		"paused":     {active, func(o *observation) { o.Paused = true }, "Ready", "False Paused: .*maintenance of d$"},
		"restarting": {active, func(o *observation) { o.Progress = "a step" }, "Progressing", "True Reconciling: a step$"},
		"offline":    {active, func(o *observation) { o.Nodes[3].Status = nil }, "Ready", "False ValidatorsOffline"},
		"isolated":   {active, func(o *observation) { o.Nodes[3].Status.OnlineStake = 20 }, "Progressing", "False"},
		"banned":     {banned, func(*observation) {}, "Progressing", "False"},
		"caught up, but not voting": {
			active, func(o *observation) { o.Nodes[3].Status.Voting = false }, "Ready", "False Reconciling: .*maintenance.*: d$",
		},
		"caught up, but isolated": {
			active, func(o *observation) { o.Nodes[3].Status.OnlineStake = 20 }, "Ready", "False Reconciling: .*maintenance.*: d$",
		},
	} {
		o := stakingObservation(tt.state)
		o.Staking.Validators[3].Maintenance = true
		o.Nodes[3].Status.Voting = true
		o.Nodes[3].Status.OnlineStake = 100
		o.Nodes[3].Status.TotalStake = 100
		tt.change(&o)

		got := formatConditions(conditions.Status(o, v1alpha1.PosNetworkStatus{}))[tt.condition]
		if !regexp.MustCompile("^" + tt.want).MatchString(got) {
			t.Errorf("%s: %s is %q, want %q", name, tt.condition, got, tt.want)
		}
	}
}

func TestAwaitedValidators(t *testing.T) {
	const reason = "changes of stake wait for a to sign"

	for name, tt := range map[string]struct {
		epochDelay          uint64
		isEdited, isOffline bool
		ready, progressing  string
	}{
		"a late signature": {epochDelay: 1, ready: "True", progressing: "False"},
		"a deposit":        {epochDelay: 5, ready: "False ValidatorsAwaited: " + reason, progressing: "False"},
		"an edit":          {isEdited: true, ready: "False", progressing: "True Reconciling: .*stake of b .*" + reason},
		"a stopped validator": {
			epochDelay: 5, isOffline: true, ready: "False ValidatorsOffline: .*" + reason, progressing: "False",
		},
	} {
		o := stakingObservation(message.ValidatorActive)
		o.Staking.Awaited = []string{"a"}
		o.Staking.EpochDelay = tt.epochDelay
		o.Staking.Validators[1].Unconfirmed = tt.isEdited
		if tt.isOffline {
			o.Nodes[0].Status = nil
		}

		status := conditions.Status(o, v1alpha1.PosNetworkStatus{})
		for condition, want := range map[string]string{"Ready": tt.ready, "Progressing": tt.progressing} {
			if got := formatConditions(status)[condition]; !regexp.MustCompile("^" + want).MatchString(got) {
				t.Errorf("%s: %s is %q, want %q", name, condition, got, want)
			}
		}

		list := status.ValidatorStatuses
		if list[0].Staking.Awaited == (tt.ready == "True") || list[1].Staking.Awaited {
			t.Errorf("%s: the validators are %+v", name, list)
		}
	}
}
