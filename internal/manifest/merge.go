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
	object, err := mergedFields(n, edit)
	if err != nil {
		return nil, err
	}

	merged := &v1alpha1.PosNetwork{}
	return merged, decodeNetwork(document.Object{Fields: object}, merged)
}

// Preview is like Merge, but does not validate its result. It serves the operator, for which the API server validates:
// that accepts a stored value of an earlier release, even if today's schema does not.
func Preview(spec *v1alpha1.PosNetworkSpec, edit []byte) (*v1alpha1.PosNetworkSpec, error) {
	object, err := mergedFields(&v1alpha1.PosNetwork{Spec: *spec}, edit)
	if err != nil {
		return nil, err
	}
	new(validator).validate("", object, loadSchema()) // only for the defaults

	merged := &v1alpha1.PosNetwork{}
	return &merged.Spec, unmarshalFields(object, merged)
}

func mergedFields(n *v1alpha1.PosNetwork, edit []byte) (map[string]any, error) {
	text, err := json.Marshal(n)
	if err != nil {
		return nil, err
	}
	var object map[string]any
	if err := sigsjson.UnmarshalCaseSensitivePreserveInts(text, &object); err != nil {
		return nil, err
	}

	object["apiVersion"], object["kind"] = v1alpha1.GroupVersion.String(), v1alpha1.Kind
	return object, MergeFields(object, edit)
}

// MergeFields merges an edit into the spec of an unstructured network. It adds no defaults, so a partial network stays
// partial, and applying it takes no other field from its manager.
func MergeFields(network map[string]any, edit []byte) error {
	var changes any
	if err := sigsjson.UnmarshalCaseSensitivePreserveInts(edit, &changes); err != nil {
		return newError("invalid JSON: " + err.Error())
	}

	network["spec"] = merge(network["spec"], changes, loadSchema().Properties["spec"])
	return nil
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
