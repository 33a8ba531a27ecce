package manual_test

import (
	"regexp"
	"strings"
	"testing"
)

// varyingValue matches what differs between runs. The digits in a name, such as dev0, do not.
var varyingValue = regexp.MustCompile(strings.Join([]string{
	`\b\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-][\d:]+)`, // a time
	`\b[0-9a-f]{4,}…`,                         // a shortened hash
	`\b[0-9a-f]{8,}\b`,                        // a hash
	`\b(\d+([.,]\d+)*([nµm]?s|m|h)?)+`,        // a number or a duration
}, "|"))

// countedNoun matches a noun whose ending depends on the masked number before it.
var countedNoun = regexp.MustCompile(`(№ [a-z]+)s\b`)

func maskValues(text string) string {
	return countedNoun.ReplaceAllString(varyingValue.ReplaceAllString(text, "№"), "$1")
}

// matchesShown reports whether a page shows this output. Numbers, hashes, spacing and line breaks may differ.
// A "…" stands for any text within a line. Alone on its line, it stands for any number of lines.
func matchesShown(shown, output string) bool {
	pattern := `(?m)\A`
	for line := range strings.Lines(maskValues(shown)) {
		if strings.TrimSpace(line) == "…" {
			pattern += `$(?s:.*)$`
			continue
		}

		for i, word := range strings.Fields(line) {
			if word == "…" && i > 0 {
				pattern += `.*`
			} else {
				pattern += `\s+` + strings.ReplaceAll(regexp.QuoteMeta(word), "…", ".*")
			}
		}
		pattern += ` *`
	}

	return regexp.MustCompile(pattern + `\s*\z`).MatchString("\n" + maskValues(output))
}

func TestMatchesShown(t *testing.T) {
	tests := []struct {
		name, shown, output string
		want                bool
	}{
		{"numbers", "block 1 after 30ms", "block 1,200 after 1m2.5s", true},
		{"plural", "1 record", "2 records", true},
		{"time", "at 2026-01-02T03:04:05Z", "at 2027-11-12T13:14:15.5+02:00", true},
		{"shortened hash", "record 1e81ca6e… sent", "record " + strings.Repeat("ab", 32) + " sent", true},
		{"hash of digits", "hash 1e81ca6e", "hash 12345678", true},
		{"spacing", "one two\nthree", "  one   two three\n", true},
		{"omitted words", "winner … round 0", "winner a guest round 0", true},
		{"omitted part of a word", "in …/keys", "in /home/you/keys", true},
		{"omitted lines", "…\none\n…\nfour\n…", "one\ntwo\nthree\n  four", true},

		{"other word", "sent 5 tokens", "minted 5 tokens", false},
		{"other account", "from dev0", "from dev1", false},
		{"word for a number", "height 5", "height unknown", false},
		{"word for a hash", "record 1e81ca6e…", "record missing", false},
		{"no output", "ready", "", false},
		{"line before", "ready", "warning\nready", false},
		{"line after", "ready", "ready\nwarning", false},
		{"line after omitted words", "ready …", "ready now\nwarning", false},
		{"line for omitted words", "ready …", "ready\nwarning", false},
		{"words for omitted lines", "…\nready", "not ready", false},
		{"other order", "one\n…\ntwo", "two\none", false},
		{"pattern in the page", "a.*", "abc", false},
	}
	for _, test := range tests {
		if got := matchesShown(test.shown, test.output); got != test.want {
			t.Errorf("%s: matchesShown(%q, %q) = %t, want %t", test.name, test.shown, test.output, got, test.want)
		}
	}
}
