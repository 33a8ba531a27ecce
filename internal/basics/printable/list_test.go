package printable_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
)

func TestList(t *testing.T) {
	for items, want := range map[string]string{"": "", "a b": "a; b", "a b c": "a; b; and 1 more", "a b c d e": "a; b; and 3 more"} {
		if got := printable.List(strings.Fields(items), "; ", 2); got != want {
			t.Errorf("%q: got %q, want %q", items, got, want)
		}
	}
}
