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

// layout says how the reference shows the fields of a spec or a status. It names fields by their paths below that.
type layout struct {
	// sameFields maps an object to another one with the same fields. Only the latter has entries for them.
	sameFields map[string]string
	// namesOnly are objects whose entry lists the names of their fields.
	namesOnly []string
	// runnerFields are those in which the runner of a test keeps its progress, so that another operator can continue.
	// They have no entries.
	runnerFields []string
}

// layouts has the layout of each kind and section.
var layouts = map[string]layout{
	"PosNetwork.spec":   {sameFields: map[string]string{"validators[].builder": "builder"}},
	"PosNetwork.status": {namesOnly: []string{"validatorStatuses[].staking", "winners[]"}},
	"PosTest.spec":      {sameFields: map[string]string{"steps[].undelegate[]": "steps[].delegate[]"}},
	"PosTest.status": {
		namesOnly: []string{"events[]", "nodes[]", "steps[].load", "timeline[]"},
		runnerFields: []string{
			"network", "steps[].confirmTime", "steps[].generation", "steps[].inFlight", "steps[].messages",
			"steps[].records", "steps[].wiped[]", "steps[].backfill",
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
		layouts[kind+"."+name].writeSection(&b, kind, name, root.Properties[name])
	}

	return b.String(), nil
}

// writeSection writes a spec or a status: first its simple fields, and then each object under a heading of its own.
func (l layout) writeSection(b *strings.Builder, kind, title string, section schema) {
	if len(l.runnerFields)+len(l.namesOnly) > 0 {
		fmt.Fprintf(b, "Some fields are only named here. `kubectl explain %s.%s` and "+
			"[api/v1alpha1](../../api/v1alpha1) describe all of them.\n\n", strings.ToLower(kind), title)
	}
	if len(l.runnerFields) > 0 {
		fmt.Fprintf(b, "The test runner keeps its progress in %s.\n\n", codeList(l.runnerFields))
	}

	var objects []entry
	for _, e := range l.entries("", section) {
		if len(e.fields) > 0 {
			objects = append(objects, e)
		} else {
			e.write(b)
		}
	}

	for _, e := range objects {
		fmt.Fprintf(b, "\n### %s.%s\n\n%s\n\n", title, e.path, e.text)
		for _, field := range e.fields {
			field.write(b)
		}
	}
}

// entry is the documentation of one field.
type entry struct {
	path   string
	values string // type, limits and default
	text   string
	fields []entry
}

// write writes a list item for the entry, and one for each field below it.
func (e entry) write(b *strings.Builder) {
	fmt.Fprintf(b, "- `%s` (%s): %s\n", e.path, e.values, e.text)
	for _, field := range e.fields {
		field.write(b)
	}
}

// entries returns the fields of an object, sorted by name. It does not descend into types of Kubernetes.
func (l layout) entries(prefix string, s schema) []entry {
	var list []entry
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		path, object := prefix+name, field
		if field.Items != nil {
			path, object = path+"[]", *field.Items
		}
		if slices.Contains(l.runnerFields, path) {
			continue
		}

		summary := l.summary(path, object)
		e := entry{path: path, values: fieldType(object), text: description(name, field) + summary}
		if value := defaultValue(field); value != "" {
			e.values += ", default " + value
		}

		// Kubernetes documents the fields of pods, peers, conditions and resources. A validator's template is that of the network.
		isOfKubernetes := prefix == "template." || name == "networkPolicyPeers" || name == "conditions" || name == "resources"
		if summary == "" && !isOfKubernetes && path != "validators[].template" {
			e.fields = l.entries(path+".", object)
		}
		list = append(list, e)
	}

	return list
}

// summary returns the sentence that replaces the entries of an object's fields, or "" if they have entries.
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

// actionVerb matches what follows the name of a field in a comment such as "hibernate stops all nodes".
var actionVerb = regexp.MustCompile(`^ [a-z]{3,}s `)

// wordStart matches the capital letter with which a word begins inside a name such as "logLevel".
var wordStart = regexp.MustCompile(`[A-Z][a-z]`)

// description returns the comment of a field on one line. A comment begins with the name of its field, which the entry
// already shows. So the name is left out where the rest reads well without it. Where the name is the noun of the
// description, as in "logLevel of the nodes", it becomes words. In any other sentence, it is marked as code.
func description(name string, field schema) string {
	text := strings.Join(strings.Fields(field.Description), " ")
	if field.Default != nil { // the entry shows it next to the type
		text, _, _ = strings.Cut(text, defaultPrefix)
	}

	rest, hasName := strings.CutPrefix(text, name)
	switch {
	case !hasName:
		return text
	case definitionVerb.MatchString(rest):
		rest = definitionVerb.ReplaceAllString(rest, "$1")
	case actionVerb.MatchString(rest):
		rest = strings.TrimSpace(rest)
	case strings.HasPrefix(rest, " of "):
		return "The " + strings.ToLower(wordStart.ReplaceAllString(name, " $0")) + rest
	default:
		return "`" + name + "`" + rest
	}

	return strings.ToUpper(rest[:1]) + rest[1:]
}

func codeList(names []string) string {
	return "`" + strings.Join(names, "`, `") + "`"
}

func fieldType(s schema) string {
	switch {
	case len(s.Enum) > 0:
		return "one of " + codeList(strings.Fields(strings.Trim(fmt.Sprint(s.Enum), "[]")))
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
		return "`" + fmt.Sprint(v) + "`"
	}
}
