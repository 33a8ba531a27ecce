package plan

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Differences describes how a spec differs from its original, such as `builder.when is "manual"`.
func Differences(original, spec *v1alpha1.PosNetworkSpec) ([]string, error) {
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(original)
	if err != nil {
		return nil, err
	}
	after, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
	if err != nil {
		return nil, err
	}

	for _, list := range []string{"validators", "regions"} {
		before[list] = byName(before[list])
		after[list] = byName(after[list])
	}

	return compareFields("", before, after), nil
}

func byName(list any) map[string]any {
	items, _ := list.([]any)

	object := map[string]any{}
	for _, item := range items {
		fields, _ := item.(map[string]any)
		object[fmt.Sprint(fields["name"])] = item
	}
	return object
}

func compareFields(prefix string, before, after map[string]any) (differences []string) {
	all := maps.Clone(before)
	maps.Copy(all, after)

	for _, name := range slices.Sorted(maps.Keys(all)) {
		if !reflect.DeepEqual(before[name], after[name]) {
			differences = append(differences, describeChange(prefix+name, before[name], after[name])...)
		}
	}
	return differences
}

func describeChange(path string, before, after any) []string {
	switch after := after.(type) {
	case nil:
		return []string{path + " is removed"}
	case []any:
		return []string{path + " is changed"}
	case map[string]any:
		if fields, existed := before.(map[string]any); existed {
			return compareFields(path+".", fields, after)
		}
		return []string{path + " is added"}
	}
	return []string{fmt.Sprintf("%s is %#v", path, after)}
}
