package manifest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
)

// ErrNoField is the error for a path with an unknown name.
var ErrNoField = errors.New("no field")

// Setting is a value for one field of a network's spec, or of a test's step.
type Setting struct {
	// Path selects the items of a list by their names, as in validators.alice.stake.
	Path string
	// Value is YAML. If the field is a string, it is that string, so that the rule true needs no quotes.
	// As in other fields, null removes the field, unless it is a valid string there.
	Value string
}

// Validator returns the name of the entry of spec.validators in which the setting is.
func (s Setting) Validator() (name string, ok bool) {
	rest, ok := strings.CutPrefix(s.Path, "validators.")
	name, _, _ = strings.Cut(rest, ".")

	return name, ok
}

// EditOf returns one line for ParseEdit with all the settings. No path may be a part of another.
func EditOf(settings []Setting) (string, error) {
	root := &yaml.Node{Kind: yaml.MappingNode}
	for _, s := range settings {
		if err := s.addTo(root); err != nil {
			return "", err
		}
	}

	return inline(root)
}

func (s Setting) addTo(root *yaml.Node) error {
	addItem := func(list *yaml.Node, key, name string) (*yaml.Node, error) { return namedItem(list, key, name), nil }

	target, err := location{root, loadSchema().Properties["spec"], "spec"}.find(s.Path, addItem)
	if err != nil {
		return err
	}
	return s.writeTo(target)
}

// location is a value in a YAML document.
type location struct {
	node  *yaml.Node
	field *schema
	path  string // for errors
}

// target is the location that the path of a setting selects.
type target struct {
	location
	itemKey string // the field that names it in a list; empty: it is no item of a list
}

// find follows a path, and adds the fields that are missing. It selects the items of lists with findItem.
func (p location) find(path string, findItem func(list *yaml.Node, key, name string) (*yaml.Node, error)) (target, error) {
	var itemKey string

	for name := range strings.SplitSeq(path, ".") {
		itemKey = ""

		switch {
		case p.field.ListType == "map":
			itemKey = p.field.ListMapKeys[0]
			item, err := findItem(p.node, itemKey, name)
			if err != nil {
				return target{}, fmt.Errorf("%s %w", p.path, err)
			}
			p.node, p.field = item, p.field.Items
		case p.field.child(name) != nil:
			p.node, p.field = fieldValue(p.node, name), p.field.child(name)
		case len(p.field.Properties) > 0:
			known := strings.Join(slices.Sorted(maps.Keys(p.field.Properties)), ", ")
			return target{}, fmt.Errorf("%s has %w %.64q: use %s", p.path, ErrNoField, name, known)
		default:
			return target{}, fmt.Errorf("%s has no field %.64q: it is %s", p.path, name, p.field.describe())
		}
		p.path += "." + printable.Line(name, maxQuotedBytes)
	}

	return target{p, itemKey}, nil
}

// writeTo replaces the value of a target. An item of a list keeps its name.
func (s Setting) writeTo(t target) error {
	value, err := s.parse(t.field)
	if err != nil {
		return err
	}

	if t.itemKey != "" {
		if value.Kind != yaml.MappingNode {
			return fmt.Errorf("%s is an object: select one of its fields, or give values such as {stake: 5}", t.path)
		}
		key := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: t.itemKey}
		value.Content = append([]*yaml.Node{key, fieldValue(t.node, t.itemKey)}, value.Content...)
	}

	*t.node = *value
	return nil
}

func (s Setting) parse(field *schema) (*yaml.Node, error) {
	if isRemoval := s.Value == "null" && !field.accepts(s.Value); field.Type == "string" && !isRemoval {
		return quoted(s.Value), nil
	}
	return parseValue(s.Value)
}

// fieldValue returns the value of a field of an object. It adds the field if that is missing.
func fieldValue(object *yaml.Node, name string) *yaml.Node {
	if object.Kind != yaml.MappingNode { // it is new, or an earlier setting has given it a value such as null
		*object = yaml.Node{Kind: yaml.MappingNode}
	}

	for pair := range slices.Chunk(object.Content, 2) {
		if pair[0].Value == name {
			return pair[1]
		}
	}

	value := &yaml.Node{}
	object.Content = append(object.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: name}, value)
	return value
}

// namedItem returns the object in a list whose key has this value. It adds the object if that is missing.
func namedItem(list *yaml.Node, key, name string) *yaml.Node {
	list.Kind = yaml.SequenceNode
	for _, item := range list.Content {
		if fieldValue(item, key).Value == name {
			return item
		}
	}

	item := &yaml.Node{}
	*fieldValue(item, key) = *quoted(name)
	list.Content = append(list.Content, item)
	return item
}

func quoted(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: text}
}

// SplitList returns the items of a YAML list as values of settings. Scalars lose their quotes.
func SplitList(text string) ([]string, error) {
	list, err := parseValue(text)
	if err != nil {
		return nil, err
	}
	if list.Kind != yaml.SequenceNode {
		return nil, errors.New("it is no list")
	}

	var values []string
	for _, item := range list.Content {
		value := item.Value
		if item.Kind != yaml.ScalarNode {
			if value, err = inline(item); err != nil {
				return nil, err
			}
		}
		values = append(values, value)
	}
	return values, nil
}

// ParseInteger reads the value of a setting as an integer of a manifest, where 1e3 and 1_000 are also 1000.
func ParseInteger(text string) (number int, isInteger bool) {
	objects, err := document.Parse([]byte("number: " + text))
	if err != nil || len(objects) != 1 {
		return 0, false
	}

	value, isInteger := objects[0].Fields["number"].(int64)
	return int(value), isInteger && int64(int(value)) == value && spellsNumber(text, value, &schema{Type: "integer"})
}

// parseValue keeps the spelling of a value, which ParseEdit checks. In a list of its own, nothing can follow it unnoticed.
func parseValue(text string) (*yaml.Node, error) {
	var lists map[string][]yaml.Node
	err := yaml.Unmarshal([]byte("values: ["+text+"]"), &lists)

	values := lists["values"]
	if isOneValue := err == nil && len(lists) == 1 && len(values) == 1; !isOneValue || hasMarkup(&values[0]) {
		return nil, fmt.Errorf("YAML does not read %.200q as it is written: "+
			"close each bracket, and put texts with punctuation in double quotes", text)
	}
	return &values[0], nil
}

// hasMarkup reports whether YAML has removed a part of a value. It takes the rule !a for a tag, for example.
func hasMarkup(node *yaml.Node) bool {
	hasComment := node.HeadComment+node.LineComment+node.FootComment != ""

	return hasComment || node.Anchor != "" || node.Style&yaml.TaggedStyle != 0 || slices.ContainsFunc(node.Content, hasMarkup)
}

func inline(node *yaml.Node) (string, error) {
	node.Style = yaml.FlowStyle
	text, err := yaml.Marshal(node)

	return strings.TrimSpace(string(text)), err
}
