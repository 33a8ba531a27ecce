package nettest_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestStakingIsRequired(t *testing.T) {
	for steps, want := range map[string]string{
		delegationToDave: "delegate requires staking",
		"undelegate: [{account: dev0, validator: dave}]": "undelegate requires staking",
		`until: "height > 1 && jailed.dave"`:             "jailed requires staking",
		`after: "delegated.dev0 > 0"`:                    "delegated requires staking",
		`after: "balance.dev0 > 0"`:                      "",
		`equivocate: [dave]}, {name: b, censor: [dave]`:  "",
	} {
		if err := findMistake(t, steps); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %q", steps, err, want)
		}
	}
}

func TestStakingMistakes(t *testing.T) {
	network := newNetwork(t, "steps: [{name: a}]").Spec
	network.Staking = &v1alpha1.Staking{}
	network.Validators = append(network.Validators, v1alpha1.Validator{Name: "archive"})

	for steps, want := range map[string]string{
		delegationToDave: "",
		delegationToDave + ", equivocate: [dave]":           "use two steps",
		"undelegate: [{account: dev99, validator: dave}]":   "",
		"undelegate: [{account: dev100, validator: dave}]":  "dev100 is no dev account: use one of dev0 to dev99",
		"undelegate: [{account: dev0, validator: eve}]":     "undelegate: eve is no validator with a stake",
		"undelegate: [{account: dev0, validator: archive}]": "undelegate: archive is no validator with a stake",

		`equivocate: [dave]}, {name: b, censor: [dave]`: "dave cannot misbehave, because an earlier step gets it banned",
		`equivocate: [dave]}, {name: b, censor: [bob]`:  "",

		`until: "balance.alice > 0"`:             "alice is no dev account",
		`until: "burned > 0"`:                    "",
		`until: "jailed.bob || jailed.dave"`:     "",
		`until: "'dave' in jailed"`:              "every name is in jailed: use the value of one, as in jailed.alice",
		`until: "jailed.bob || 'bob' in jailed"`: "every name is in jailed",
		`until: "'dev0' in delegated"`:           "as in delegated.dev0",
	} {
		var test v1alpha1.PosTest
		if err := yaml.UnmarshalStrict([]byte("[{name: a, "+steps+"}]"), &test.Spec.Steps); err != nil {
			t.Fatal(err)
		}

		compiled, errs := nettest.New(&test)
		err := compiled.CheckNetwork(&network)
		if len(errs) > 0 {
			err = errs.ToAggregate()
		}
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %q", steps, err, want)
		}
	}
}

// The spec gives dave 20 of 100 stake.
func TestStakingWeightsAreCheckedBeforeFaults(t *testing.T) {
	const refused = `Error: step "a": with delegations, rewards and penalties, equivocate lists 40 of 120 stake`

	for name, tt := range map[string]struct {
		dave message.StakingValidator
		want string
	}{
		"less than a third":       {message.StakingValidator{NextStake: 39, DelegatedStake: 19}, "Running"},
		"a third now":             {message.StakingValidator{NextStake: 40, DelegatedStake: 20, ExitingStake: 20}, refused},
		"a third after the epoch": {message.StakingValidator{NextStake: 20, PendingStake: 20}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			dave := tt.dave
			dave.Name, dave.Key, dave.ConfiguredStake, dave.OwnStake = "dave", types.PublicKey{1}, 20, 20
			others := message.StakingValidator{Name: "alice", Key: types.PublicKey{2}, ConfiguredStake: 80, OwnStake: 80, NextStake: 80}

			p := newPollFixture(t, "steps: [{name: a, equivocate: [dave]}]")
			p.Spec.Staking = &v1alpha1.Staking{}
			p.change = func(_ *network, o *nettest.Observation) {
				o.Staking = &message.Staking{Validators: []message.StakingValidator{others, dave}}
			}

			p.poll(pollInterval)
			p.want(tt.want)
			if isOrdered := p.orders.Faults["dave"].Equivocate; isOrdered != (tt.want != refused) {
				t.Errorf("the faults are %+v", p.orders.Faults)
			}
		})
	}
}
