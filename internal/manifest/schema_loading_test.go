package manifest

import (
	"errors"
	"reflect"
	"testing"

	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
)

func TestOnlyDescriptionsAreSkipped(t *testing.T) {
	for _, text := range []string{crd.PosNetworks, crd.PosTests, crd.PosSnapshots} {
		var want, got any
		if err := errors.Join(sigsyaml.Unmarshal([]byte(text), &want), sigsyaml.Unmarshal(withoutDescriptions(text), &got)); err != nil {
			t.Fatal(err)
		}

		deleteDescriptions(want)
		deleteDescriptions(got) // one that begins an item of a list stays
		if !reflect.DeepEqual(got, want) {
			t.Errorf("the CRD has changed: %.300s", text)
		}
	}
}

func deleteDescriptions(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			deleteDescriptions(item)
		}
	case map[string]any:
		if _, isText := v["description"].(string); isText {
			delete(v, "description")
		}
		for _, field := range v {
			deleteDescriptions(field)
		}
	}
}

func TestAllRulesCompile(t *testing.T) {
	for kind, load := range schemaByKind {
		if compileRules(load()) == 0 { // it panics for an invalid one
			t.Errorf("%s has no rules", kind)
		}
	}
}

func compileRules(s *schema) (count int) {
	if s == nil {
		return 0
	}

	for _, r := range s.Rules {
		if r.compileOnce.Do(r.compile); r.message != nil {
			r.message()
		}
	}
	for _, property := range s.Properties {
		count += compileRules(property)
	}
	return count + len(s.Rules) + compileRules(s.Items) + compileRules(s.AdditionalProperties)
}
