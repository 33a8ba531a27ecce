package test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

// undoingValues have a value for the field of each rule that no temporary network may have.
var undoingValues = map[string]string{
	"template.priorityClassName":       "high",
	"api.service":                      "{type: LoadBalancer, annotations: {hostname: live.example}}",
	"api.forwardTo":                    "other",
	"api.networkPolicyPeers":           "[{podSelector: {}}]",
	"reset":                            "{networkId: " + strings.Repeat("ab", 32) + "}",
	"hibernate":                        "true",
	"paused":                           "true",
	"storage.whenDeleted":              "Retain",
	"disruption.allowDestructiveTests": "false",
}

// nested returns the YAML for a path, such as "a: {b: 1}".
func nested(path, value string) string {
	return strings.ReplaceAll(path, ".", ": {") + ": " + value + strings.Repeat("}", strings.Count(path, "."))
}

func TestTemporaryNetworkDiffersOnlyInItsRules(t *testing.T) {
	const kept = "image: node, logLevel: debug, api: {allowedHosts: [a.test]}, storage: {size: 3Gi}, disruption: {allowQuorumLoss: true}"
	writeStudy(t, kept, oneStep)

	objects, err := manifest.LoadObjects([]string{"study.yaml"})
	if err != nil {
		t.Fatal(err)
	}

	got, want := inCluster(t, "--runs", "1").ran[0].Network.Spec, objects.Networks[0].Spec
	want.Storage.WhenDeleted = v1alpha1.DeleteVolumes
	want.Disruption.AllowDestructiveTests = true
	want.API.NetworkPolicyPeers = got.API.NetworkPolicyPeers
	expectEqual(t, "the spec", got, want)

	peers := got.API.NetworkPolicyPeers
	if len(peers) != 1 || peers[0].IPBlock != nil {
		t.Fatalf("the peers are %v", peers)
	}
	selector, err := metav1.LabelSelectorAsSelector(peers[0].PodSelector)
	if err != nil || selector.Matches(labels.Set{}) || selector.Matches(labels.Set{v1alpha1.LabelExperiment: "net"}) {
		t.Errorf("%v admits a pod: %v", selector, err)
	}
}

func TestTemporaryRules(t *testing.T) {
	writeStudy(t, "", oneStep)
	plain := inCluster(t, "--runs", "1").ran[0].Network.Spec

	if len(temporaryRules) != len(undoingValues) {
		t.Errorf("%d rules have %d values", len(temporaryRules), len(undoingValues))
	}
	for field, value := range undoingValues {
		t.Run(field, func(t *testing.T) {
			edit := nested(field, value)

			writeStudy(t, edit, oneStep)
			expectEqual(t, "the spec", inCluster(t, "--runs", "1").ran[0].Network.Spec, plain)

			expectRefusal(t, field, "--runs", "1", "--spec", edit)
			expectRefusal(t, field, "--vary", field+"=["+value+"]")
			expectRefusal(t, field, "--runs", "1", "--step", "look.apply={"+edit+"}")

			writeStudy(t, "", "steps: [{name: first, apply: {logLevel: debug}}, {name: second, apply: {"+edit+"}}]")
			expectRefusal(t, field, "--runs", "1")
		})
	}
}

func TestTemporaryValidatorHasNoPriority(t *testing.T) {
	writeStudy(t, "", oneStep)

	expectRefusal(t, "priorityClassName", "--vary", "validators.ann.template.priorityClassName=low,high")
}

// The defaults of these fields admit clients, keep volumes, and forbid destructive tests.
func TestTemporaryRulesCannotBeRemoved(t *testing.T) {
	writeStudy(t, "", oneStep)

	for _, field := range []string{"api", "api.networkPolicyPeers", "storage", "storage.whenDeleted", "disruption"} {
		expectRefusal(t, field, "--runs", "1", "--spec", nested(field, "null"))
	}
}

func TestTemporaryNetworkAllowsDestructiveSteps(t *testing.T) {
	writeStudy(t, "", "steps: [{name: lose, wipe: [ann]}, {name: edit, apply: {api: {allowedHosts: [a.test]}}}]")

	if c := inCluster(t, "--runs", "1"); len(c.ran) != 1 {
		t.Errorf("%d runs", len(c.ran))
	}
}
