package dialogue

import (
	"strings"
	"testing"
)

func TestDescribe(t *testing.T) {
	for _, test := range []struct {
		value any
		want  string
	}{
		{nil, "missing or null"},
		{[]any{1.0}, "a list"},
		{map[string]any{"a": 1.0}, "an object"},
		{true, "true"},
		{"a\n", `the string "a\n"`},
		{strings.Repeat("x", 81), `the string "` + strings.Repeat("x", 80) + `…"`},
		{1798573012.5, "1798573012.5"},
		{1e79, "1" + strings.Repeat("0", 79)},
		{1e80, "1e+80"},
	} {
		if got := Describe(test.value).String(); got != test.want {
			t.Errorf("%v: got %s, want %s", test.value, got, test.want)
		}
	}
}

func TestExcerpt(t *testing.T) {
	for name, test := range map[string]struct {
		text     string
		maxBytes int
		want     string
	}{
		"a text that fits stays whole":       {"abcdefgh", 8, "abcdefgh"},
		"a quarter is from the beginning":    {"abcdefghi", 8, "ab…defghi"},
		"characters are not split":           {"张伟张伟张a", 8, "…张a"},
		"a short text is escaped":            {"a\x1b", 8, `a\u001b`},
		"a long text is escaped":             {"\x1bbcdefgh\xff", 8, `\u001bb…defgh\xff`},
		"an end without characters is empty": {"ab" + strings.Repeat("\x80", 9), 4, "a…"},
	} {
		if got := Excerpt(test.text, test.maxBytes); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
