package manifest

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/node/types"
)

// schemaAt returns the schema of a field; items of lists are named "items".
func schemaAt(path string) *schema {
	s := loadSchema()
	for _, name := range strings.Split(path, ".") {
		if name == "items" {
			s = s.Items
		} else {
			s = s.child(name)
		}
	}
	return s
}

// TestSchemaMatchesNodeLimits compares the ranges of the CRD with the limits of a node.
func TestSchemaMatchesNodeLimits(t *testing.T) {
	for path, want := range map[string]int64{
		"spec.validators.items.stake":              int64(types.MaxAmount),
		"spec.ledger.accounts.items.balance":       int64(types.MaxAmount),
		"spec.ledger.blockReward":                  int64(types.MaxAmount),
		"spec.faucet.maxAmount":                    int64(types.MaxAmount),
		"spec.console.maxBalance":                  int64(types.MaxAmount),
		"spec.validators.items.replicas":           types.MaxValidators,
		"spec.builder.maxRecords":                  types.MaxBlockRecords,
		"spec.builder.maxBytes":                    types.MaxBlockBytes,
		"spec.validators.items.builder.maxRecords": types.MaxBlockRecords,
		"spec.validators.items.builder.maxBytes":   types.MaxBlockBytes,
	} {
		if got := *schemaAt(path).Maximum; got != want {
			t.Errorf("%s: the maximum is %d in the schema and %d in a node", path, got, want)
		}
	}
	if got := *schemaAt("spec.validators").MaxItems; got != types.MaxValidators {
		t.Errorf("at most %d validators in the schema and %d in a node", got, types.MaxValidators)
	}
	if got := *schemaAt("spec.builder.maxBytes").Minimum; got != types.MaxRecordBytes {
		t.Errorf("maxBytes is at least %d in the schema, and records have up to %d bytes", got, types.MaxRecordBytes)
	}
}

// TestSchemaKeywords checks that the CRDs have no keyword that this package would ignore.
func TestSchemaKeywords(t *testing.T) {
	known := []string{"description", "anyOf", "not"} // the last two repeat the types of a quantity or an IntOrString
	keywords := reflect.TypeFor[schema]()
	for i := range keywords.NumField() {
		known = append(known, keywords.Field(i).Tag.Get("json"))
	}
	var check func(schema map[string]any)
	check = func(schema map[string]any) {
		for keyword, value := range schema {
			if !slices.Contains(known, keyword) {
				t.Errorf("keyword %s is not supported", keyword)
			}
			switch value, isSchema := value.(map[string]any); {
			case keyword == "properties":
				for _, property := range value {
					check(property.(map[string]any))
				}
			case isSchema && (keyword == "items" || keyword == "additionalProperties"):
				check(value)
			}
		}
	}
	for _, text := range []string{crd.PosNetworks, crd.PosTests} {
		var definition struct {
			Spec struct {
				Versions []struct {
					Schema struct{ OpenAPIV3Schema map[string]any }
				}
			}
		}
		if err := sigsyaml.Unmarshal([]byte(text), &definition); err != nil || len(definition.Spec.Versions) != 1 {
			t.Fatalf("%d versions, error %v", len(definition.Spec.Versions), err)
		}
		check(definition.Spec.Versions[0].Schema.OpenAPIV3Schema)
	}
}

// TestNamesAreUnique checks that names are rejected exactly if two validators would have the same
// name after replicas are expanded.
func TestNamesAreUnique(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{
			"a", "a-0", "a-1", "a-01", "a-10", "a-0-0", "a-0-1", "a-1-0", "b", "b-0", "a-9", "a0",
		}), 1, 6, rapid.ID).Draw(t, "names")
		var text strings.Builder
		var all []string
		for _, name := range names {
			all = append(all, name)
			replicas := rapid.IntRange(0, 11).Draw(t, "replicas of "+name)
			if replicas == 0 {
				fmt.Fprintf(&text, "  - {name: %s, stake: 1}\n", name)
				continue
			}
			fmt.Fprintf(&text, "  - {name: %s, stake: 1, replicas: %d}\n", name, replicas)
			for i := 1; i < replicas; i++ {
				all = append(all, fmt.Sprintf("%s-%d", name, i))
			}
		}
		slices.Sort(all)
		duplicate := len(slices.Compact(slices.Clone(all))) < len(all)
		_, err := Read("m.yaml", strings.NewReader(manifestHeader+"  validators:\n"+text.String()))
		if rejected := err != nil; rejected != duplicate {
			t.Fatalf("duplicate: %v, rejected: %v\n%s", duplicate, rejected, text.String())
		}
	})
}
