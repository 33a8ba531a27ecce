package cluster

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// nameLabels have the name of a pod's network as their value.
var nameLabels = []string{v1alpha1.LabelNetwork, v1alpha1.LabelInstance}

// renameInSelectors makes the label selectors in a JSON value select a copy of a network instead of the original. Rules of
// affinity and spreading name their own network. Unchanged, they would place the copy by the pods of the original, and could
// keep those off a host.
func renameInSelectors(value any, original, name string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			renameInSelectors(item, original, name)
		}

	case map[string]any:
		labels, _ := v["matchLabels"].(map[string]any)
		for _, key := range nameLabels {
			if labels[key] == original {
				labels[key] = name
			}
		}

		// An item of matchExpressions.
		key, _ := v["key"].(string)
		values, _ := v["values"].([]any)
		if i := slices.Index(values, any(original)); i >= 0 && slices.Contains(nameLabels, key) {
			values[i] = name
		}

		for _, field := range v {
			renameInSelectors(field, original, name)
		}
	}
}
