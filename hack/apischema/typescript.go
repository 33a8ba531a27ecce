package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
)

//go:embed typescript.yaml
var typeScriptSettings []byte

// declarations translates schemas to TypeScript. typescript.yaml explains the exported fields.
type declarations struct {
	Preamble                 string
	Exports, Types, Comments map[string]string

	schemas jsonschema.Definitions
}

func writeDeclarations(file string) error {
	c, err := newComponents()
	if err != nil {
		return err
	}

	var requests, responses []operations.Field
	for _, o := range operations.All {
		requests = append(requests, required(string(o.Name), c.add(title(o.Name)+"Args", c.arguments(o)), o.Summary))
		responses = append(responses, required(string(o.Name), o.Result, ""))
	}
	c.add("Requests", c.objectOf(requests...))
	c.add("Responses", c.objectOf(responses...))
	c.add("EventKind", c.of(message.EventKind("")))
	c.of(message.Event{})

	d := declarations{schemas: c.schemas}
	if err := yaml.UnmarshalStrict(typeScriptSettings, &d); err != nil {
		return fmt.Errorf("typescript.yaml: %w", err)
	}

	parts := []string{d.Preamble, readOpDeclaration()}
	for _, name := range slices.Sorted(maps.Keys(d.Exports)) {
		s := d.schemas[name]
		if s == nil {
			return fmt.Errorf("typescript.yaml exports %s, which is no schema: use the name of the Go type", name)
		}

		format := "%sexport interface %s %s\n"
		if s.Properties == nil {
			format = "%sexport type %s = %s;\n"
		}
		parts = append(parts, fmt.Sprintf(format, d.comment(name, s), cmp.Or(d.Exports[name], name), d.typeOf(name, s)))
	}

	return writeFile(file, []byte(strings.Join(parts, "\n")))
}

// typeOf translates a schema. key is its name, or SCHEMA.FIELD.
func (d declarations) typeOf(key string, s *schema) string {
	var choices []string
	for _, value := range s.Enum {
		choices = append(choices, fmt.Sprintf("%q", value))
	}
	for _, choice := range s.AnyOf {
		choices = append(choices, d.typeOf(key, choice))
	}

	switch {
	case d.Types[key] != "":
		return d.Types[key]
	case choices != nil:
		return strings.Join(choices, " | ")
	case s.Ref != "":
		name := path.Base(s.Ref)
		if exported, ok := d.Exports[name]; ok {
			return cmp.Or(exported, name)
		}
		return d.typeOf(name, d.schemas[name])
	case s.Items != nil && s.Items.Enum != nil:
		return "(" + d.typeOf(key, s.Items) + ")[]"
	case s.Items != nil:
		return d.typeOf(key, s.Items) + "[]"
	case s.Properties != nil:
		return d.objectOf(key, s)
	case s.AdditionalProperties != nil:
		return "Record<string, " + d.typeOf(key, s.AdditionalProperties) + ">"
	case s.Type == "integer":
		return "number"
	default:
		return cmp.Or(s.Type, "unknown")
	}
}

func (d declarations) objectOf(name string, s *schema) string {
	if s.Properties.Len() == 0 {
		return "Record<string, never>"
	}

	lines := []string{"{"}
	for field := s.Properties.Oldest(); field != nil; field = field.Next() {
		key := name + "." + field.Key
		label := field.Key
		if !slices.Contains(s.Required, field.Key) {
			label += "?"
		}
		lines = append(lines, d.comment(key, field.Value)+label+": "+d.typeOf(key, field.Value)+";")
	}

	return strings.ReplaceAll(strings.Join(lines, "\n"), "\n", "\n  ") + "\n}"
}

func (d declarations) comment(key string, s *schema) string {
	text := cmp.Or(d.Comments[key], s.Description)
	if text == "" {
		return ""
	}

	return "/** " + strings.ReplaceAll(text, "\n", "\n * ") + " */\n"
}
