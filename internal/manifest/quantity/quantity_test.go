package quantity

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
)

// quantityFields returns a document for each quantity in a type, with VALUE in its place.
func quantityFields(t reflect.Type) (documents []string) {
	wrap := func(before string, inner reflect.Type, after string) {
		for _, document := range quantityFields(inner) {
			documents = append(documents, before+document+after)
		}
	}

	switch {
	case t == reflect.TypeFor[resource.Quantity]():
		return []string{"VALUE"}
	case t.Kind() == reflect.Pointer:
		wrap("", t.Elem(), "")
	case t.Kind() == reflect.Slice:
		wrap("[", t.Elem(), "]")
	case t.Kind() == reflect.Map:
		wrap(`{"cpu":`, t.Elem(), "}")
	case t.Kind() == reflect.Struct:
		for field := range t.Fields() {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				wrap(`{"`+name+`":`, field.Type, "}")
			} else if field.Anonymous {
				wrap("", field.Type, "")
			}
		}
	}
	return documents
}

// The guard knows quantities by their names, so it must know each one that the API has.
func TestEachQuantityOfTheAPIIsChecked(t *testing.T) {
	for _, kind := range []any{v1alpha1.PosNetwork{}, v1alpha1.PosTest{}, v1alpha1.PosSnapshot{}} {
		unmarshal := func(document, value string) error {
			return Unmarshal([]byte(strings.Replace(document, "VALUE", value, 1)), reflect.New(reflect.TypeOf(kind)).Interface())
		}

		documents := quantityFields(reflect.TypeOf(kind))
		if _, isNetwork := kind.(v1alpha1.PosNetwork); isNetwork && len(documents) == 0 {
			t.Fatal("found no quantity in a network")
		}

		for _, document := range documents {
			for _, value := range []string{`"1e-100"`, `1E+100`, `"` + strings.Repeat("1", maxBytes+1) + `"`} {
				for _, spelling := range []string{document, strings.ToUpper(document)} {
					if err := unmarshal(spelling, value); !errors.Is(err, ErrHuge) {
						t.Errorf("%s with %.20s: got %v", spelling, value, err)
					}
				}
			}
			for _, value := range []string{`"1e-99"`, `1e3`, `"10Gi"`, `"` + strings.Repeat("1", maxBytes) + `"`} {
				if err := unmarshal(document, value); err != nil {
					t.Errorf("%s with %.20s: %v", document, value, err)
				}
			}
		}
	}
}

func TestLocate(t *testing.T) {
	var document any
	text := `{"name": "1e100", "validators": [{"storage": {"size": "1"}}, {"storage": {"class": "1e100", "size": "1e100"}}]}`
	if err := json.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}

	if got, want := Locate(document), "validators[1].storage.size"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
