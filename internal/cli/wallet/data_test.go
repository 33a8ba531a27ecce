package wallet

import (
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// Data with any character can be read back from the table, and cannot act on a terminal.
func TestFormatDataOfEachCharacter(t *testing.T) {
	canAct := func(r rune) bool { return !unicode.IsGraphic(r) && !unicode.Is(unicode.Join_Control, r) }

	var characters []rune
	for r := range unicode.MaxRune + 1 {
		if utf8.ValidRune(r) {
			characters = append(characters, r)
		}
	}

	for _, r := range suitetest.Sample(t, characters, 13) {
		text := "a" + string(r)
		shown := formatData([]byte(text))
		unquoted, _ := strconv.Unquote(shown)
		isText := unquoted == text

		switch {
		case strings.ContainsFunc(shown, canAct), !isText && !strings.HasPrefix(shown, "0x"):
			t.Fatalf("%U is shown as %+q", r, shown)
		case !canAct(r) && (!isText || !strings.ContainsRune(shown, r)):
			t.Fatalf("%U is ordinary text, but shown as %+q", r, shown)
		}
	}
}

func TestFormatData(t *testing.T) {
	for data, want := range map[string]string{
		"a\tb\r\n":   `"a\tb\r\n"`,
		"\x1b[2J":    "0x1b5b324a",
		"a\u202eb":   "0x61e280ae62",
		"\xff":       "0xff",
		"soft\u00ad": `"soft\u00ad"`,
	} {
		if got := formatData([]byte(data)); got != want {
			t.Errorf("%+q: got %+q, want %+q", data, got, want)
		}
	}
}
