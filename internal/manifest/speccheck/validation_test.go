package speccheck_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/speccheck"
)

func TestSpec(t *testing.T) {
	override := func(when string) *v1alpha1.BuilderOverride { return &v1alpha1.BuilderOverride{When: when} }
	tests := []struct {
		name string
		spec v1alpha1.PosNetworkSpec
		want []string // parts of the errors, in order
	}{
		{"valid", v1alpha1.PosNetworkSpec{
			Builder:    v1alpha1.Builder{When: "pool.size >= 3"},
			Validators: []v1alpha1.Validator{{Name: "a"}, {Name: "b", Builder: override("idle >= duration('1m')")}, {Name: "c", Builder: override("")}},
		}, nil},
		{"invalid rules", v1alpha1.PosNetworkSpec{
			Builder:    v1alpha1.Builder{When: "pool.size >="},
			Validators: []v1alpha1.Validator{{Name: "a"}, {Name: "b", Builder: override("height")}, {Name: "c", Builder: override("pool.sice > 1")}},
		}, []string{"spec.builder.when: ", "column 13", "spec.validators[1].builder.when: ", "must be a bool", "spec.validators[2].builder.when: ", "column 5"}},
		{"invalid account", v1alpha1.PosNetworkSpec{
			Builder: v1alpha1.Builder{When: "true"},
			Ledger:  v1alpha1.Ledger{Accounts: []v1alpha1.AccountBalance{{Account: strings.Repeat("0", 64), Balance: 1}}},
		}, []string{"spec.ledger.accounts[0].account: Invalid value"}},
		{"labels", v1alpha1.PosNetworkSpec{
			Builder:  v1alpha1.Builder{When: "true"},
			Template: v1alpha1.NodeTemplate{Labels: map[string]string{"apps": "x", "app": "shop", "team/a": "b", "team": "c"}},
		}, []string{"spec.template.labels[app]: Forbidden", "spec.template.labels[team/a]: Forbidden"}},
		{"labels of a validator", v1alpha1.PosNetworkSpec{
			Builder:    v1alpha1.Builder{When: "true"},
			Validators: []v1alpha1.Validator{{Name: "a", Template: &v1alpha1.NodeTemplate{Labels: map[string]string{"app": "shop"}}}},
		}, []string{"spec.validators[0].template.labels[app]: Forbidden"}},
		{"inherited metadata", v1alpha1.PosNetworkSpec{
			Builder: v1alpha1.Builder{When: "true"},
			InheritedMetadata: v1alpha1.InheritedMetadata{
				Labels:      map[string]string{"app": "shop", "app.kubernetes.io/instance": "x", "owner": "a@b"},
				Annotations: map[string]string{"a b": "", "note": strings.Repeat("x", 16<<10), "posnet.dev/key": ""},
			},
		}, []string{
			"labels[app]: Forbidden", "labels[app.kubernetes.io/instance]: Forbidden", "labels[owner]: Invalid",
			"annotations[a b]: Invalid", "annotations[posnet.dev/key]: Forbidden", "spec.inheritedMetadata: Too long",
		}},
		{"a small volume", v1alpha1.PosNetworkSpec{
			Builder:    v1alpha1.Builder{When: "true"},
			Validators: []v1alpha1.Validator{{Name: "a", Storage: &v1alpha1.StorageOverride{Size: ptr.To(resource.MustParse("63Mi"))}}},
		}, []string{`spec.validators[0].storage.size: Invalid value: "63Mi": size must be at least 64Mi`}},
		{"a valid Service", v1alpha1.PosNetworkSpec{
			Builder: v1alpha1.Builder{When: "true"},
			API: v1alpha1.API{Service: v1alpha1.APIService{
				LoadBalancerSourceRanges: []string{"192.0.2.0/24", "2001:db8::/32"},
				LoadBalancerClass:        "example.com/internal", AppProtocol: "kubernetes.io/ws",
			}},
		}, nil},
		{"an invalid Service", v1alpha1.PosNetworkSpec{
			Builder: v1alpha1.Builder{When: "true"},
			API: v1alpha1.API{Service: v1alpha1.APIService{
				LoadBalancerSourceRanges: []string{"192.0.2.7", "192.0.2.7/24", "::ffff:192.0.2.0/120"},
				LoadBalancerClass:        "a/b/c", AppProtocol: "web socket",
			}},
		}, []string{"Ranges[0]: ", "Ranges[1]: ", "Ranges[2]: ", "spec.api.service.loadBalancerClass: ", "appProtocol: "}},
		{"an invalid rule that no validator uses", v1alpha1.PosNetworkSpec{
			Builder:    v1alpha1.Builder{When: "nonsense"},
			Validators: []v1alpha1.Validator{{Name: "a", Builder: override("true")}},
		}, []string{"spec.builder.when: "}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var lines []string
			for _, err := range speccheck.Spec(&tt.spec, []string{"app", "team/*"}) {
				lines = append(lines, err.Error())
			}
			text := strings.Join(lines, "\n")
			if len(tt.want) == 0 && text != "" {
				t.Fatalf("a valid spec is rejected: %s", text)
			}
			rest := text
			for _, w := range tt.want {
				_, after, found := strings.Cut(rest, w)
				if !found {
					t.Fatalf("%q is missing in:\n%s", w, text)
				}
				rest = after
			}
		})
	}
}
