package resources_test

import (
	"cmp"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// templateHashes returns by validator what decides whether its pod restarts.
func templateHashes(t testing.TB, in resources.Input) map[string]string {
	t.Helper()

	hashes := map[string]string{}
	for _, v := range objects(t, in).Validators {
		hashes[v.Name] = v.StatefulSet.Annotations[v1alpha1.AnnotationTemplate]
	}
	return hashes
}

// fullTemplate returns a template in which each field is set.
func fullTemplate(t *testing.T) v1alpha1.NodeTemplate {
	template := network(t, manifestHeader+ownTemplate).Spec.Template
	template.Env = []v1alpha1.EnvVar{{Name: "GOMAXPROCS", Value: "1"}}

	for field, value := range reflect.ValueOf(template).Fields() {
		if value.IsZero() {
			t.Fatalf("the test does not set template.%s", field.Name)
		}
	}
	return template
}

// settingEdits returns an edit for each setting that both the network and a validator have.
func settingEdits(t *testing.T) []v1alpha1.Validator {
	edits := []v1alpha1.Validator{{Image: "canary"}, {LogLevel: "debug"}}

	full := reflect.ValueOf(fullTemplate(t))
	for i := range full.NumField() {
		one := &v1alpha1.NodeTemplate{}
		reflect.ValueOf(one).Elem().Field(i).Set(full.Field(i))
		edits = append(edits, v1alpha1.Validator{Template: one})
	}
	return edits
}

// A setting of a validator has the effect that it has for the network, on the replicas of that validator only. Its
// removal from the spec restarts no pod.
func TestOverridesAffectOneValidator(t *testing.T) {
	suitetest.Long(t)

	edits := settingEdits(t)

	rapid.Check(t, func(rt *rapid.T) {
		n := drawNetwork(rt)
		n.Spec.Template = v1alpha1.NodeTemplate{}
		n.Spec.Validators = n.Spec.Validators[:min(len(n.Spec.Validators), 3)]
		i := rapid.IntRange(0, len(n.Spec.Validators)-1).Draw(rt, "validator")
		edit := rapid.SampledFrom(edits).Draw(rt, "edit")

		one := n.DeepCopy()
		entry := &one.Spec.Validators[i]
		entry.Image, entry.LogLevel, entry.Template = edit.Image, edit.LogLevel, edit.Template
		replicas := topology.ValidatorNames(&v1alpha1.PosNetworkSpec{Validators: one.Spec.Validators[i : i+1]})

		all := n.DeepCopy()
		all.Spec.Image, all.Spec.LogLevel = edit.Image, edit.LogLevel
		all.Spec.Template = *cmp.Or(edit.Template, &v1alpha1.NodeTemplate{})

		edited := input(t, one)
		before, after, afterAll := templateHashes(t, input(t, n)), templateHashes(t, edited), templateHashes(t, input(t, all))
		for name, hash := range after {
			want := before[name]
			if slices.Contains(replicas, name) {
				want = afterAll[name]
			}
			if hash != want || before[name] == afterAll[name] {
				rt.Fatalf("%s has the template %s: it had %s, and gets %s from the network", name, hash, before[name], afterAll[name])
			}
		}

		if got := hashesAfterRemoval(t, edited, i, replicas); !reflect.DeepEqual(got, after) {
			rt.Fatalf("the templates are %v after the removal of %v, and were %v", got, replicas, after)
		}
	})
}

func hashesAfterRemoval(t *testing.T, in resources.Input, i int, replicas []string) map[string]string {
	overrides := map[string]v1alpha1.Validator{}
	for _, v := range objects(t, in).Validators {
		overrides[v.Name] = resources.ReadOverrides(v.StatefulSet)
	}

	n := in.Network.DeepCopy()
	n.Spec.Validators = slices.Delete(n.Spec.Validators, i, i+1)
	removed := inputWithOverrides(t, n, replicas, overrides)
	removed.Genesis = in.Genesis

	return templateHashes(t, removed)
}

func TestMergeOfTemplates(t *testing.T) {
	n := network(t, manifestHeader+`
  logLevel: warn
  template:
    labels: {team: chain, tier: stock}
    env: [{name: A, value: network}, {name: B, value: network}]
    resources: {requests: {memory: 1Gi}}
    nodeSelector: {pool: stock}
    priorityClassName: high
  validators:
    - {name: alice, stake: 1}
    - name: bob
      stake: 1
      logLevel: debug
      template:
        labels: {tier: canary, posnet.dev/validator: alice}
        env: [{name: B, value: own}, {name: GOMEMLIMIT, value: 100MiB}]
        resources: {limits: {memory: 128Mi}}
        nodeSelector: {disk: ssd}
`)
	unchanged := n.DeepCopy()
	validators := objects(t, input(t, n)).Validators
	bob := validators[1].StatefulSet.Spec.Template
	container := bob.Spec.Containers[0]

	env := []corev1.EnvVar{{Name: "GOMEMLIMIT", Value: "100MiB"}, {Name: "A", Value: "network"}, {Name: "B", Value: "own"}}
	if !reflect.DeepEqual(container.Env, env) {
		t.Errorf("the environment is %v, want %v", container.Env, env)
	}
	if l := bob.Labels; l["team"] != "chain" || l["tier"] != "canary" || l[v1alpha1.LabelValidator] != "bob" {
		t.Errorf("the labels are %v", l)
	}
	if len(container.Resources.Requests) > 0 || len(bob.Spec.NodeSelector) != 1 || bob.Spec.PriorityClassName != "high" {
		t.Errorf("the pod is %+v, want own resources and placement, and the priority of the network", bob.Spec)
	}
	for i, level := range []string{`"warn"`, `"debug"`} {
		if text := validators[i].Config.Data[resources.ConfigFile]; !strings.Contains(text, level) {
			t.Errorf("the config lacks the level %s: %s", level, text)
		}
	}
	if !reflect.DeepEqual(n, unchanged) {
		t.Errorf("the spec has changed to %+v", n.Spec)
	}
}

// An upgrade of the operator restarts no pod whose image is in the spec.
func TestPinnedPodsKeepTheirTemplate(t *testing.T) {
	text, err := os.ReadFile("testdata/released-templates.txt")
	if err != nil {
		t.Fatal(err)
	}
	var released map[string]string
	if err := yaml.Unmarshal(text, &released); err != nil || len(released) == 0 {
		t.Fatalf("there are no templates: %v", err)
	}

	inputs := goldenInputs()
	for key, want := range released {
		name, validator, _ := strings.Cut(key, "/")
		n := inputs[name](t).Network
		n.Spec.Storage.KeepBlocks = new(int64(100_000)) // as the CRD of that release has stored it

		in := input(t, n, "mallory")
		in.Network.Spec.Image = cmp.Or(in.Network.Spec.Image, in.Image)
		in.Image = "posnet.example/node:next"

		if got := templateHashes(t, in)[validator]; got != want {
			t.Errorf("%s has the template %q, want %s", key, got, want)
		}
	}
}
