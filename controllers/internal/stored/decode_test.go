package stored

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/posnet/posnet/api/v1alpha1"
)

// examples are parts of a network, with the beginning of their error.
var examples = map[string]string{
	`"spec":{"template":{"labels":{"size":"1e999"}}}`: "",
	`"status":{"validators":[{"name":"alice"}]}`:      "",
	`"status":{"headTime":"2026-01-02t03:04:05z"}`:    "",

	`"spec":{"template":{"resources":{"limits":{"cpu":"1e1.5"}}}}`: "spec.template.resources.limits.cpu: Invalid",
	`"spec":{"validators":[{},{"replicas":3000000000}]}`:           "spec.validators[1].replicas: Invalid value: 3000",
	`"spec":{"storage":{"size":"1e-999999999"}}`:                   `spec.storage.size: Invalid value: "1e-999999999"`,
	`"spec":{"builder":{"interval":"often"}}`:                      `spec.builder.interval: Invalid value: "often"`,
	`"spec":{"image":{"tag":"v1"}}`:                                "spec.image: Invalid value",
}

// parse returns a network with the name alpha; nil: fields is not JSON.
func parse(fields string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	if utiljson.Unmarshal([]byte("{"+fields+"}"), &u.Object) != nil {
		return nil
	}
	u.Object["metadata"] = map[string]any{"name": "alpha"}
	return u
}

func TestDecode(t *testing.T) {
	for fields, want := range examples {
		_, errs := Decode[v1alpha1.PosNetwork](parse(fields))
		if want == "" && len(errs) > 0 || want != "" && (len(errs) != 1 || !strings.HasPrefix(errs[0].Error(), want)) {
			t.Errorf("%s: the errors are %v, want %q", fields, errs, want)
		}
	}
}

// The search for the invalid value ends at a fixed depth, because each level decodes all that is below it.
func TestDecodeOfADeepEdit(t *testing.T) {
	const depth = 1000
	edit := strings.Repeat(`{"a":`, depth) + `{"limits":{"cpu":"1e999"}}` + strings.Repeat("}", depth)

	_, errs := Decode[v1alpha1.PosTest](parse(`"spec":{"steps":[{"apply":` + edit + `}]}`))
	if len(errs) != 1 || strings.Count(errs[0].Field, ".") > maxDepth {
		t.Errorf("the errors are %.300v", errs)
	}
}

// Invalid values affect neither valid ones nor the object in the cache.
func FuzzDecode(f *testing.F) {
	for fields := range examples {
		f.Add(fields)
	}
	f.Fuzz(func(t *testing.T, fields string) {
		u := parse(fields)
		if u == nil {
			return
		}

		n, errs := Decode[v1alpha1.PosNetwork](u)
		if n.Name != "alpha" || !reflect.DeepEqual(u, parse(fields)) {
			t.Errorf("the name is %q, the object %v, the errors are %v", n.Name, u, errs)
		}
	})
}
