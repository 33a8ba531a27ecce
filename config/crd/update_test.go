package crd_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
)

// The schema rejects changes of immutable fields. Defaults are applied to both versions, like in an
// API server.
func TestImmutableFields(t *testing.T) {
	const genesis = "part of the genesis and immutable; to delete the chain and start a new one, " +
		"set spec.reset.networkId to the value of status.networkId in the same edit"
	const key = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
	structural := structuralSchema(t, crd.PosNetworks)
	rules := cel.NewValidator(structural, true, celconfig.PerCallLimit)
	for name, tt := range map[string]struct {
		was, now string // the spec, without validators
		want     string // the error; empty: none
	}{
		"no change":          {"", "", ""},
		"mutable fields":     {"", "builder: {when: 'true'}\nconsensus: {proposeTimeout: 1s}\nimage: x\nhibernate: true\npaused: true\ntemplate: {labels: {a: b}}\ndisruption: {allowQuorumLoss: false}\nconsole: {enabled: true}", ""},
		"deletion policy":    {"", "storage: {whenDeleted: Delete}", ""},
		"explicit defaults":  {"", "storage: {size: 10Gi}\nfaucet: {enabled: true}\nledger: {blockReward: 1}", ""},
		"an equivalent size": {"storage: {size: 1Gi}", "storage: {size: 1024Mi}", ""},
		"a larger size":      {"storage: {size: 1Gi}", "storage: {size: 2Gi}", ""}, // volumes grow
		"a smaller size":     {"storage: {size: 20Gi}", "", ""},                    // for new volumes
		"another class":      {"storage: {storageClassName: fast}", "storage: {storageClassName: slow}", ""},
		"class removed":      {"storage: {storageClassName: fast}", "", ""},
		"class added":        {"", "storage: {storageClassName: fast}", ""},
		"an empty class":     {"", "storage: {storageClassName: ''}", ""},
		"open accounts":      {"", "ledger: {openAccounts: true}", "spec.ledger: ledger is " + genesis},
		"an account":         {"", "ledger: {accounts: [{account: " + key + ", balance: 1}]}", "spec.ledger: ledger is " + genesis},
		"a balance": {"ledger: {accounts: [{account: " + key + ", balance: 1}]}", "ledger: {accounts: [{account: " + key + ", balance: 2}]}",
			"spec.ledger: ledger is " + genesis},
		"data":            {"", "ledger: {maxDataBytes: 1}", "spec.ledger: ledger is " + genesis},
		"staking added":   {"", "staking: {}", "spec.staking: staking is " + genesis},
		"staking removed": {"staking: {}", "", "spec.staking: staking is " + genesis},
		"a penalty":       {"staking: {}", "staking: {doubleSign: {slashPercent: 0}}", "spec.staking: staking is " + genesis},
		"default epoch":   {"staking: {}", "staking: {epochBlocks: 20}", ""},
		"another version": {"protocolVersion: 2", "protocolVersion: 3", "spec.protocolVersion: protocolVersion is " + genesis},
		"version removed": {"protocolVersion: 2", "", ""},
		"reward":          {"", "ledger: {blockReward: 2}", "spec.ledger: ledger is " + genesis},
		"faucet":          {"", "faucet: {enabled: false}", "spec.faucet: faucet is " + genesis},
		"faucet limit":    {"", "faucet: {maxAmount: 1}", "spec.faucet: faucet is " + genesis},
		"guests":          {"console: {enabled: true}", "console: {enabled: true, guests: true}", "spec.console.guests: guests is " + genesis},
		"maximum guests":  {"", "console: {maxGuests: 1}", "spec.console.maxGuests: maxGuests is " + genesis},
		"guest weight":    {"", "console: {maxBalance: 1}", "spec.console.maxBalance: maxBalance is " + genesis},
	} {
		t.Run(name, func(t *testing.T) {
			was, now := defaultedObject(t, structural, tt.was), defaultedObject(t, structural, tt.now)
			errs, _ := rules.Validate(context.Background(), nil, structural, now, was, celconfig.RuntimeCELCostBudget)
			var messages []string
			for _, err := range errs {
				messages = append(messages, err.Field+": "+err.Detail)
			}
			slices.Sort(messages)
			if got := strings.Join(messages, "\n"); got != tt.want {
				t.Errorf("got\n%s\nwant\n%s", got, tt.want)
			}
			if fresh, _ := rules.Validate(context.Background(), nil, structural, now, nil, celconfig.RuntimeCELCostBudget); len(fresh) > 0 {
				t.Errorf("as a new network: %v", fresh)
			}
			if tt.want != "" {
				checkWithReset(t, structural, rules, tt.was, tt.now)
			}
		})
	}
}

// checkWithReset repeats an edit of the genesis with requests for a reset.
func checkWithReset(t *testing.T, structural *schema.Structural, rules *cel.Validator, oldSpec, newSpec string) {
	id := strings.Repeat("a", 64)
	current, earlier := "\nreset: {networkId: "+id+"}", "\nreset: {networkId: "+strings.Repeat("b", 64)+"}"

	for name, tt := range map[string]struct {
		was, now, reason string
		isAccepted       bool
	}{
		"a request":             {"", current, "AllReady", true},
		"its withdrawal":        {current, "", "Paused", true},
		"a revert after that":   {"", "", "GenesisMismatch", true},
		"no request":            {"", "", "AllReady", false},
		"one for another chain": {"", earlier, "AllReady", false},
		"one that has acted":    {earlier, earlier, "AllReady", false},
		"the removal of that":   {earlier, "", "AllReady", false},
	} {
		was, now := defaultedObject(t, structural, oldSpec+tt.was), defaultedObject(t, structural, newSpec+tt.now)
		was["status"] = map[string]any{"networkId": id, "conditions": []any{map[string]any{"type": "Ready", "reason": tt.reason}}}

		if errs, _ := rules.Validate(t.Context(), nil, structural, now, was, celconfig.RuntimeCELCostBudget); (len(errs) == 0) != tt.isAccepted {
			t.Errorf("with %s: %v", name, errs)
		}
	}
}

func structuralSchema(t *testing.T, text string) *schema.Structural {
	t.Helper()
	var v1 apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict([]byte(text), &v1); err != nil {
		t.Fatal(err)
	}
	var props apiextensions.JSONSchemaProps
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(v1.Spec.Versions[0].Schema.OpenAPIV3Schema, &props, nil); err != nil {
		t.Fatal(err)
	}
	structural, err := schema.NewStructural(&props)
	if err != nil {
		t.Fatal(err)
	}
	return structural
}

func defaultedObject(t *testing.T, structural *schema.Structural, spec string) map[string]any {
	t.Helper()
	text := "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: alpha}\nspec:\n  validators: [{name: alice, stake: 1}]\n"
	for _, line := range strings.Split(spec, "\n") {
		text += "  " + line + "\n"
	}
	raw, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var o map[string]any
	if err := utiljson.Unmarshal(raw, &o); err != nil { // keeps integers
		t.Fatal(err)
	}
	defaulting.Default(o, structural)
	return o
}

func TestNames(t *testing.T) {
	var v1 apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict([]byte(crd.PosNetworks), &v1); err != nil {
		t.Fatal(err)
	}
	n := v1.Spec.Names
	if n.Plural != "posnetworks" || n.Singular != "posnetwork" || !slices.Equal(n.ShortNames, []string{"posnet", "pn"}) || len(n.Categories) > 0 {
		t.Errorf("names %+v", n)
	}
	var columns []string
	for _, c := range v1.Spec.Versions[0].AdditionalPrinterColumns {
		columns = append(columns, c.Name)
	}
	const want = "Phase, Ready, Validators, Height, Last block, Winner, Online stake, Age, Reason"
	if got := strings.Join(columns, ", "); got != want {
		t.Errorf("columns %s, want %s", got, want)
	}
}
