package output

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestOneOf(t *testing.T) {
	type inner struct {
		OneOf
		Name *string
	}
	type result struct {
		OneOf
		Count *int
		Inner *inner
	}
	var format Format[result]

	declared := []reflect.Type{reflect.TypeFor[int](), reflect.TypeFor[string]()}
	if got := format.ResultTypes(); !slices.Equal(got, declared) {
		t.Errorf("got the types %v, want %v", got, declared)
	}

	for want, r := range map[string]result{
		`{}`:    {},
		`0`:     {Count: new(0)},
		`"bob"`: {Inner: &inner{Name: new("bob")}},
	} {
		var out strings.Builder
		if err := format.PrintObject(&out, r); err != nil || out.String() != want+"\n" {
			t.Errorf("got %q and the error %v, want %s", &out, err, want)
		}
	}
}
