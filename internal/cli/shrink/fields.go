package shrink

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	sigsjson "sigs.k8s.io/json"
)

// opaqueFields are objects for Kubernetes, of any size. The simulator ignores their content, so each is one field.
var opaqueFields = []string{"template", "inheritedMetadata", "api"}

// fieldsOf returns the paths of the values in a network's spec or in an edit of it, such as validators[bob].stake.
func fieldsOf(spec []byte) (paths []string) {
	deleteFields(decode(spec), "", func(path string) bool {
		paths = append(paths, path)
		return false
	})
	return paths
}

// withoutField returns a spec or an edit that lacks one of these values.
func withoutField(spec []byte, path string) []byte {
	object := decode(spec)
	deleteFields(object, "", func(other string) bool { return other == path })

	text, _ := json.Marshal(object) // it was JSON before
	return text
}

func decode(spec []byte) (object map[string]any) {
	_ = sigsjson.UnmarshalCaseSensitivePreserveInts(spec, &object) // the test has run with it
	return object
}

// deleteFields visits the values in a fixed order. It also deletes a validator of which only the name remains.
func deleteFields(object map[string]any, prefix string, selects func(path string) bool) {
	for _, key := range slices.Sorted(maps.Keys(object)) {
		switch child, isObject := object[key].(map[string]any); {
		case key == "name":

		case key == "validators":
			list, _ := object[key].([]any)
			object[key] = slices.DeleteFunc(list, func(item any) bool {
				v, _ := item.(map[string]any)
				deleteFields(v, fmt.Sprintf("validators[%v].", v["name"]), selects)
				return len(v) == 1
			})

		case isObject && !slices.Contains(opaqueFields, key):
			deleteFields(child, prefix+key+".", selects)

		case selects(prefix + key):
			delete(object, key)
		}
	}
}
