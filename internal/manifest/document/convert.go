package document

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"go.yaml.in/yaml/v3"
)

// converter turns the syntax trees of a file into the values that kubectl would send. It counts what it produces,
// because aliases can expand a short file to gigabytes.
type converter struct {
	snapshots map[string]*snapshotText // by placeholder
	firstLine int                      // of the current document
	aliasLine int                      // of the outermost alias that is being expanded; 0: none
	values    int
	bytes     int
}

func (c *converter) convert(node *yaml.Node, depth int) (any, error) {
	if err := c.count(node, depth); err != nil {
		return nil, err
	}

	switch node.Kind {
	case yaml.AliasNode:
		return c.alias(node, depth)
	case yaml.MappingNode:
		return c.mapping(node, depth)
	case yaml.SequenceNode:
		return c.sequence(node, depth)
	default:
		return scalar(node)
	}
}

func (c *converter) count(node *yaml.Node, depth int) error {
	c.values++
	c.bytes += len(node.Value)

	var problem string
	switch {
	case depth > maxDepth:
		problem = tooDeep
	case c.values > maxValues:
		problem = fmt.Sprintf("the file has more than %d keys and values", maxValues)
	case c.bytes > maxTextBytes:
		problem = fmt.Sprintf("the file is larger than %d MiB", maxTextBytes>>20)
	default:
		return nil
	}

	if c.aliasLine > 0 {
		return errorAt(c.aliasLine, "%s when its aliases are expanded", problem)
	}
	return errorAt(node.Line, "%s", problem)
}

var tooDeep = fmt.Sprintf("the file is nested more than %d levels deep", maxDepth)

func (c *converter) alias(node *yaml.Node, depth int) (any, error) {
	if node.Alias.Line < c.firstLine {
		return nil, errorAt(node.Line, "the anchor %.80q is in another document: repeat it in this one", node.Value)
	}

	if c.aliasLine == 0 {
		c.aliasLine = node.Line
		defer func() { c.aliasLine = 0 }()
	}
	return c.convert(node.Alias, depth)
}

func (c *converter) sequence(node *yaml.Node, depth int) (any, error) {
	items := []any{}
	for _, item := range node.Content {
		value, err := c.convert(item, depth+1)
		if err != nil {
			return nil, err
		}
		items = append(items, value)
	}
	return items, nil
}

// mapping converts an object. As in kubectl, a merge key also replaces the fields that precede it.
func (c *converter) mapping(node *yaml.Node, depth int) (any, error) {
	fields := map[string]any{}
	lines := map[string]int{}

	for pair := range slices.Chunk(node.Content, 2) {
		key := pair[0]
		if err := c.count(resolve(key), depth); err != nil {
			return nil, err
		}
		if isMergeKey(key) && isCutOff(node, pair[1]) {
			return nil, cutOffError(key)
		}
		if isMergeKey(key) {
			if err := c.merge(fields, pair[1], depth); err != nil {
				return nil, err
			}
			continue
		}

		name, err := fieldName(resolve(key))
		if err != nil {
			return nil, err
		}
		if first, exists := lines[name]; exists {
			if isCutOff(node, pair[1]) { // as in {stake: 1,000,000}
				return nil, cutOffError(key)
			}
			return nil, duplicateError(name, key.Line, first)
		}
		lines[name] = key.Line

		if fields[name], err = c.convert(pair[1], depth+1); err != nil {
			return nil, err
		}
	}

	if text, _ := fields[snapshotKey].(string); c.snapshots[text] != nil {
		c.snapshots[text].owners = append(c.snapshots[text].owners, fields)
	}
	return fields, nil
}

// CommaAdvice is the advice for a key in { } that is the rest of the value before it.
const CommaAdvice = "a comma ends a value in { }: write a string in quotes, and an integer without commas"

// isCutOff reports whether an invalid field is probably the rest of the value before it.
func isCutOff(object, value *yaml.Node) bool {
	return object.Style&yaml.FlowStyle != 0 && value.Tag == "!!null" && value.Value == ""
}

func cutOffError(key *yaml.Node) error {
	return errorAt(key.Line, "%.80q has no value: %s", key.Value, CommaAdvice)
}

func duplicateError(name string, line, first int) error {
	advice := "remove one"
	if name == "apiVersion" || name == "kind" {
		advice = "separate objects with a line ---"
	}
	return errorAt(line, "the key %.80q is already set in line %d: %s", name, first, advice)
}

func isMergeKey(key *yaml.Node) bool { return key.Tag == "!!merge" && key.Value == "<<" }

// mergeSources returns the objects in the value of a merge key. Earlier ones take precedence.
func mergeSources(value *yaml.Node) []*yaml.Node {
	if value.Kind == yaml.SequenceNode {
		return value.Content
	}
	return []*yaml.Node{value}
}

func (c *converter) merge(fields map[string]any, value *yaml.Node, depth int) error {
	for _, source := range slices.Backward(mergeSources(value)) {
		converted, err := c.convert(source, depth+1)
		if err != nil {
			return err
		}

		merged, isObject := converted.(map[string]any)
		if !isObject {
			return errorAt(source.Line, "the value of << must be an object or a list of objects")
		}
		maps.Copy(fields, merged)
		c.values += len(merged) // nested merge keys copy them again and again
	}
	return nil
}

func fieldName(key *yaml.Node) (string, error) {
	if key.Kind != yaml.ScalarNode || key.Tag == "!!null" || key.Tag == "!!binary" {
		return "", errorAt(key.Line,
			"a key must be a string: render the file if it is a template, or write the value in quotes")
	}

	value, err := scalar(key)
	return fmt.Sprint(value), err
}

// booleans are the additional ones of YAML 1.1, which kubectl reads.
var booleans = map[string]bool{
	"y": true, "Y": true, "yes": true, "Yes": true, "YES": true, "on": true, "On": true, "ON": true,
	"n": false, "N": false, "no": false, "No": false, "NO": false, "off": false, "Off": false, "OFF": false,
}

func scalar(node *yaml.Node) (any, error) {
	if value, ok := booleans[node.Value]; ok && (node.Style == 0 || node.Tag == "!!bool") {
		return value, nil
	}
	if node.Tag == "!!str" || node.Tag == "!!timestamp" {
		return node.Value, nil
	}

	var value any
	if err := node.Decode(&value); err != nil {
		return nil, errorAt(node.Line, "%.80q does not have the type %.80q", node.Value, node.Tag)
	}

	switch number := value.(type) {
	case int:
		return int64(number), nil
	case uint64:
		return float64(number), nil
	case float64:
		if math.IsInf(number, 0) || math.IsNaN(number) {
			return nil, errorAt(node.Line,
				"%s is not a finite number: if it is a string, write it in quotes", node.Value)
		}
		if number == math.Trunc(number) && math.Abs(number) < 1<<63 { // such as 1e6
			return int64(number), nil
		}
	}
	return value, nil
}
