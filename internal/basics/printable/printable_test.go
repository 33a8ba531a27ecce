package printable_test

import (
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
)

func TestPrintable(t *testing.T) {
	for _, tt := range []struct{ name, got, want string }{
		{"short text", printable.Truncate("äöü", 6), "äöü"},
		{"truncated between characters", printable.Truncate("äöü", 5), "äö…"},
		{"truncated invalid UTF-8", printable.Truncate("\x80\x80\x80", 2), "…"},
		{"no room", printable.Truncate("ä", 0), "…"},
		{"line", printable.Line("a\x1b[2J\nb\u202ec\xff ü", 20), "a [2J b c\uFFFD ü"},
		{"truncated line", printable.Line("a\nb\nc", 3), "a b…"},
		{"quoted", printable.Quote("a\n\"b\" and more", 5), `"a\n\"b\"…"`},
		{"escaped", printable.Escape("\x1b[2J\"ü\" \u202e\n\x80\U000e0001"), `\u001b[2J"ü" \u202e\u000a\x80\udb40\udc01`},
	} {
		if tt.got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, tt.got, tt.want)
		}
	}
}
