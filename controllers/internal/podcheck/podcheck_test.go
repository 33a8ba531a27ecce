package podcheck_test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/podcheck"
)

// These tests state each rule once. TestTemplatesMatchAPIServer in controllers/webhook compares their combinations with
// a real API server.

// rule is a part of a spec in YAML, with the paths of its errors below that part, separated by spaces.
type rule struct{ name, yaml, errors string }

// checkRules puts each rule in place of the * of a spec. prefix is the path of that place.
func checkRules(t *testing.T, spec, prefix string, rules []rule) {
	t.Helper()

	for _, r := range rules {
		var parsed v1alpha1.PosNetworkSpec
		if err := yaml.UnmarshalStrict([]byte(strings.Replace(spec, "*", r.yaml, 1)), &parsed); err != nil {
			t.Fatalf("%s: %v", r.name, err)
		}

		var got, want []string
		for _, err := range podcheck.Spec(&parsed) {
			got = append(got, err.Field)
		}
		for path := range strings.FieldsSeq(r.errors) {
			want = append(want, prefix+path)
		}

		if !slices.Equal(got, want) {
			t.Errorf("%s: got errors at %q, want them at %q", r.name, got, want)
		}
	}
}

// checkTemplate is checkRules for a part of the template of a network with one validator.
func checkTemplate(t *testing.T, template, prefix string, rules []rule) {
	t.Helper()

	checkRules(t, "{validators: [{name: a}], template: {"+template+"}}", "spec.template."+prefix, rules)
}

func TestMetadataAndNames(t *testing.T) {
	const cost = "controller.kubernetes.io/pod-deletion-cost"

	checkTemplate(t, "*", "", []rule{
		{"an empty template", ``, ""},
		{"valid labels", `labels: {example.com/team: blue}, nodeSelector: {zone: ""}`, ""},
		{"each invalid label is named", `labels: {b: "-", a: "any text", c: ok}`, "labels[a] labels[b]"},
		{"the operator overrides its labels", `labels: {posnet.dev/validator: "-", posnet.dev/role: "-"}`, ""},
		{"an annotation has any text", `annotations: {note: "any text"}`, ""},
		{"but not any key", `annotations: {"-": ""}`, "annotations[-]"},
		{"the greatest deletion cost", `annotations: {` + cost + `: "2147483647"}`, ""},
		{"one more", `annotations: {` + cost + `: "2147483648"}`, "annotations[" + cost + "]"},
		{"class names are subdomains", `priorityClassName: a.b, runtimeClassName: a.b`, ""},
		{"a runtime class cannot be empty", `runtimeClassName: ""`, "runtimeClassName"},
	})
}

func TestValidatorReplacesFieldsOfTheNetwork(t *testing.T) {
	for _, tt := range []struct{ valid, invalid, path string }{
		{`labels: {team: a}`, `labels: {team: "-"}`, "labels[team]"},
		{`annotations: {controller.kubernetes.io/pod-deletion-cost: "1"}`, `annotations: {controller.kubernetes.io/pod-deletion-cost: low}`,
			"annotations[controller.kubernetes.io/pod-deletion-cost]"},
		{`resources: {requests: {memory: 1}}`, `resources: {limits: {cpu: -1}}`, "resources.limits[cpu]"},
		{`resources: {limits: {memory: 1}}`, `resources: {requests: {cpu: -1}}`, "resources.requests[cpu]"},
		{`resources: {claims: [{name: gpu}]}`, `resources: {requests: {cpu: -1}, limits: {memory: 1}}`, "resources.requests[cpu]"},
		{`nodeSelector: {rack: a}`, `nodeSelector: {zone: "-"}`, "nodeSelector[zone]"},
		{`tolerations: [{key: a}]`, `tolerations: [{key: "-"}]`, "tolerations[0].key"},
		{`affinity: {}`, `affinity: {podAffinity: {` + required + `: [{}]}}`, "affinity.podAffinity." + required + "[0].topologyKey"},
		{`priorityClassName: gold`, `priorityClassName: Gold`, "priorityClassName"},
		{`runtimeClassName: gold`, `runtimeClassName: Gold`, "runtimeClassName"},
		{
			`topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]`,
			`topologySpreadConstraints: [{maxSkew: 0, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]`,
			"topologySpreadConstraints[0].maxSkew",
		},
	} {
		valid, invalid := "template: {"+tt.valid+"}", "template: {"+tt.invalid+"}"

		checkRules(t, "{*}", "spec.", []rule{
			{tt.path + " reaches no pod", invalid + ", validators: [{" + valid + "}]", ""},
			{tt.path + " reaches two pods", invalid + ", validators: [{" + valid + "}, {}, {}]", "template." + tt.path},
			{tt.path + " of a validator", valid + ", validators: [{}, {" + invalid + "}]", "validators[1].template." + tt.path},
		})
	}
}

func TestMetadataIsOverriddenByKey(t *testing.T) {
	checkRules(t, `{template: {labels: {a: "-"}, annotations: {"-": ""}}, validators: [{template: {*}}]}`, "spec.template.", []rule{
		{"other keys", `labels: {b: ok}, annotations: {b: ok}`, "labels[a] annotations[-]"},
		{"an annotation overrides no label", `annotations: {a: ok}`, "labels[a] annotations[-]"},
		{"the operator also overrides a validator", `labels: {a: ok, posnet.dev/network: "-"}`, "annotations[-]"},
	})
}

func TestImageHasNoSurroundingSpace(t *testing.T) {
	checkRules(t, "{*}", "spec.", []rule{
		{"of the network", `image: " posnet", validators: [{}]`, "image"},
		{"that no pod gets", `image: " posnet", validators: [{image: posnet}]`, ""},
		{"of a validator", `image: posnet, validators: [{image: "posnet "}]`, "validators[0].image"},
	})
}

func TestAnnotationsOfAPodHaveAtMost256KiB(t *testing.T) {
	const limit = 256 << 10

	annotations := func(key string, bytes int) map[string]string {
		return map[string]string{key: strings.Repeat("x", bytes-len(key))}
	}

	for name, tt := range map[string]struct {
		network, own map[string]string
		want         string
	}{
		"as many as fit":            {annotations("a", limit-1), annotations("b", 1), ""},
		"a validator adds too many": {annotations("a", limit), annotations("b", 1), "spec.validators[0].template.annotations"},
		"the network has too many":  {map[string]string{"a": strings.Repeat("x", limit-1), "b": ""}, nil, "spec.template.annotations"},
		"a validator replaces them": {annotations("a", limit+1), annotations("a", 1), ""},
	} {
		spec := v1alpha1.PosNetworkSpec{Template: v1alpha1.NodeTemplate{Annotations: tt.network}}
		spec.Validators = []v1alpha1.Validator{{Template: &v1alpha1.NodeTemplate{Annotations: tt.own}}}

		var got string
		for _, err := range podcheck.Spec(&spec) {
			got += err.Field
		}
		if got != tt.want {
			t.Errorf("%s: got errors at %q, want them at %q", name, got, tt.want)
		}
	}
}
