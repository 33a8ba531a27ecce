package edittest_test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/internal/testkits/edittest"
)

type schema struct {
	Properties map[string]schema `json:"properties"`
	Items      *schema           `json:"items"`
	Rules      []struct {
		Rule      string `json:"rule"`
		FieldPath string `json:"fieldPath"`
	} `json:"x-kubernetes-validations"`
}

// walk lists the leaves of a schema, and the fields that a rule compares with their old value.
func (s schema) walk(path string) (leaves, immutable []string) {
	for _, r := range s.Rules {
		if strings.Contains(r.Rule, "== oldSelf") {
			immutable = append(immutable, path+r.FieldPath)
		}
	}

	if s.Items != nil {
		s = *s.Items
	}
	if len(s.Properties) == 0 {
		return []string{path}, immutable
	}

	for name, child := range s.Properties {
		childLeaves, childImmutable := child.walk(path + "." + name)
		leaves = append(leaves, childLeaves...)
		immutable = append(immutable, childImmutable...)
	}
	return leaves, immutable
}

func isBelow(field string, parents ...string) bool {
	return slices.ContainsFunc(parents, func(parent string) bool { return strings.HasPrefix(field+".", parent+".") })
}

func TestEachMutableFieldHasAnEdit(t *testing.T) {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema schema }
			}
		}
	}
	if err := yaml.Unmarshal([]byte(crd.PosNetworks), &definition); err != nil {
		t.Fatal(err)
	}

	fields, immutable := definition.Spec.Versions[0].Schema.OpenAPIV3Schema.walk("")
	fields = slices.DeleteFunc(fields, func(field string) bool { return !isBelow(field, ".spec") || isBelow(field, immutable...) })

	var edited []string
	for _, e := range edittest.All() {
		path := ".spec." + e.Field
		edited = append(edited, path)

		if !slices.ContainsFunc(fields, func(field string) bool { return isBelow(field, path) }) {
			t.Errorf("%v edits no mutable field of the CRD", e)
		}
	}

	for _, field := range fields {
		if !isBelow(field, edited...) {
			t.Errorf("a running network may change %s: add an edit of it to edits.go", field)
		}
	}
}
