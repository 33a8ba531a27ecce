package crd_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/util/yaml"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/posnet/posnet/config/crd"
)

// The spec of a test is immutable, except for the notation of durations.
func TestImmutableTest(t *testing.T) {
	structural := structuralSchema(t, crd.PosTests)
	rules := cel.NewValidator(structural, true, celconfig.PerCallLimit)
	object := func(spec string) (o map[string]any) {
		if err := yaml.Unmarshal([]byte("metadata: {name: t}\nspec: {"+spec+"}"), &o); err != nil {
			t.Fatal(err)
		}
		defaulting.Default(o, structural)
		return o
	}
	check := func(was, now string, isAllowed bool) {
		errs, _ := rules.Validate(t.Context(), nil, structural, object(now), object(was), celconfig.RuntimeCELCostBudget)
		if isAllowed && len(errs) > 0 || !isAllowed && !strings.Contains(fmt.Sprint(errs), "immutable") {
			t.Errorf("from %s to %s: the errors are %v", was, now, errs)
		}
	}
	step := func(fields string) string { return "network: a, steps: [{name: a, " + fields + "}]" }

	check(step(""), step("for: 1m0s"), true)
	check(step("delay: {by: 1500ms}"), step("delay: {by: 1.5s}"), true)
	check(step("delay: {by: 1s}"), step("delay: {by: 1s, validators: [a]}"), false)
	check(step("delay: {by: 1s, validators: [b]}"), step("delay: {by: 1s, validators: [a]}"), false)
	check("network: a, steps: [{name: a}, {name: b}]", "network: a, steps: [{name: b}, {name: a}]", false)
	check("network: a", step(""), false)
	check("network: a", "network: b", false)
	check("network: a", "network: a, load: {rate: 1}", false)
	check("network: a, load: {rate: 2}", "network: a, load: {rate: 1}", false)
	check("network: a", "network: a, always: a", false)
	check("network: a, always: b", "network: a, always: a", false)
	check("network: a", "network: a, measures: {m: a}", false)
	check("network: a, measures: {m: a}", "network: a", false)
	check("network: a, measures: {m: a}", "network: a, measures: {m: b}", false)
	check("network: a, measures: {m: a}", "network: a, measures: {m: a, k: a}", false)
	check("network: a, measures: {m: a, k: b}", "network: a, measures: {k: b, m: a}", true)

	// Each field has its own rule, so a new field needs one, too.
	formats := map[string]string{
		"for": "%ds", "delay": "{by: %ds}", "apply": "{image: v%d}", "partition": "[[v%d]]", "until": "v%d", "always": "v%d",
		"after": "v%d", "probe": "v%d", "cut": "[{from: [v%d]}]",
		"delegate": "[{account: dev0, validator: a, amount: %d}]", "undelegate": "[{account: dev%d, validator: a}]",
	}
	for name := range structural.Properties["spec"].Properties["steps"].Items.Properties {
		if name == "name" {
			continue
		}
		format, isSpecial := formats[name]
		if !isSpecial {
			format = "[v%d]"
		}

		with := func(value int) string { return step(name + ": " + fmt.Sprintf(format, value)) }
		check(with(1), with(1), true)
		check(with(1), with(2), false)
		check(with(1), step(""), false)
		check(step(""), with(1), false)
	}
}
