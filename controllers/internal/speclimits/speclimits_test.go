package speclimits_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/speclimits"
)

type spec = v1alpha1.PosNetworkSpec

func hostAffinity(hosts int) *corev1.Affinity {
	names := slices.Repeat([]string{"ip-10-100-100-100.eu-west-1.compute.internal"}, hosts)
	term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: "In", Values: names}}}

	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
	}}
}

func newSpec(nodes int32, template v1alpha1.NodeTemplate) *spec {
	return &spec{Validators: []v1alpha1.Validator{{Name: "v", Stake: 9, Replicas: &nodes}}, Template: template}
}

// refusedFields returns the paths of the errors, separated by spaces.
func refusedFields(s *spec, baseline v1alpha1.AcceptedSpec) string {
	var paths []string
	for _, err := range speclimits.Check(s, baseline) {
		paths = append(paths, err.Field)
	}

	return strings.Join(paths, " ")
}

func TestMemoryOfANewNetwork(t *testing.T) {
	note := func(kib int) map[string]string { return map[string]string{"note": strings.Repeat("x", kib<<10)} }
	env := slices.Repeat([]v1alpha1.EnvVar{{Name: "A", Value: strings.Repeat("x", 4096)}}, 64)

	own := newSpec(1, v1alpha1.NodeTemplate{})
	own.Validators = append(own.Validators, v1alpha1.Validator{Replicas: new(int32(99)), Template: &v1alpha1.NodeTemplate{Annotations: note(200)}})
	peers := newSpec(1, v1alpha1.NodeTemplate{})
	peers.API.NetworkPolicyPeers = []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{Except: make([]string, 200_000)}}}
	service := newSpec(1, v1alpha1.NodeTemplate{})
	service.API.Service.Annotations = note(2100)

	for name, tt := range map[string]struct {
		spec *spec
		want string
	}{
		"a long annotation":              {newSpec(100, v1alpha1.NodeTemplate{Annotations: note(140)}), ""},
		"a longer one":                   {newSpec(100, v1alpha1.NodeTemplate{Annotations: note(160)}), "spec.template.annotations"},
		"many hosts":                     {newSpec(100, v1alpha1.NodeTemplate{Affinity: hostAffinity(2500)}), ""},
		"more hosts":                     {newSpec(100, v1alpha1.NodeTemplate{Affinity: hostAffinity(2700), Labels: note(1)}), "spec.template.affinity"},
		"all that Kubernetes allows":     {newSpec(20, v1alpha1.NodeTemplate{Annotations: note(255), Env: env}), ""},
		"one node with a huge affinity":  {newSpec(1, v1alpha1.NodeTemplate{Affinity: hostAffinity(32_000)}), "spec.template.affinity"},
		"the replicas of a validator":    {own, "spec.validators[1].template.annotations"},
		"the peers of the NetworkPolicy": {peers, "spec.api.networkPolicyPeers"},
		"the Service":                    {service, "spec.api.service.annotations"},
	} {
		if got := refusedFields(tt.spec, v1alpha1.AcceptedSpec{}); got != tt.want {
			t.Errorf("%s: got errors at %q, want them at %q", name, got, tt.want)
		}
		if warnings := speclimits.Warnings(tt.spec); (len(warnings) > 0) != (tt.want != "") {
			t.Errorf("%s: got the warnings %v", name, warnings)
		}
	}
}

func TestLargerNetworkMustNotGrow(t *testing.T) {
	old := newSpec(50, v1alpha1.NodeTemplate{Affinity: hostAffinity(10_000)})

	for name, tt := range map[string]struct {
		edit      func(*spec)
		isRefused bool
	}{
		"a longer stake": {func(s *spec) { s.Validators[0].Stake = 1000 }, false},
		"a reset":        {func(s *spec) { s.Reset = &v1alpha1.Reset{NetworkID: "abc"} }, false},
		"an image":       {func(s *spec) { s.Image = "posnet:v2" }, false},
		"fewer hosts":    {func(s *spec) { s.Template.Affinity = hostAffinity(9999) }, false},
		"more hosts":     {func(s *spec) { s.Template.Affinity = hostAffinity(10_001) }, true},
		"one more node":  {func(s *spec) { s.Validators = append(s.Validators, v1alpha1.Validator{}) }, true},
	} {
		edited := old.DeepCopy()
		tt.edit(edited)

		if got := refusedFields(edited, speclimits.Measure(old)); (got != "") != tt.isRefused {
			t.Errorf("%s: got errors at %q", name, got)
		}
	}
}

func TestUnrestrictedAnnotationsMustNotSpread(t *testing.T) {
	const key = "container.apparmor.security.beta.kubernetes.io/node"
	parse := func(text string) *spec {
		s := &spec{}
		if err := yaml.UnmarshalStrict([]byte("{"+strings.ReplaceAll(text, "*", "annotations: {"+key+": unconfined}")+"}"), s); err != nil {
			t.Fatal(err)
		}
		return s
	}

	const ofB = "validators: [{name: a}, {name: b, template: {*}}]"
	for _, tt := range []struct{ old, edited, want string }{
		{"", "template: {*}", "spec.template"},
		{"", "inheritedMetadata: {*}", "spec.inheritedMetadata"},
		{"", ofB, "spec.validators[1].template"},
		{"", "template: {annotations: {" + key + ": runtime/default, other: unconfined}}", ""},
		{"", "template: {annotations: {" + key + ": localhost/strict}}", ""},
		{"", "template: {annotations: {" + key + ": ''}}", ""},
		{"template: {*}", "template: {*}, logLevel: debug", ""},
		{ofB, "validators: [{name: b, template: {*}}]", ""},
		{ofB, "validators: [{name: a, template: {*}}]", "spec.validators[0].template"},
		{ofB, "template: {*}", "spec.template"},
	} {
		got := strings.TrimSuffix(refusedFields(parse(tt.edited), speclimits.Measure(parse(tt.old))), ".annotations["+key+"]")
		if got != tt.want {
			t.Errorf("from {%s} to {%s}: got errors at %q, want them at %q", tt.old, tt.edited, got, tt.want)
		}
	}
}

func TestSizeOfATest(t *testing.T) {
	stakes := strings.Repeat(`{"name":"a-validator-with-long-name","stake":1000},`, 100)
	edit := &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"validators":[%s{}]}`, stakes)}

	test := &v1alpha1.PosTestSpec{Steps: slices.Repeat([]v1alpha1.TestStep{{Name: "edit", Apply: edit}}, 50)}
	if errs := speclimits.CheckTest(test); len(errs) > 0 {
		t.Errorf("the most steps with the most validators: %v", errs)
	}

	test.Steps[0].Partition = [][]string{{strings.Repeat("x", 300<<10)}}
	if errs := speclimits.CheckTest(test); len(errs) == 0 {
		t.Error("a test with a huge name is accepted")
	}
}

func TestBaseline(t *testing.T) {
	large := newSpec(100, v1alpha1.NodeTemplate{Affinity: hostAffinity(3000)})
	recorded := &v1alpha1.AcceptedSpec{MemoryBytes: 1}

	for name, tt := range map[string]struct {
		status     v1alpha1.PosNetworkStatus
		isAccepted bool
	}{
		"a new network":                {v1alpha1.PosNetworkStatus{}, false},
		"one of an earlier release":    {v1alpha1.PosNetworkStatus{ObservedGeneration: 1}, true},
		"one that was smaller earlier": {v1alpha1.PosNetworkStatus{ObservedGeneration: 1, Accepted: recorded}, false},
	} {
		baseline := speclimits.Baseline(&v1alpha1.PosNetwork{Spec: *large, Status: tt.status})

		if refused := refusedFields(large, baseline); (refused == "") != tt.isAccepted {
			t.Errorf("%s: refused %q", name, refused)
		}
	}
}
