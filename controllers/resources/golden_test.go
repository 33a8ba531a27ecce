package resources_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest"
)

var update = flag.Bool("update", false, "write the golden files")

const manifestHeader = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: alpha}\nspec:\n"

// goldenInputs returns the inputs by the names of their golden files.
func goldenInputs() map[string]func(t *testing.T) resources.Input {
	sample := func(t *testing.T, name string) *v1alpha1.PosNetwork {
		n, err := manifest.Load("../../config/samples/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		return withServerFields(n)
	}
	return map[string]func(t *testing.T) resources.Input{
		"quickstart": func(t *testing.T) resources.Input { return input(t, sample(t, "quickstart")) },
		"classroom": func(t *testing.T) resources.Input {
			n := sample(t, "classroom")

			// These are the validators of released-templates.txt.
			n.Spec.Validators = []v1alpha1.Validator{{Name: "class", Stake: 25, Replicas: new(int32(4))}}
			return input(t, n)
		},
		"replicas": func(t *testing.T) resources.Input {
			return input(t, network(t, manifestHeader+"  validators: [{name: small, stake: 1, replicas: 2}, {name: small-2, stake: 1}]\n"))
		},
		"leaving": func(t *testing.T) resources.Input {
			return input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 1}]\n"), "mallory")
		},
		"hibernate": func(t *testing.T) resources.Input {
			return input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 1}]\n  hibernate: true\n"))
		},
		"delete": func(t *testing.T) resources.Input {
			return input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 1}]\n  storage: {size: 5Gi, storageClassName: fast, whenDeleted: Delete}\n"))
		},
		"critical": func(t *testing.T) resources.Input {
			return input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 100}, {name: bob, stake: 20}, {name: carol, stake: 20}]\n  disruption: {allowQuorumLoss: false}\n"))
		},
		"full-nodes": func(t *testing.T) resources.Input {
			in := input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 1}, {name: api, stake: 0, storage: {archive: true, size: 5Gi}}]\n"))
			in.FullNodeReady = true
			return in
		},
		"template": func(t *testing.T) resources.Input { return input(t, network(t, manifestHeader+ownTemplate)) },
	}
}

// To update the golden files: go test ./controllers/resources -update
func TestObjects(t *testing.T) {
	for name, newInput := range goldenInputs() {
		t.Run(name, func(t *testing.T) {
			got := toYAML(t, objects(t, newInput(t)))
			golden := filepath.Join("testdata", name+".yaml")
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatal(err)
			}
			if got != string(want) {
				t.Errorf("the objects are\n%s\nwant\n%s", got, want)
			}
		})
	}
}

// ownTemplate sets all fields of spec.template, and tries to override labels of the operator.
const ownTemplate = `  validators: [{name: alice, stake: 1}]
  image: mirror.example/node:v2
  template:
    labels: {team: chain, posnet.dev/validator: bob, app.kubernetes.io/name: other}
    annotations: {note: mine}
    resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 1Gi}}
    nodeSelector: {disk: ssd}
    tolerations: [{key: chain, operator: Exists, effect: NoSchedule}]
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]
    topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {team: chain}}}
    priorityClassName: high
    runtimeClassName: gvisor
    imagePullPolicy: Always
    imagePullSecrets: [{name: mirror}]
`

func toYAML(t *testing.T, o *resources.Objects) string {
	t.Helper()
	var b strings.Builder
	for _, one := range o.All() {
		y, err := yaml.Marshal(one)
		if err != nil {
			t.Fatal(err)
		}
		b.WriteString("---\n")
		b.Write(y)
	}
	return b.String()
}
