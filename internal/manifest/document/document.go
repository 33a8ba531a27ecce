// Package document reads Kubernetes objects from files as kubectl does: YAML and JSON streams in UTF-8 or UTF-16,
// lists, directories and standard input. Unlike kubectl, it limits time and memory, knows the line of each value,
// and rejects duplicate keys, which hide a value or a whole object. It knows no schemas: Object.Written lets the
// caller compare a value with its spelling. EncodeYAML writes what it can read again.
package document

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/internal/basics/printable"
)

// The limits of one file.
const (
	// maxFileBytes allows for the largest snapshot: 350,000 accounts take up to 48 MB.
	maxFileBytes = 64 << 20
	// maxTextBytes limits a file without its snapshots, before and after its aliases are expanded. An API server
	// accepts 3 MiB per request.
	maxTextBytes = 4 << 20
	// maxValues limits keys and values, before and after aliases are expanded. Each takes some hundred bytes of
	// memory. The largest network has about 4,000.
	maxValues = 200_000
	// maxDepth limits recursion. The schemas of CustomResourceDefinitions reach about 30 levels.
	maxDepth = 100
	// maxObjects limits the time for validation, and the number of messages about unused objects.
	maxObjects = 1000
)

// The limits of all files of a command together, whose objects stay in memory.
const (
	// maxTotalBytes allows for two of the largest snapshots. A file counts with its aliases expanded, if that is more.
	maxTotalBytes   = 2 * maxFileBytes
	maxTotalValues  = 2 * maxValues
	maxTotalObjects = 2 * maxObjects
)

// Total counts the content of the files that belong together. The zero value is ready to use.
type Total struct{ bytes, values, objects int }

// add counts a file, and fails if the sum exceeds a limit.
func (t *Total) add(file Total) error {
	t.bytes += file.bytes
	t.values += file.values
	t.objects += file.objects

	const advice = "pass only the files that the command needs"
	switch {
	case t.bytes > maxTotalBytes:
		return errorAt(0, "the files together are larger than %d MiB: %s", maxTotalBytes>>20, advice)
	case t.values > maxTotalValues:
		return errorAt(0, "the files together have more than %d keys and values: %s", maxTotalValues, advice)
	case t.objects > maxTotalObjects:
		return errorAt(0, "the files together have more than %d objects: %s", maxTotalObjects, advice)
	}
	return nil
}

// Error is a problem in the content of a file.
type Error struct {
	Line    int // from 1; 0: the whole file
	Message string
}

// Error returns the message without the line.
func (e *Error) Error() string { return e.Message }

func errorAt(line int, format string, args ...any) error {
	return &Error{Line: line, Message: fmt.Sprintf(format, args...)}
}

// Object is a document of a file, or an item of a list.
type Object struct {
	Fields map[string]any // the types of JSON; integers are int64
	Line   int            // at which it begins

	node   *yaml.Node // nil: the object is not from a file
	markup map[*yaml.Node]Markup
}

// Parse returns the objects in the content of a file, with lists replaced by their items. The error is an *Error.
func Parse(data []byte) ([]Object, error) { return ParseNext(data, &Total{}) }

// ParseNext is like Parse for one of several files, which it adds to their total.
func ParseNext(data []byte, total *Total) ([]Object, error) {
	if len(data) > maxFileBytes {
		return nil, errorAt(0, "the file is larger than %d MiB: check the path", maxFileBytes>>20)
	}

	text, snapshots, err := extractSnapshots(printable.ToUTF8(data))
	if err != nil {
		return nil, err
	}
	roots, markup, err := parseStream(text)
	if err != nil {
		return nil, err
	}

	var objects []Object
	c := &converter{snapshots: snapshots}
	for _, root := range roots {
		c.firstLine = root.Line
		value, err := c.convert(root, 1)
		if err != nil {
			return nil, err
		}
		if value == nil {
			continue
		}
		if objects, err = appendObjects(objects, value, root); err != nil {
			return nil, err
		}
	}

	if err := total.add(Total{bytes: max(len(data), c.bytes), values: c.values, objects: len(objects)}); err != nil {
		return nil, err
	}

	for i := range objects {
		objects[i].markup = markup
	}
	if err := restoreSnapshots(snapshots); err != nil {
		return nil, err
	}
	return objects, nil
}

// appendObjects appends an object or, for a kind such as List or PosTestList, its items.
func appendObjects(objects []Object, value any, node *yaml.Node) ([]Object, error) {
	fields, isObject := value.(map[string]any)
	if !isObject {
		return nil, errorAt(node.Line, "expected an object with apiVersion and kind")
	}

	object := Object{Fields: fields, Line: node.Line, node: node}
	itemKind, isList := strings.CutSuffix(object.String("kind"), "List")
	if _, hasItems := fields["items"]; !isList || !hasItems {
		if len(objects) == maxObjects {
			return nil, errorAt(node.Line, "the file has more than %d objects: split it", maxObjects)
		}
		return append(objects, object), nil
	}

	list, line := child(node, "items")
	items, isList := fields["items"].([]any)
	if !isList && fields["items"] != nil {
		return nil, errorAt(line, "items must be a list of objects")
	}

	for i, item := range items {
		// The items of a list of one kind need not repeat it.
		if f, ok := item.(map[string]any); ok && itemKind != "" && f["kind"] == nil && f["apiVersion"] == nil {
			f["kind"] = itemKind
			f["apiVersion"] = fields["apiVersion"]
		}

		var err error
		if objects, err = appendObjects(objects, item, list.Content[i]); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// String returns the value of a nested field, or "" if it is not a string.
func (o Object) String(names ...string) string {
	var value any = o.Fields
	for _, name := range names {
		fields, _ := value.(map[string]any)
		value = fields[name]
	}

	text, _ := value.(string)
	return text
}

// pathElement matches the name of a field or the index of an item in a path.
var pathElement = regexp.MustCompile(`[^.\[\]]+`)

// Locate returns the line of the value at a path such as spec.validators[0].stake. If the value is not in the file,
// the line is that of the nearest value around it.
func (o Object) Locate(path string) int {
	node := o.node
	line := o.Line
	if node == nil {
		return line
	}

	for _, element := range pathElement.FindAllString(path, -1) {
		next, nextLine := child(node, element)
		if next == nil {
			return line
		}
		node = next
		line = nextLine
	}
	return line
}

// child returns a field or an item of a converted node, with its line; nil: there is none.
func child(node *yaml.Node, name string) (*yaml.Node, int) {
	node = resolve(node)
	if node.Kind == yaml.SequenceNode {
		i, err := strconv.Atoi(name)
		if err != nil || i < 0 || i >= len(node.Content) {
			return nil, 0
		}
		return resolve(node.Content[i]), node.Content[i].Line
	}

	for i := len(node.Content) - 2; i >= 0; i -= 2 { // the last one counts, as in converter.mapping
		key := node.Content[i]
		if !isMergeKey(key) {
			if resolve(key).Value == name {
				return resolve(node.Content[i+1]), key.Line
			}
			continue
		}

		for _, source := range mergeSources(node.Content[i+1]) {
			if found, line := child(source, name); found != nil {
				return found, line
			}
		}
	}
	return nil, 0
}

func resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}
