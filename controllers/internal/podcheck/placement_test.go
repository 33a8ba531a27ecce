package podcheck_test

import (
	"slices"
	"testing"
)

const (
	required  = "requiredDuringSchedulingIgnoredDuringExecution"
	preferred = "preferredDuringSchedulingIgnoredDuringExecution"
)

func TestTolerations(t *testing.T) {
	checkTemplate(t, "tolerations: [{operator: Exists}, {*}]", "tolerations[1].", []rule{
		{"the default operator is Equal", `key: a, value: b`, ""},
		{"no key needs Exists", `operator: Equal`, "operator"},
		{"an invalid key", `key: "a b"`, "key"},
		{"an invalid value", `key: a, operator: Equal, value: "a b"`, "value"},
		{"Exists has no value", `key: a, operator: Exists, value: b`, "value"},
		{"Lt depends on a feature gate", `key: a, operator: Lt, value: "1"`, ""},
		{"so does Gt", `key: a, operator: Gt, value: "1"`, ""},
		{"an unknown operator", `key: a, operator: In`, "operator"},
		{"NoSchedule", `key: a, effect: NoSchedule`, ""},
		{"PreferNoSchedule", `key: a, effect: PreferNoSchedule`, ""},
		{"NoExecute", `key: a, effect: NoExecute`, ""},
		{"an unknown effect", `key: a, effect: Never`, "effect"},
		{"seconds with NoExecute", `key: a, effect: NoExecute, tolerationSeconds: 0`, ""},
		{"seconds with another effect", `key: a, effect: NoSchedule, tolerationSeconds: 5`, "effect"},
		{"seconds without an effect", `key: a, tolerationSeconds: 5`, "effect"},
	})
}

func TestSpreadConstraints(t *testing.T) {
	const (
		hard = `topologyKey: zone, whenUnsatisfiable: DoNotSchedule`
		soft = `topologyKey: zone, whenUnsatisfiable: ScheduleAnyway`
		skew = `maxSkew: 1, `
	)

	checkTemplate(t, "topologySpreadConstraints: [{*}]", "topologySpreadConstraints", []rule{
		{"the least skew", skew + hard, ""},
		{"no skew", `maxSkew: 0, ` + hard, "[0].maxSkew"},
		{"no key", skew + `whenUnsatisfiable: DoNotSchedule`, "[0].topologyKey"},
		{"no action", skew + `topologyKey: zone`, "[0].whenUnsatisfiable"},

		{"one key with both actions", skew + hard + `}, {` + skew + soft, ""},
		{"one action with two keys", skew + hard + `}, {` + skew + `topologyKey: rack, whenUnsatisfiable: DoNotSchedule`, ""},
		{"both are repeated", skew + hard + `}, {maxSkew: 2, ` + hard, "[1].topologyKey"},

		{"the least domains", skew + hard + `, minDomains: 1`, ""},
		{"no domains", skew + hard + `, minDomains: 0`, "[0].minDomains"},
		{"domains of a preference", skew + soft + `, minDomains: 1`, "[0].minDomains"},
	})

	checkTemplate(t, "topologySpreadConstraints: [{"+skew+hard+", *}]", "topologySpreadConstraints[0].", []rule{
		{"both policies", `nodeAffinityPolicy: Honor, nodeTaintsPolicy: Ignore`, ""},
		{"an unknown policy", `nodeAffinityPolicy: honor`, "nodeAffinityPolicy"},
		{"an empty policy", `nodeTaintsPolicy: ""`, "nodeTaintsPolicy"},
		{"an invalid selector", `labelSelector: {matchLabels: {a: "-"}}`, "labelSelector.matchLabels"},
		{"label keys", `labelSelector: {}, matchLabelKeys: [a]`, ""},
		{"an invalid label key", `labelSelector: {}, matchLabelKeys: [a, "-"]`, "matchLabelKeys[1]"},
		{"label keys without a selector", `matchLabelKeys: [a]`, "matchLabelKeys[0]"},
	})
}

func TestPodAffinityTerms(t *testing.T) {
	const key = `topologyKey: zone, `

	rules := []rule{
		{"all fields", key + `labelSelector: {}, namespaceSelector: {}, namespaces: [a], matchLabelKeys: [a], mismatchLabelKeys: [b]`, ""},
		{"no key", `labelSelector: {}`, "topologyKey"},
		{"an invalid selector", key + `labelSelector: {matchLabels: {a: "-"}}`, "labelSelector.matchLabels"},
		{"one of namespaces", key + `namespaceSelector: {matchLabels: {a: "-"}}`, "namespaceSelector.matchLabels"},
		{"a namespace has no dot", key + `namespaces: [a, a.b]`, "namespaces[1]"},
		{"label keys need a selector", key + `matchLabelKeys: [a], mismatchLabelKeys: [b]`, "matchLabelKeys[0] mismatchLabelKeys[0]"},
		{"a key in both lists", key + `labelSelector: {}, matchLabelKeys: [a, b], mismatchLabelKeys: [b]`, "matchLabelKeys[1]"},
	}

	for _, kind := range []string{"podAffinity", "podAntiAffinity"} {
		checkTemplate(t, "affinity: {"+kind+": {"+required+": [{*}]}}", "affinity."+kind+"."+required+"[0].", rules)
		checkTemplate(t, "affinity: {"+kind+": {"+preferred+": [{weight: 1, podAffinityTerm: {*}}]}}",
			"affinity."+kind+"."+preferred+"[0].podAffinityTerm.", rules)
	}
}

func TestWeightsAreFrom1To100(t *testing.T) {
	for kind, term := range map[string]string{"podAffinity": "podAffinityTerm: {topologyKey: zone}", "nodeAffinity": "preference: {}"} {
		checkTemplate(t, "affinity: {"+kind+": {"+preferred+": [{weight: *, "+term+"}]}}", "affinity."+kind+"."+preferred+"[0].", []rule{
			{"too low", "0", "weight"},
			{"the lowest", "1", ""},
			{"the highest", "100", ""},
			{"too high", "101", "weight"},
		})
	}
}

func TestNodeAffinityTerms(t *testing.T) {
	expression := func(fields string) string { return `matchExpressions: [{key: zone, ` + fields + `}]` }
	name := func(fields string) string { return `matchFields: [{key: metadata.name, ` + fields + `}]` }

	rules := []rule{
		{"In", expression(`operator: In, values: [a, b]`), ""},
		{"NotIn", expression(`operator: NotIn, values: [a]`), ""},
		{"In without a value", expression(`operator: In`), "matchExpressions[0].values"},
		{"Exists", expression(`operator: Exists`), ""},
		{"DoesNotExist with a value", expression(`operator: DoesNotExist, values: [a]`), "matchExpressions[0].values"},
		{"Gt", expression(`operator: Gt, values: ["1"]`), ""},
		{"Gt without a value", expression(`operator: Gt`), "matchExpressions[0].values"},
		{"Lt with two values", expression(`operator: Lt, values: ["1", "2"]`), "matchExpressions[0].values"},
		{"an unknown operator", expression(`operator: Equal`), "matchExpressions[0].operator"},
		{"an invalid key", `matchExpressions: [{key: "-", operator: Exists}]`, "matchExpressions[0].key"},

		{"the name of a node", name(`operator: In, values: [a.b]`), ""},
		{"any other name", name(`operator: NotIn, values: [a]`), ""},
		{"no other operator", name(`operator: Gt, values: [a]`), "matchFields[0].operator"},
		{"no name", name(`operator: In`), "matchFields[0].values"},
		{"two names", name(`operator: In, values: [a, b]`), "matchFields[0].values"},
		{"an invalid name", name(`operator: In, values: [A]`), "matchFields[0].values[0]"},
		{"no other field", `matchFields: [{key: zone, operator: In, values: [a]}]`, "matchFields[0].key"},
	}
	invalidValue := expression(`operator: In, values: [a, "-"]`)

	checkTemplate(t, "affinity: {nodeAffinity: {"+required+": {nodeSelectorTerms: [{*}]}}}",
		"affinity.nodeAffinity."+required+".nodeSelectorTerms[0].",
		slices.Concat(rules, []rule{{"a required value is that of a label", invalidValue, "matchExpressions[0].values[1]"}}))
	checkTemplate(t, "affinity: {nodeAffinity: {"+preferred+": [{weight: 1, preference: {*}}]}}",
		"affinity.nodeAffinity."+preferred+"[0].preference.",
		slices.Concat(rules, []rule{{"a preferred value is any text", invalidValue, ""}}))
}

func TestRequiredNodeAffinityNeedsATerm(t *testing.T) {
	checkTemplate(t, "affinity: {nodeAffinity: {*}}", "affinity.nodeAffinity.", []rule{
		{"nothing is required", ``, ""},
		{"no term", required + `: {}`, required + ".nodeSelectorTerms"},
	})
}
