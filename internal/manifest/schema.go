package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	sigsjson "sigs.k8s.io/json"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/crd"
)

// schema is a node of the OpenAPI schema of a CRD, with the keywords that posnet's CRDs use.
type schema struct {
	Type                 string             `json:"type"`
	Properties           map[string]*schema `json:"properties"`
	AdditionalProperties *schema            `json:"additionalProperties"`
	Items                *schema            `json:"items"`
	Required             []string           `json:"required"`
	Default              json.RawMessage    `json:"default"`
	Enum                 []string           `json:"enum"`
	Format               string             `json:"format"`
	Pattern              *regexp.Regexp     `json:"pattern"`
	Minimum              *int64             `json:"minimum"`
	Maximum              *int64             `json:"maximum"`
	MinLength            *int64             `json:"minLength"`
	MaxLength            *int64             `json:"maxLength"`
	MinItems             *int64             `json:"minItems"`
	MaxItems             *int64             `json:"maxItems"`
	MinProperties        *int64             `json:"minProperties"`
	MaxProperties        *int64             `json:"maxProperties"`
	IntOrString          bool               `json:"x-kubernetes-int-or-string"`
	PreserveUnknown      bool               `json:"x-kubernetes-preserve-unknown-fields"`
	ListType             string             `json:"x-kubernetes-list-type"`
	ListMapKeys          []string           `json:"x-kubernetes-list-map-keys"` // one
	MapType              string             `json:"x-kubernetes-map-type"`      // for server-side apply only
	Rules                []*rule            `json:"x-kubernetes-validations"`
}

// metadataSchema has the constraints of Kubernetes on an object's metadata, which are not part
// of a CRD. The fields that only an API server sets are accepted without validation.
const metadataSchema = `
type: object
default: {}
required: [name]
properties:
  name: {type: string}
  namespace: {type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'}
  labels:
    type: object
    additionalProperties: {type: string, maxLength: 63, pattern: '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'}
    x-kubernetes-validations: &keys
    - rule: "self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))"
      message: "a key has at most 63 letters, digits, '-', '_' and '.', after an optional DNS domain and '/'"
  annotations:
    type: object
    additionalProperties: {type: string}
    x-kubernetes-validations: *keys
  generateName: &any {x-kubernetes-preserve-unknown-fields: true}
  selfLink: *any
  uid: *any
  resourceVersion: *any
  generation: *any
  creationTimestamp: *any
  deletionTimestamp: *any
  deletionGracePeriodSeconds: *any
  ownerReferences: *any
  finalizers: *any
  managedFields: *any
`

// The schemas of the embedded CRDs.
var (
	loadSchema     = sync.OnceValue(func() *schema { return newSchema(crd.PosNetworks) })
	loadTestSchema = sync.OnceValue(func() *schema { return newSchema(crd.PosTests) })

	loadSnapshotSchema = sync.OnceValue(func() *schema { return newSchema(crd.PosSnapshots) })

	schemaByKind = map[string]func() *schema{
		v1alpha1.Kind: loadSchema, v1alpha1.TestKind: loadTestSchema, v1alpha1.SnapshotKind: loadSnapshotSchema,
	}
)

// newSchema returns the schema of a CRD. An error is a bug, because the CRD is generated and tested.
func newSchema(text string) *schema {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema schema }
			}
		}
	}
	metadata := &schema{}
	definitionErr := sigsyaml.Unmarshal(withoutDescriptions(text), &definition)
	metadataErr := sigsyaml.Unmarshal([]byte(metadataSchema), metadata)
	if err := errors.Join(definitionErr, metadataErr); err != nil {
		panic("manifest: invalid schema in the embedded CRD: " + err.Error())
	}
	root := &definition.Spec.Versions[0].Schema.OpenAPIV3Schema
	root.Properties["metadata"] = metadata
	return root
}

// withoutDescriptions shortens a generated CRD, which each start of a network must parse.
func withoutDescriptions(text string) (rest []byte) {
	skipsBelow := math.MaxInt // the indentation of the current description

	for line := range strings.Lines(text) {
		content := strings.TrimLeft(line, " ")
		indentation := len(line) - len(content)

		switch {
		case indentation > skipsBelow || strings.TrimSpace(content) == "":
		case strings.HasPrefix(content, "description: "):
			skipsBelow = indentation
		default:
			skipsBelow = math.MaxInt
			rest = append(rest, line...)
		}
	}
	return rest
}

// child returns the schema of a field, nil if the field is unknown.
func (s *schema) child(field string) *schema {
	if property := s.Properties[field]; property != nil {
		return property
	}
	return s.AdditionalProperties
}

// defaultValue returns a new copy of the default, with integers as int64.
func (s *schema) defaultValue() (value any) {
	_ = sigsjson.UnmarshalCaseSensitivePreserveInts(s.Default, &value) // it is valid JSON
	return value
}

func (s *schema) isScalar() bool { return s.Type != "object" && s.Type != "array" }

// isQuantity reports whether the value is a number, or a string that matches the pattern of quantities.
func (s *schema) isQuantity() bool { return s.Type == "" && s.Pattern != nil }

// isOpaque reports whether any value is valid.
func (s *schema) isOpaque() bool { return s.PreserveUnknown && !s.isQuantity() }

func (s *schema) hasType(value any) bool {
	switch value := value.(type) {
	case string:
		return s.Type == "string" || s.IntOrString || s.isQuantity()
	case bool:
		return s.Type == "boolean"
	case int64:
		return s.Type == "integer" || s.IntOrString || s.isQuantity()
	case float64: // an integer with an exponent or beyond int64, or a fraction
		if s.isQuantity() && !s.IntOrString {
			return math.Abs(value) <= math.MaxFloat64 // JSON has neither infinity nor NaN
		}
		return s.Type == "integer" && value == math.Trunc(value) && math.Abs(value) <= 1<<53
	case []any:
		return s.Type == "array"
	case map[string]any:
		return s.Type == "object"
	}
	return false
}

func (s *schema) isInRange(value any) bool {
	within := func(n int64, low, high *int64) bool { return (low == nil || n >= *low) && (high == nil || n <= *high) }
	switch value := value.(type) {
	case string:
		return within(int64(utf8.RuneCountInString(value)), s.MinLength, s.MaxLength) && (s.Enum == nil || slices.Contains(s.Enum, value)) &&
			(s.Pattern == nil || s.Pattern.MatchString(value))
	case int64:
		return within(value, s.Minimum, s.Maximum) && (s.Format != "int32" || value == int64(int32(value)))
	case []any:
		return within(int64(len(value)), s.MinItems, s.MaxItems)
	case map[string]any:
		return within(int64(len(value)), s.MinProperties, s.MaxProperties)
	}
	return true
}

// accepts reports whether a string is valid.
func (s *schema) accepts(text string) bool {
	isViolated := func(r *rule) bool { return r.check(text) != "" }
	return s.hasType(text) && s.isInRange(text) && !slices.ContainsFunc(s.Rules, isViolated)
}

// describe returns what the schema allows, such as "an integer from 1 to 100".
func (s *schema) describe() string {
	switch {
	case len(s.Enum) > 0:
		return strings.Join(s.Enum, " or ")
	case s.isQuantity():
		return "a quantity such as 500m, 2 or 1Gi"
	case s.IntOrString:
		return "an integer or a string"
	case s.Type == "boolean":
		return "true or false"
	case s.Type == "integer":
		return "an integer" + describeRange(" from %s to %s", s.Minimum, s.Maximum, "")
	case s.Type == "array":
		return "a list" + describeRange(" of %s to %s", s.MinItems, s.MaxItems, " items")
	case s.Type == "object":
		return "an object" + describeRange(" of %s to %s", s.MinProperties, s.MaxProperties, " fields")
	case s.Pattern != nil:
		return "a string that matches " + s.Pattern.String()
	}
	return "a string" + describeRange(" of %s to %s", s.MinLength, s.MaxLength, " characters")
}

func describeRange(format string, low, high *int64, unit string) string {
	text := func(n *int64) string { return strconv.FormatInt(*n, 10) }
	switch {
	case low != nil && high != nil:
		return fmt.Sprintf(format, text(low), text(high)) + unit
	case low != nil:
		return " of at least " + text(low) + unit
	case high != nil:
		return " of at most " + text(high) + unit
	}
	return ""
}
