package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

const referenceDir = "docs/reference"

// layout says how the reference shows the fields of a spec or a status. Its entries are paths below that.
type layout struct {
	// hasDefaults adds the column of defaults.
	hasDefaults bool
	// sameFields maps an object to another one with the same fields. Only the latter has rows for them.
	sameFields map[string]string
	// namesOnly are objects whose row lists the names of their fields.
	namesOnly []string
	// runnerFields are those in which the runner of a test keeps its progress, so that another operator can continue.
	// They have no rows.
	runnerFields []string
}

// layouts has the layout of each kind and section.
var layouts = map[string]layout{
	"PosNetwork.spec": {
		hasDefaults: true,
		sameFields:  map[string]string{"validators[].builder": "builder"},
	},
	"PosNetwork.status": {namesOnly: []string{"validatorStatuses[].staking", "winners[]"}},
	"PosTest.spec": {
		hasDefaults: true,
		sameFields:  map[string]string{"steps[].undelegate[]": "steps[].delegate[]"},
	},
	"PosTest.status": {
		namesOnly: []string{"events[]", "nodes[]", "steps[].load", "timeline[]"},
		runnerFields: []string{
			"network", "steps[].confirmTime", "steps[].generation", "steps[].inFlight", "steps[].messages",
			"steps[].records", "steps[].wiped[]",
		},
	},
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
	b.WriteString("<!-- Written by \"make manifests\" from api/v1alpha1. -->\n\n")
	fmt.Fprintf(&b, "# %[1]s fields\n\n`apiVersion: posnet.dev/v1alpha1`, `kind: %[1]s`\n", kind)

	for _, name := range []string{"spec", "status"} {
		fmt.Fprintf(&b, "\n## %s\n\n", name)
		layouts[kind+"."+name].writeSection(&b, kind, root.Properties[name])
	}

	return b.String(), nil
}

// writeSection writes the table of a spec or a status, and says where to find what it leaves out.
func (l layout) writeSection(b *strings.Builder, kind string, section schema) {
	if l.hasDefaults {
		b.WriteString("| field | type | default | description |\n| --- | --- | --- | --- |\n")
	} else {
		b.WriteString("| field | type | description |\n| --- | --- | --- |\n")
	}
	l.writeFields(b, "", section)

	if len(l.runnerFields) > 0 {
		fmt.Fprintf(b, "\nThe runner keeps its progress in %s.\n", codeList(l.runnerFields))
	}
	if len(l.runnerFields)+len(l.namesOnly) > 0 {
		fmt.Fprintf(b, "\n`kubectl explain %s.status` and [api/v1alpha1](../../api/v1alpha1) describe all fields.\n",
			strings.ToLower(kind))
	}
}

// writeFields writes a table row for each field of an object. It does not descend into types of Kubernetes.
func (l layout) writeFields(b *strings.Builder, prefix string, s schema) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		path, object := prefix+name, field
		if field.Items != nil {
			path, object = path+"[]", *field.Items
		}
		if slices.Contains(l.runnerFields, path) {
			continue
		}

		cells := []string{"`" + path + "`", fieldType(object)}
		if l.hasDefaults {
			cells = append(cells, defaultValue(field))
		}

		summary := l.summary(path, object)
		cells = append(cells, description(name, field)+summary)
		fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))

		// Kubernetes documents the fields of pods, peers and conditions, and a validator's template is that of the network.
		isOfKubernetes := prefix == "template." || name == "networkPolicyPeers" || name == "conditions"
		if summary == "" && !isOfKubernetes && path != "validators[].template" {
			l.writeFields(b, path+".", object)
		}
	}
}

// summary returns the sentence that replaces the rows of an object's fields, or "" if they have rows.
func (l layout) summary(path string, object schema) string {
	names := codeList(slices.Sorted(maps.Keys(object.Properties)))

	switch {
	case l.sameFields[path] != "":
		return fmt.Sprintf(" Fields, as in `%s`: %s.", l.sameFields[path], names)
	case slices.Contains(l.namesOnly, path):
		return fmt.Sprintf(" Fields: %s.", names)
	}

	return ""
}

// definitionVerb matches what follows the name of a field in a comment such as "won is the number of blocks".
var definitionVerb = regexp.MustCompile(`^ (?:is|are) ((?:the|an?|true|false|how|when|up to) )`)

// description returns the comment of a field on one line. A comment begins with the name of its field, which the row
// already shows: a definition loses it, and any other sentence has it as code.
func description(name string, field schema) string {
	text := strings.Join(strings.Fields(field.Description), " ")
	if field.Default != nil { // it has a column
		text, _, _ = strings.Cut(text, defaultPrefix)
	}

	rest, hasName := strings.CutPrefix(text, name)
	if !hasName {
		return text
	}
	if !definitionVerb.MatchString(rest) {
		return "`" + name + "`" + rest
	}

	rest = definitionVerb.ReplaceAllString(rest, "$1")

	return strings.ToUpper(rest[:1]) + rest[1:]
}

func codeList(names []string) string {
	return "`" + strings.Join(names, "`, `") + "`"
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
