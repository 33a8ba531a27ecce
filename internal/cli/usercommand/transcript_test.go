package usercommand

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/redact"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestTranscriptIsPrintable(t *testing.T) {
	long := strings.Repeat("x", maxLineBytes-1)
	for in, want := range map[string]string{
		"\x1b[31mred\x1b[0m\r\n": "red\n",
		"10%\r100%\n\nend":       "100%\n\nend\n",
		"a\xff\u202e":            "a\uFFFD\\u202e\n",
		long + "网络":              long + "网\n络\n",
	} {
		live := ""
		transcript := Transcript{OnLine: func(line string) { live += line + "\n" }}
		for _, b := range []byte(in) {
			transcript.Write([]byte{b})
		}

		if got := transcript.Finish(); got != want || live != want {
			t.Errorf("%q: kept %q, showed %q, want %q", in, got, live, want)
		}
	}
}

// Only the passwords contain the letter z. The line wraps at each position of an address, and arrives in two writes.
func TestTranscriptHasNoPassword(t *testing.T) {
	for _, address := range []string{"http://me:zzzz@host", "http://zzzz@host", "http://host/?token=zzzz"} {
		for cut := range len(address) + 1 {
			shown := ""
			transcript := Transcript{Passwords: redact.New([]string{address}, nil), OnLine: func(line string) { shown += line }}
			fmt.Fprint(&transcript, strings.Repeat(".", 2*maxLineBytes-cut), address[:cut])

			transcript.OnPrompt = func(line string) { shown += line }
			fmt.Fprint(&transcript, address[cut:])

			kept := transcript.Finish()
			if strings.Contains(kept+shown, "z") || strings.Count(kept, ".") != 2*maxLineBytes-cut {
				t.Errorf("%s, cut at %d: kept %q, showed %q", address, cut, strings.Trim(kept, "."), strings.Trim(shown, "."))
			}
		}
	}
}

func TestTranscriptKeepsBothEnds(t *testing.T) {
	for _, filler := range []string{"a line\n", "no newline", "\x00\x00", "\n"} {
		transcript := Transcript{OnLine: func(string) {}}
		fmt.Fprint(&transcript, "first\n", strings.Repeat(filler, 100_000), "\nlast")

		got := transcript.Finish()
		hasEnds := strings.HasPrefix(got, "first\n") && strings.HasSuffix(got, "\nlast\n")
		if !hasEnds || !strings.Contains(got, " lines omitted]") || len(got) > 65<<10 {
			t.Errorf("%q: kept %d bytes: %.100q", filler, len(got), got)
		}
	}
}
