//go:build apiserver

// These tests belong to the second tier, because no other test of the first compiles the API server's libraries.

package manifest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"pgregory.net/rapid"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/crd"
	"github.com/posnet/posnet/internal/manifest/document"
)

// apiServer validates objects with the code of a Kubernetes API server.
type apiServer struct {
	schema *structuralschema.Structural
	values validation.SchemaValidator
	rules  *cel.Validator
}

func newAPIServer(t *testing.T) *apiServer {
	t.Helper()
	var definition apiextensionsv1.CustomResourceDefinition
	var props apiextensions.JSONSchemaProps
	err := sigsyaml.Unmarshal([]byte(crd.PosNetworks), &definition)
	if err == nil {
		err = apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(definition.Spec.Versions[0].Schema.OpenAPIV3Schema, &props, nil)
	}
	a := &apiServer{}
	if err == nil {
		a.schema, err = structuralschema.NewStructural(&props)
	}
	if err == nil {
		a.values, _, err = validation.NewSchemaValidator(&props)
	}
	if err != nil {
		t.Fatal(err)
	}
	a.rules = cel.NewValidator(a.schema, true, celconfig.PerCallLimit)
	return a
}

// create sets the defaults of a new object. It returns the messages of all errors, and those of
// CEL rules again.
func (a *apiServer) create(object map[string]any) (all, rules []string) {
	delete(object, "status")
	meta, _, unknown, err := objectmeta.GetObjectMetaWithOptions(object, objectmeta.ObjectMetaOptions{ReturnUnknownFieldPaths: true})
	if err != nil {
		return []string{err.Error()}, nil
	}
	unknown = append(unknown, pruning.PruneWithOptions(object, a.schema, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})...)
	defaulting.PruneNonNullableNullsWithoutDefaults(object, a.schema)
	defaulting.Default(object, a.schema)
	if meta == nil || meta.Name == "" {
		return []string{"metadata.name: required"}, nil
	}
	if meta.Namespace == "" {
		meta.Namespace = "default"
	}
	errs := apivalidation.ValidateObjectMeta(meta, true, func(string, bool) []string { return nil }, field.NewPath("metadata"))
	errs = append(errs, validation.ValidateCustomResource(nil, object, a.values)...)
	evaluate := !slices.ContainsFunc(errs, func(e *field.Error) bool {
		return slices.Contains([]field.ErrorType{field.ErrorTypeNotSupported, field.ErrorTypeRequired, field.ErrorTypeTooLong, field.ErrorTypeTooMany, field.ErrorTypeTypeInvalid}, e.Type)
	})
	errs = append(errs, listtype.ValidateListSetsAndMaps(nil, a.schema, object)...)
	if evaluate {
		violated, _ := a.rules.Validate(context.Background(), nil, a.schema, object, nil, celconfig.RuntimeCELCostBudget)
		for _, e := range violated {
			rules = append(rules, e.Detail)
		}
		errs = append(errs, violated...)
	}
	for _, e := range errs {
		all = append(all, e.Error())
	}
	return append(all, unknown...), rules
}

// check compares the result for a manifest with that of an API server.
func (a *apiServer) check(t rapid.TB, text string) {
	t.Helper()
	objects, err := document.Parse([]byte(text))
	if err != nil || len(objects) == 0 || checkKind(objects[0]) != nil {
		return
	}
	object := objects[0].Fields
	same := runtime.DeepCopyJSON(object)
	want, rules := a.create(same)
	err = validate(objects[0], loadSchema())
	if (err == nil) != (len(want) == 0) {
		t.Fatalf("got %v\nan API server has the errors %q for\n%s", err, want, text)
	}
	if err == nil && !reflect.DeepEqual(object, same) {
		got, _ := json.Marshal(object)
		want, _ := json.Marshal(same)
		t.Fatalf("got  %s\nwant %s", got, want)
	}
	if len(rules) < len(want) { // the rules are evaluated when the other errors are fixed
		return
	}
	for _, message := range rules {
		if e := (*Error)(nil); !errors.As(err, &e) || !slices.ContainsFunc(e.Problems, func(p Problem) bool {
			return strings.HasSuffix(message, p.Message) || strings.HasSuffix(p.Message, message)
		}) {
			t.Fatalf("got %v\nan API server reports %q for\n%s", err, message, text)
		}
	}
}

func TestMatchesAPIServer(t *testing.T) {
	a := newAPIServer(t)
	for name, tt := range invalidManifests() {
		t.Run(name, func(t *testing.T) { a.check(t, tt.text) })
	}
}

// TestRandomManifestsMatchAPIServer changes some fields of a valid manifest to values that are
// valid, out of range, or of another type.
func TestRandomManifestsMatchAPIServer(t *testing.T) {
	a := newAPIServer(t)
	rapid.Check(t, func(t *rapid.T) {
		spec := map[string]any{"validators": []any{map[string]any{"name": "alice", "stake": 1}}}
		properties := loadSchema().Properties["spec"].Properties
		for range rapid.IntRange(1, 3).Draw(t, "fields") {
			name := rapid.SampledFrom(slices.Sorted(maps.Keys(properties))).Draw(t, "field")
			spec[name] = genValue(t, properties[name])
		}
		text, err := json.Marshal(map[string]any{"apiVersion": "posnet.dev/v1alpha1", "kind": "PosNetwork", "metadata": map[string]any{"name": "alpha"}, "spec": spec})
		if err != nil {
			t.Fatal(err)
		}
		a.check(t, string(text))
	})
}

func genValue(t *rapid.T, s *schema) any {
	if rapid.IntRange(0, 19).Draw(t, "any type") == 0 {
		return rapid.SampledFrom([]any{nil, "", "x", -1, 1.5, 1e30, true, []any{}, []any{nil}, map[string]any{}, map[string]any{"x": 1}}).Draw(t, "value")
	}
	switch s.Type {
	case "boolean":
		return rapid.Bool().Draw(t, "value")
	case "integer":
		values := []int64{0, 1, 2, 1000, 1 << 31}
		for _, limit := range []*int64{s.Minimum, s.Maximum} {
			if limit != nil {
				values = append(values, *limit, *limit, *limit-1, *limit+1)
			}
		}
		return rapid.SampledFrom(values).Draw(t, "value")
	case "array":
		return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) any { return genValue(t, s.Items) }), 0, 3).Draw(t, "items")
	case "object":
		object := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			if slices.Contains(s.Required, name) || rapid.IntRange(0, 3).Draw(t, name) == 0 {
				object[name] = genValue(t, s.Properties[name])
			}
		}
		if s.AdditionalProperties != nil {
			object["cpu"] = genValue(t, s.AdditionalProperties)
		}
		return object
	}
	return rapid.SampledFrom(append([]string{
		"alice", "a-1", "Bob", "1s", "9ms", "1h", "61m", "64Mi", "63Mi", "1E", "2e8", "500m", "-1Gi", ".5", "example.com", strings.Repeat("x", 30),
		"bc70b89d-4521-454c-bebc-6c2456074bf2", "00000000-0000-0000-0000-000000000000", strings.Repeat("Ab", 32),
	}, s.Enum...)).Draw(t, "value")
}

// An API server must accept the largest manifests: there is a limit for the cost of CEL rules.
func TestLargestManifest(t *testing.T) {
	var b strings.Builder
	b.WriteString(manifestHeader + "  ledger:\n    accounts:\n")
	for i := range 250 {
		fmt.Fprintf(&b, "    - {account: \"%064x\", balance: 1}\n", i)
	}
	b.WriteString("  validators:\n")
	long := strings.Repeat("a", 20)
	for i := range 50 {
		fmt.Fprintf(&b, "  - {name: %s%02d, stake: 1, replicas: 1, builder: {when: 'true', interval: 1h0m0s}}\n", long, i)
		fmt.Fprintf(&b, "  - {name: %s%02d-1, stake: 1, builder: {when: 'true', interval: 1h0m0s}}\n", long[2:], i)
	}
	valid := b.String()
	a := newAPIServer(t)
	a.check(t, valid)
	if _, err := Read("m.yaml", strings.NewReader(valid)); err != nil {
		t.Error(err)
	}
	duplicate := strings.ReplaceAll(valid, strings.Repeat("0", 61), strings.Repeat("0", 58)+"eEe")
	duplicate = strings.Replace(duplicate, "0eEe0f9", "0eEE0F8", 1)
	a.check(t, duplicate)
	if _, err := Read("m.yaml", strings.NewReader(duplicate)); err == nil || !strings.Contains(err.Error(), "eee0f8 is") {
		t.Errorf("got %v, want a duplicate account", err)
	}
}
