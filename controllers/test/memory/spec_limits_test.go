package memory

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/cachetrim"
	"github.com/posnet/posnet/controllers/internal/speclimits"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// excesses are the limits of package speclimits. Each function exceeds one, and a higher level exceeds it further.
var excesses = map[string]func(s *v1alpha1.PosNetworkSpec, level int){
	speclimits.ReasonSpecTooLarge: func(s *v1alpha1.PosNetworkSpec, level int) {
		s.API.Service.Annotations = map[string]string{"note": strings.Repeat("x", 2<<20+level)}
	},
	speclimits.ReasonPodsNotRestricted: func(s *v1alpha1.PosNetworkSpec, level int) {
		s.Template.Annotations = map[string]string{}
		for _, container := range []string{"node", "load"}[:level] {
			s.Template.Annotations["container.apparmor.security.beta.kubernetes.io/"+container] = "unconfined"
		}
	},
}

func (c *memoryCluster) generations() (all []int64) {
	for _, name := range []string{"a", "b", "c", "d"} {
		all = append(all, c.statefulSet(name).Generation)
	}
	return all
}

// wantRefused also restarts the operator, which then has only the status to tell the old spec from the new one.
func (c *memoryCluster) wantRefused() {
	c.t.Helper()

	before := c.generations()
	for range 2 {
		c.reconcile()
		c.wantCondition(v1alpha1.ConditionStalled, "True InvalidSpec")

		c.restartOperator()
		c.poll(1)
	}

	if after := c.generations(); !slices.Equal(before, after) {
		c.t.Fatalf("the StatefulSets had the generations %v, and now have %v", before, after)
	}
}

func TestNewNetworkBeyondALimitGetsNothing(t *testing.T) {
	for name, exceed := range excesses {
		t.Run(name, func(t *testing.T) {
			c := newMemoryCluster(t, v1alpha1.DeleteVolumes)
			c.edit(func(s *v1alpha1.PosNetworkSpec) { exceed(s, 1) })

			for range 2 {
				c.reconcile()
				c.wantCondition(v1alpha1.ConditionStalled, "True InvalidSpec")
				if len(c.created) > 0 {
					t.Fatalf("created %v", c.created)
				}
				c.restartOperator()
			}
		})
	}
}

func TestEditBeyondALimitIsNotApplied(t *testing.T) {
	for name, exceed := range excesses {
		t.Run(name, func(t *testing.T) {
			c := newRunningCluster(t, v1alpha1.DeleteVolumes)
			old := c.network().Spec

			c.edit(func(s *v1alpha1.PosNetworkSpec) { exceed(s, 1) })
			c.wantRefused()

			c.requestReset()
			c.wantChainKept()

			c.edit(func(s *v1alpha1.PosNetworkSpec) { *s = old })
			c.reconcile()
			c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
		})
	}
}

// newExemptCluster returns a network that an earlier release has started beyond a limit.
func newExemptCluster(t *testing.T, exceed func(*v1alpha1.PosNetworkSpec, int)) *memoryCluster {
	t.Helper()

	c := newMemoryCluster(t, v1alpha1.DeleteVolumes)
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) {
		exceed(&n.Spec, 1)
		n.Status.ObservedGeneration = 1
	})

	c.reconcile()
	c.startPods("a", "b", "c", "d")
	c.poll(1)
	c.reconcile()
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")

	return c
}

func TestEarlierNetworkKeepsWhatExceedsALimit(t *testing.T) {
	suitetest.Long(t)

	for reason, exceed := range excesses {
		t.Run(reason, func(t *testing.T) {
			c := newExemptCluster(t, exceed)
			c.restartOperator()
			c.poll(2)
			c.reconcile()
			if want := []string{"Warning " + reason}; !slices.Equal(slices.DeleteFunc(c.events, isNormalEvent), want) {
				t.Errorf("got the Events %v, want %v", c.events, want)
			}

			c.edit(func(s *v1alpha1.PosNetworkSpec) { exceed(s, 2) })
			c.wantRefused()

			c.edit(func(s *v1alpha1.PosNetworkSpec) {
				exceed(s, 1)
				s.Validators[3].Stake = 10
			})
			c.reconcile()
			c.wantNotStalled()

			old := c.chainObjects()
			c.requestReset()
			c.wantNewChain(old)
		})
	}
}

func isNormalEvent(event string) bool { return strings.HasPrefix(event, "Normal") }

func TestExemptionEndsWithTheExcess(t *testing.T) {
	for name, exceed := range excesses {
		t.Run(name, func(t *testing.T) {
			c := newExemptCluster(t, exceed)
			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.API.Service.Annotations, s.Template.Annotations = nil, nil })
			c.reconcile()

			c.edit(func(s *v1alpha1.PosNetworkSpec) { exceed(s, 1) })
			c.wantRefused()
		})
	}
}

func TestLargeTestEndsAndLeavesTheCache(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.DeleteVolumes)
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: alpha.Name}}
	test.Namespace, test.Name = alpha.Namespace, "test"
	edit := fmt.Appendf(nil, `{"template":{"annotations":{"note":%q}}}`, strings.Repeat("x", 600<<10))
	test.Spec.Steps = []v1alpha1.TestStep{{Name: "one", Apply: &runtime.RawExtension{Raw: edit}}}
	c.check(c.client.Create(t.Context(), test))

	cached := func() int {
		u := get(c, "test", stored.Kind(v1alpha1.TestKind))
		_, err := cachetrim.Transform(u)
		c.check(err)

		text, err := json.Marshal(u)
		c.check(err)
		return len(text)
	}

	before := cached()
	c.reconcileOften()

	status := get(c, "test", &v1alpha1.PosTest{}).Status
	if status.Verdict != v1alpha1.VerdictError || !strings.Contains(fmt.Sprint(status), "512 KiB") {
		t.Errorf("the test has the status %+v", status)
	}
	if after := cached(); before < 600<<10 || after > 2<<10 {
		t.Errorf("the cache had %d bytes of the test, and now has %d", before, after)
	}
}

// inflations returns a value for each string, list or map without a limit in a schema, in which that one is huge.
func inflations(schema apiextensionsv1.JSONSchemaProps, path string) map[string]any {
	const bytes = 1 << 20

	all := map[string]any{}
	nest := func(inner apiextensionsv1.JSONSchemaProps, suffix string, wrap func(any) any) {
		for path, value := range inflations(inner, path+suffix) {
			all[path] = wrap(value)
		}
	}

	isText := schema.Type == "string" || schema.XIntOrString
	if isText && schema.MaxLength == nil && len(schema.Enum) == 0 {
		all[path] = strings.Repeat("1", bytes)
	}
	if schema.Items != nil {
		nest(*schema.Items.Schema, "[]", func(item any) any { return []any{item} })
		if schema.MaxItems == nil {
			empty := map[string]any{"string": "", "object": map[string]any{}}[schema.Items.Schema.Type]
			all[path] = slices.Repeat([]any{empty}, bytes/100)
		}
	}
	if schema.AdditionalProperties != nil {
		nest(*schema.AdditionalProperties.Schema, "{}", func(item any) any { return map[string]any{"key": item} })
		all[path] = map[string]any{strings.Repeat("k", bytes): "1"}
	}
	for name, inner := range schema.Properties {
		nest(inner, "."+name, func(item any) any { return map[string]any{name: item} })
	}

	return all
}

// A new field without a limit in the schema is covered, too.
func TestNoUnlimitedFieldIsCopiedForEachNode(t *testing.T) {
	text, err := os.ReadFile("../../../config/crd/bases/posnet.dev_posnetworks.yaml")
	var crd apiextensionsv1.CustomResourceDefinition
	if err != nil || yaml.Unmarshal(text, &crd) != nil {
		t.Fatal("cannot read the CRD: ", err)
	}

	specs := inflations(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"], "spec")
	for _, path := range suitetest.Sample(t, slices.Sorted(maps.Keys(specs)), 20) {
		u := stored.Kind(v1alpha1.Kind)
		u.Object["spec"] = specs[path]
		n, errs := stored.Decode[v1alpha1.PosNetwork](u)
		if len(errs) > 0 {
			continue
		}

		if len(n.Spec.Validators) == 0 {
			n.Spec.Validators = []v1alpha1.Validator{{}}
		}
		n.Spec.Validators[0].Replicas = new(int32(100))
		n.Spec.Builder.When = "true"

		hasOneCopy := strings.HasPrefix(path, "spec.api.") && speclimits.Measure(&n.Spec).MemoryBytes > 100<<10
		if !hasOneCopy && len(speclimits.Check(&n.Spec, v1alpha1.AcceptedSpec{})) == 0 && len(speccheck.Spec(&n.Spec, nil)) == 0 {
			t.Errorf("a huge %s is accepted", path)
		}
	}

	if len(specs) < 100 {
		t.Errorf("only %d fields were tried", len(specs))
	}
}
