package inspect

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestFieldsAreListedUnlessTheirPathIsLong(t *testing.T) {
	longest := strings.Repeat("x", maxValueBytes-len(".list."))
	value := object{"list": []any{object{"a": 1}, object{longest: 1, longest + "x": 1}}}

	got := slices.Sorted(maps.Keys(listFields(value)))
	if want := []string{".list", ".list.a", ".list." + longest}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
