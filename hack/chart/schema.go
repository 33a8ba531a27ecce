package main

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"
)

// The exponent in the pattern that controller-gen writes for a quantity, and one that Go can parse in time.
const (
	anyExponent   = `[eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))`
	smallExponent = `[eE](\+|-)?[0-9]{1,2}`
)

// unboundedInt32 matches a field without limits. The API server ignores the format.
var unboundedInt32 = regexp.MustCompile(`(?m)^( +)format: int32\n +type: integer$`)

// tightenSchema makes the spec of a CustomResourceDefinition reject values that the Go types cannot decode.
// Markers cannot do this, because the fields belong to types of Kubernetes.
func tightenSchema(crd string) string {
	const (
		statusKey = "\n          status:\n"
		bounded   = "${1}format: int32\n${1}maximum: 2147483647\n${1}minimum: -2147483648\n${1}type: integer"
	)
	spec, status, _ := strings.Cut(crd, statusKey)
	spec = strings.ReplaceAll(spec, anyExponent, smallExponent)
	return unboundedInt32.ReplaceAllString(spec, bounded) + statusKey + status
}

// object is a CustomResourceDefinition, or a part of it.
type object = map[string]any

// completeSchema adds to a CustomResourceDefinition what controller-gen cannot generate.
func completeSchema(crd string) (string, error) {
	keepDigits := func(d *json.Decoder) *json.Decoder {
		d.UseNumber()
		return d
	}

	var definition object
	if err := yaml.Unmarshal([]byte(tightenSchema(crd)), &definition, keepDigits); err != nil {
		return "", err
	}
	for _, version := range definition["spec"].(object)["versions"].([]any) {
		root := version.(object)["schema"].(object)["openAPIV3Schema"].(object)
		if definition["spec"].(object)["names"].(object)["kind"] == "PosTest" {
			addResults(root["properties"].(object)["status"].(object))
		}
		completeField("", root)
	}

	text, err := yaml.Marshal(definition)
	return "---\n" + string(text), err
}

// addResults lets the API server accept a report of "posnet test --seeds".
//
// PosTestStatus has no such field. It would take the JSON from the field Results of a user's type that embeds the status.
func addResults(status object) {
	status["properties"].(object)["results"] = object{
		"description": "results lists the numbers of each seed and step in a report of `posnet test --seeds`. The operator ignores it.",
		"type":        "array",
		"items":       object{"type": "object", "x-kubernetes-preserve-unknown-fields": true},
	}
}

// completeField completes the schema of a field, and of all fields within it.
func completeField(path string, field object) {
	describe(field)
	if strings.HasSuffix(path, ".resources.limits") || strings.HasSuffix(path, ".resources.requests") {
		allowFractions(field["additionalProperties"].(object))
	}

	properties, _ := field["properties"].(object)
	for name, property := range properties {
		completeField(path+"."+name, property.(object))
	}
	if items, isList := field["items"].(object); isList {
		completeField(path, items)
	}
}

// allowFractions lets a quantity be a number such as 0.5, as in a pod.
//
// A structural schema has no type for a number or a string, so the field has none. No number and no string is within
// the limits below "not", and limits do not apply to other types. So "not" rejects exactly these other types.
func allowFractions(quantity object) {
	delete(quantity, "anyOf")
	delete(quantity, "x-kubernetes-int-or-string")

	quantity["x-kubernetes-preserve-unknown-fields"] = true
	quantity["not"] = object{"minimum": 1, "maximum": 0, "minLength": 1, "maxLength": 0}
}

// lineBreak matches the end of a line within a paragraph. Items of lists begin with other characters.
var lineBreak = regexp.MustCompile(`(\S) *\n([^-*\s])`)

// defaultPrefix begins the last sentence of a field that has a default.
const defaultPrefix = " The default is "

// describe prepares a description for "kubectl explain", which wraps lines by itself and does not print defaults.
func describe(field object) {
	text, hasText := field["description"].(string)
	if !hasText {
		return
	}
	text = lineBreak.ReplaceAllString(text, "$1 $2")

	if sentence := defaultSentence(field["default"]); !strings.HasSuffix(text, sentence) {
		text += sentence
	}
	field["description"] = text
}

// defaultSentence is empty for an object, whose fields have their own defaults.
func defaultSentence(value any) string {
	switch value := value.(type) {
	case nil, object:
		return ""
	case string:
		if value == "" || strings.Contains(value, " ") {
			return fmt.Sprintf("%s%q.", defaultPrefix, value)
		}
	}

	return fmt.Sprintf("%s%v.", defaultPrefix, value)
}
