package manifest

import (
	"maps"
	"slices"
)

// ContainsNull reports whether decoded JSON has a null, with which an edit removes a field.
func ContainsNull(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		return ContainsNull(slices.Collect(maps.Values(value)))
	case []any:
		return slices.ContainsFunc(value, ContainsNull)
	}
	return value == nil
}
