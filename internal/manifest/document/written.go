package document

import (
	"iter"
	"slices"

	"go.yaml.in/yaml/v3"
)

// Written is a key or a value as it is in the file. That of an alias is the value of its anchor.
type Written struct {
	node   *yaml.Node
	markup map[*yaml.Node]Markup
}

// Written returns the object as it is in the file, and false if it is not from a file.
func (o Object) Written() (Written, bool) {
	if o.node == nil {
		return Written{}, false
	}
	return Written{resolve(o.node), o.markup}, true
}

func (w Written) at(node *yaml.Node) Written { return Written{resolve(node), w.markup} }

// Line returns the line at which the value begins.
func (w Written) Line() int { return w.node.Line }

// Text returns the spelling of a scalar without quotes and markup, and "" for a list or an object.
func (w Written) Text() string { return w.node.Value }

// IsOmitted reports whether nothing but markup is written, not even quotes.
func (w Written) IsOmitted() bool {
	return w.node.Kind == yaml.ScalarNode && w.node.Value == "" && w.node.Style&^yaml.TaggedStyle == 0
}

// Markup returns what YAML has removed around the value.
func (w Written) Markup() Markup { return w.markup[w.node] }

// Scalar returns what YAML reads, and false for a list or an object.
func (w Written) Scalar() (any, bool) {
	if w.node.Kind != yaml.ScalarNode {
		return nil, false
	}

	value, err := scalar(w.node)
	return value, err == nil
}

// Items returns the items of a list. Other values have none.
func (w Written) Items() iter.Seq2[int, Written] {
	return func(yield func(int, Written) bool) {
		for i, item := range w.node.Content {
			if w.node.Kind != yaml.SequenceNode || !yield(i, w.at(item)) {
				return
			}
		}
	}
}

// Field is a field of an object as it is in the file.
type Field struct {
	Name       string // what YAML reads from the key
	Key, Value Written
}

// Fields returns the fields of an object, also those that merge keys add. Of several with one name, it returns the
// one that counts. Other values have none.
func (w Written) Fields() []Field {
	if w.node.Kind != yaml.MappingNode {
		return nil
	}

	var fields []Field
	positions := map[string]int{}
	set := func(f Field) {
		if i, exists := positions[f.Name]; exists {
			fields[i] = f
			return
		}

		positions[f.Name] = len(fields)
		fields = append(fields, f)
	}

	for pair := range slices.Chunk(w.node.Content, 2) {
		if isMergeKey(pair[0]) {
			for _, source := range slices.Backward(mergeSources(pair[1])) {
				for _, f := range w.at(source).Fields() {
					set(f)
				}
			}
		} else if name, err := fieldName(resolve(pair[0])); err == nil { // Parse has rejected other keys
			set(Field{name, w.at(pair[0]), w.at(pair[1])})
		}
	}
	return fields
}
