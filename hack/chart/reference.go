package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

const referenceDir = "docs/reference"

// runnerFields are the fields of the status of a PosTest in which the runner keeps its progress, so that another
// operator can continue the test. The reference omits them and their fields.
var runnerFields = []string{
	"network",
	"steps[].confirmTime",
	"steps[].generation",
	"steps[].messages",
	"steps[].records",
}

// schema is the part of an OpenAPI schema that the reference shows.
type schema struct {
	Type        string            `json:"type"`
	Description string            `json:"description"`
	Default     any               `json:"default"`
	Enum        []any             `json:"enum"`
	Minimum     *int64            `json:"minimum"`
	Maximum     *int64            `json:"maximum"`
	Properties  map[string]schema `json:"properties"`
	Items       *schema           `json:"items"`
}

// reference returns the documentation of the fields of a kind, from its CustomResourceDefinition.
func reference(kind, crd string) (string, error) {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema schema `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal([]byte(crd), &definition); err != nil {
		return "", err
	}
	root := definition.Spec.Versions[0].Schema.OpenAPIV3Schema
	var b strings.Builder
	fmt.Fprintf(&b, "<!-- Written by \"make manifests\" from api/v1alpha1. -->\n\n# %[1]s fields\n\n`apiVersion: posnet.dev/v1alpha1`, `kind: %[1]s`\n", kind)
	for _, name := range []string{"spec", "status"} {
		fmt.Fprintf(&b, "\n## %s\n\n| field | type | default | description |\n| --- | --- | --- | --- |\n", name)

		omitted := omittedFields(kind, name)
		writeFields(&b, "", root.Properties[name], omitted)
		if len(omitted) > 0 {
			fmt.Fprintf(&b, "\nThe runner keeps its progress in `%s`. `kubectl explain` describes them.\n",
				strings.Join(omitted, "`, `"))
		}
	}
	return b.String(), nil
}

// omittedFields returns the paths below spec or status that the reference of a kind leaves out.
func omittedFields(kind, section string) []string {
	if kind == "PosTest" && section == "status" {
		return runnerFields
	}
	return nil
}

// writeFields writes a table row for each field of an object. It does not descend into types of
// Kubernetes.
func writeFields(b *strings.Builder, prefix string, s schema, omitted []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		path, object := prefix+name, field
		if field.Items != nil {
			path, object = path+"[]", *field.Items
		}
		if slices.Contains(omitted, path) {
			continue
		}

		fmt.Fprintf(b, "| `%s` | %s | %s | %s |\n", path, fieldType(object), defaultValue(field), strings.Join(strings.Fields(field.Description), " "))

		// Kubernetes documents the fields of pods and conditions, and a validator's template is that of the network.
		if prefix != "template." && name != "conditions" && path != "validators[].template" {
			writeFields(b, path+".", object, omitted)
		}
	}
}

func fieldType(s schema) string {
	switch {
	case len(s.Enum) > 0:
		return strings.Trim(fmt.Sprint(s.Enum), "[]")
	case s.Minimum != nil && s.Maximum != nil:
		return fmt.Sprintf("%s, %d to %d", s.Type, *s.Minimum, *s.Maximum)
	case s.Type == "":
		return "quantity"
	}
	return s.Type
}

func defaultValue(s schema) string {
	switch v := s.Default.(type) {
	case nil, map[string]any:
		return ""
	case float64:
		return "`" + strconv.FormatFloat(v, 'f', -1, 64) + "`"
	default:
		return "`" + strings.ReplaceAll(fmt.Sprint(v), "|", `\|`) + "`"
	}
}
