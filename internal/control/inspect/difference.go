package inspect

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// maxValueBytes keeps a difference readable, and has room for a hash.
const maxValueBytes = 100

// difference is a place at which two JSON values differ.
type difference struct{ path, value, other string }

func (d difference) String() string {
	path := cmp.Or(strings.TrimPrefix(d.path, "."), "the result")

	return fmt.Sprintf("%s is %s instead of %s", printable.Line(path, maxValueBytes), d.value, d.other)
}

// findDifference returns the first one; nil: there is none. It ignores fields that only one value has, because
// releases add fields.
func findDifference(path string, value, other any) *difference {
	switch a := value.(type) {
	case map[string]any:
		if b, ok := other.(map[string]any); ok {
			return compareObjects(path, a, b)
		}
	case []any:
		if b, ok := other.([]any); ok {
			return compareLists(path, a, b)
		}
	}

	if reflect.DeepEqual(value, other) {
		return nil
	}
	return &difference{path, formatValue(value), formatValue(other)}
}

func compareObjects(path string, a, b map[string]any) *difference {
	keys := slices.Sorted(maps.Keys(a))
	if i := slices.Index(keys, "status"); i > 0 { // it explains the other differences of a response
		keys[0], keys[i] = keys[i], keys[0]
	}

	for _, key := range keys {
		if other, isShared := b[key]; isShared {
			if d := findDifference(path+"."+key, a[key], other); d != nil {
				return d
			}
		}
	}

	return nil
}

func compareLists(path string, a, b []any) *difference {
	if len(a) != len(b) {
		return &difference{path, fmt.Sprint("a list of ", len(a)), fmt.Sprint(len(b))}
	}

	for i := range a {
		if d := findDifference(fmt.Sprintf("%s[%d]", path, i), a[i], b[i]); d != nil {
			return d
		}
	}

	return nil
}

func formatValue(value any) string {
	if _, isObject := value.(map[string]any); isObject {
		return "an object"
	}

	text, _ := json.Marshal(value) // it was decoded from JSON
	return printable.Line(string(text), maxValueBytes)
}

// deleteField deletes a field such as "validators.online". A list on the path stands for all its items, and a
// final * for all fields.
func deleteField(value any, path string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			deleteField(item, path)
		}
	case map[string]any:
		if key, rest, isNested := strings.Cut(path, "."); isNested {
			deleteField(v[key], rest)
		} else if key == "*" {
			clear(v)
		} else {
			delete(v, key)
		}
	}
}

// listFields returns the paths of all fields of a value, such as ".blocks.hash".
func listFields(value any) map[string]bool {
	paths := map[string]bool{}

	var add func(path string, value any)
	add = func(path string, value any) {
		switch v := value.(type) {
		case []any:
			for _, item := range v {
				add(path, item)
			}
		case map[string]any:
			for key, field := range v {
				if len(path)+len(key) < maxValueBytes { // a faulty node could nest long names
					paths[path+"."+key] = true
					add(path+"."+key, field)
				}
			}
		}
	}
	add("", value)

	return paths
}
