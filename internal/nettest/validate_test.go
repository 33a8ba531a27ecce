package nettest_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// findMistake returns what is wrong with steps for a network with a full node, which is its only archive.
func findMistake(t *testing.T, steps string) error {
	t.Helper()
	network := newNetwork(t, "").Spec
	network.Storage.KeepBlocks = ptr.To[int64](10000)
	network.Validators = append(network.Validators,
		v1alpha1.Validator{Name: "archive", Storage: &v1alpha1.StorageOverride{Archive: true}})

	var test v1alpha1.PosTest
	if err := yaml.UnmarshalStrict([]byte("[{name: a, "+steps+"}]"), &test.Spec.Steps); err != nil {
		return err
	}
	compiled, errs := nettest.New(&test)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}
	return compiled.CheckNetwork(&network)
}

// mistakes has a part of the error for each text of steps; empty: they are valid.
var mistakes = map[string]string{
	`apply: {imgae: x}`:                                          `unknown field "imgae"`,
	`apply: {Image: x}`:                                          `unknown field "Image"`,
	`apply: {builder: {when: "pool.sise > 1"}}`:                  "pool.sise",
	`apply: {builder: {when: "1 / (height - height) > 0"}}`:      "division by zero",
	`apply: {builder: {when: "10 / pool.size < 5"}}`:             "",
	`apply: {validators: [{name: bob, stak: 1}]}`:                `"validators[0].stak"`,
	`apply: {validators: [{name: bob, builder: {when: x}}]}`:     "validators[0]: builder rule",
	`apply: {validators: [{name: bob, replicas: 2000000000}]}`:   "from 1 to 100",
	`apply: {validators: [{name: bob, replicas: 100}]}`:          "more than 100 nodes",
	`apply: {ledger: {blockReward: 7}}`:                          "spec.ledger.blockReward",
	`apply: {faucet: {enabled: true}, console: {enabled: true}}`: "",
	`apply: {console: {guestsClosed: true}}`:                     "",
	`apply: {paused: true}`:                                      "paused",
	`apply: {disruption: {allowDestructiveTests: true}}`:         "set it in the PosNetwork",

	`apply: {validators: [` + strings.Repeat("{name: bob},", 100) + `]}`: "",
	`apply: {validators: [` + strings.Repeat("{name: bob},", 101) + `]}`: "more than 100 nodes",

	`apply: {reset: {networkId: abc}}`:                 "cannot reset",
	`apply: {hibernate: true}`:                         "hibernated",
	`apply: {validators: [{stake: 1}]}`:                "validators[0] has no name",
	`apply: {validators: [{name: bob, stake: -1}]}`:    "must not be negative",
	`apply: {validators: [{name: bob, replicas: 0}]}`:  "from 1 to 100",
	`apply: {validators: [{name: bob, replicas: 96}]}`: "",
	`apply: {validators: [{name: bob, replicas: 97}]}`: "more than 100 nodes",
	`apply: {staking: {}}`:                             "spec.staking is part of the genesis",
	`apply: {protocolVersion: 2}`:                      "spec.protocolVersion is part of the genesis",
	`apply: {faucet: {enabled: false}}`:                "spec.faucet.enabled is part of the genesis",

	`until: "won.bob-1 > 0"`:          "",
	`after: "won.eve > 0"`:            "no validator eve",
	`always: "true || won.alcie < 1"`: "no validator alcie",
	`until: "heights['bob-1'] > 1"`:   "no validator bob-1",
	`until: "'eve' in missed"`:        "no validator eve",
	`until: "won.archive == 0"`:       "",

	`partition: [[alice], [eve]]`:                           "no validator eve",
	`partition: [[alice], [bob, alice]]`:                    "list it once",
	`partition: [[alice]], stop: [alice]`:                   "partition has no effect",
	`delay: {by: 1s, validators: [bob]}, disconnect: [bob]`: "delay has no effect",
	`withhold: [archive]`:                                   "full node archive",
	`withhold: [bob], censor: [bob]`:                        "use one after the other",
	`stop: [bob], wipe: [bob]`:                              "use one after the other",
	`equivocate: [alice]`:                                   "",
	`equivocate: [carol, dave]`:                             "43 of 100 stake",
	`wipe: [alice]`:                                         "",
	`wipe: [carol, dave]`:                                   "57 of 100 stake",
	`wipe: [dave], disconnect: [dave]`:                      "hold 0 of 100",
	`wipe: [dave], equivocate: [bob]`:                       "53 of 100 stake",
	`wipe: [archive]`:                                       "prune old blocks",

	`apply: {validators: [{name: bob, replicas: 2}]}, until: "won['bob-1'] > 0"`:    "",
	`apply: {validators: [{name: bob, replicas: 2}]}, until: "won.bob-1 > 0"`:       "write won['bob-1']",
	`apply: {validators: [{name: alice, stake: 60}]}, equivocate: [alice]`:          "60 of 130 stake",
	`until: "won.eve > 0"}, {name: b, apply: {validators: [{name: eve, stake: 1}]}`: "no validator eve",
	`apply: {validators: [{name: dave, stake: 40}]}}, {name: b, equivocate: [dave]`: "40 of 120 stake",
	`apply: {validators: [{name: dave, stake: 1}]}, equivocate: [carol, dave]`:      "43 of 100 stake",

	`apply: {validators: [{name: dave, stake: 1}]}, until: "true"}, {name: b, equivocate: [carol, dave]`: "",
}

func TestMistakes(t *testing.T) {
	for steps, want := range mistakes {
		if err := findMistake(t, steps); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %q", steps, err, want)
		}
	}
}

// The operator validates what any tenant writes. It must not panic, and must give the same answer each time.
func FuzzSteps(f *testing.F) {
	for steps := range mistakes {
		f.Add(steps)
	}

	f.Fuzz(func(t *testing.T, steps string) {
		first := findMistake(t, steps)
		if second := findMistake(t, steps); (first == nil) != (second == nil) {
			t.Errorf("the errors are %v and %v", first, second)
		}
	})
}

func TestMistakesInTheLargestEdit(t *testing.T) {
	var added []string
	for i := range 95 { // the network has five nodes
		added = append(added, fmt.Sprintf("{name: new%d}", i))
	}

	if err := findMistake(t, "apply: {validators: ["+strings.Join(added, ", ")+"]}"); err != nil {
		t.Errorf("100 nodes are rejected: %v", err)
	}
}

func TestMistakesOnOneNodeWithoutAFaucet(t *testing.T) {
	network := v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "dave", Stake: 1}}}

	for load, want := range map[string]string{"": "", "load: {rate: 1}\n": "the faucet of network quickstart is disabled"} {
		err := newNetwork(t, load+"steps: [{name: a}]").compiled.CheckNetwork(&network)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("with %q, the error is %v, want %q", load, err, want)
		}
	}
}

func TestMistakesInAlwaysOfTheTest(t *testing.T) {
	for always, want := range map[string]string{
		"won.eve >= 0":   "",
		"won.frank >= 0": "spec.always: network quickstart has no validator frank",
		"burned == 0":    "spec.always: burned requires staking",
	} {
		n := newNetwork(t, `always: "`+always+`"`+"\nsteps: [{name: a, apply: {validators: [{name: eve, stake: 1}]}}]")
		if err := n.compiled.CheckNetwork(&n.Spec); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %q", always, err, want)
		}
	}
}

// Only an edit that its step waits for is known to have changed the stakes.
func TestMistakesUnderTheStakesBeforeAnEdit(t *testing.T) {
	err := findMistake(t, `apply: {validators: [{name: dave, stake: 1}]}}, {name: b, until: "true"}, {name: c, equivocate: [carol, dave]`)
	if !strings.Contains(fmt.Sprint(err), `step "c": unless an earlier step with apply and until changes the stakes`) {
		t.Errorf("the error is %v", err)
	}
}
