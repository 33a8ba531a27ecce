package manifest

import (
	"encoding/json"
	"reflect"
	"slices"

	sigsjson "sigs.k8s.io/json"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
)

// Merge returns a network with an edit of its spec, in JSON. It is merged like in server-side apply:
// objects by their fields, and lists by the names of their items. The result has defaults and matches
// the schema; otherwise, the error is an *Error. After the last edit, see CheckRegions.
func Merge(n *v1alpha1.PosNetwork, edit []byte) (*v1alpha1.PosNetwork, error) {
	text, err := json.Marshal(n)
	if err != nil {
		return nil, err
	}
	var object map[string]any
	if err := sigsjson.UnmarshalCaseSensitivePreserveInts(text, &object); err != nil {
		return nil, err
	}
	var changes any
	if err := sigsjson.UnmarshalCaseSensitivePreserveInts(edit, &changes); err != nil {
		return nil, newError("invalid JSON: " + err.Error())
	}
	object["apiVersion"], object["kind"] = v1alpha1.GroupVersion.String(), v1alpha1.Kind
	object["spec"] = merge(object["spec"], changes, loadSchema().Properties["spec"])
	merged := &v1alpha1.PosNetwork{}
	return merged, decode(document.Object{Fields: object}, loadSchema(), merged)
}

func merge(old, edit any, s *schema) any {
	if s == nil {
		return edit
	}
	switch edit := edit.(type) {
	case map[string]any:
		object, isObject := old.(map[string]any)
		if !isObject || s.MapType == "atomic" {
			return edit
		}
		for name, value := range edit {
			object[name] = merge(object[name], value, s.child(name))
		}
		return object
	case []any:
		list, isList := old.([]any)
		if !isList || s.ListType != "map" && s.ListType != "set" {
			return edit
		}
		for n, item := range edit {
			if isTooLong := s.MaxItems != nil && int64(len(list)) > *s.MaxItems; isTooLong {
				return append(list, edit[n:]...) // validation rejects it, and to search it would take quadratic time
			}

			i := slices.IndexFunc(list, func(other any) bool { return reflect.DeepEqual(itemKey(item, s), itemKey(other, s)) })
			if i < 0 {
				list = append(list, item)
			} else {
				list[i] = merge(list[i], item, s.Items)
			}
		}
		return list
	}
	return edit
}

func itemKey(item any, s *schema) any {
	if object, isObject := item.(map[string]any); isObject && s.ListType == "map" {
		return object[s.ListMapKeys[0]]
	}
	return item
}
