package manual

import (
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/usage"
)

const (
	// shownMatches of two lines each fit on a terminal of 24 lines, with the last line and the prompt.
	shownMatches = 10

	// excerptColumns fit on a terminal of 80, with the indent. They include the ellipses.
	excerptColumns = 73
	// leadColumns is the most that an excerpt shows before the word.
	leadColumns = 28
)

// printMatches lists the best sections with the words of a request, or all of them.
func printMatches(cmd *cobra.Command, request string, all bool) error {
	words := strings.Fields(request)
	matches := search(readSections(), words)
	if len(matches) == 0 {
		return usage.Errorf("the manual has no page and no section with %.80q: try another word, or list the pages with %s",
			request, cmd.CommandPath())
	}

	shown := matches
	if !all {
		shown = matches[:min(len(matches), shownMatches)]
	}

	var out strings.Builder
	for _, m := range shown {
		fmt.Fprintf(&out, "%s %s\n    %s\n", cmd.CommandPath(), m.argument(), m.excerpt(words[0]))
	}
	if len(shown) < len(matches) {
		if strings.HasPrefix(words[0], "-") { // such as --host, which must not become a flag
			words = append([]string{"--"}, words...)
		}
		fmt.Fprintf(&out, "%d of %d sections: list all with %s --all %s\n", len(shown), len(matches), cmd.CommandPath(), shell.Words(words...))
	}

	_, err := io.WriteString(cmd.OutOrStdout(), out.String())
	return err
}

// argument returns the argument that prints the section. The first section stands for its page.
func (s section) argument() string {
	if s.Level == 1 {
		return s.page
	}
	return `"` + s.page + "#" + s.Anchor + `"`
}

// excerpt returns a line with the text around a word. A section about the word is best described by its beginning.
func (m match) excerpt(word string) string {
	prose := strings.Join(strings.Fields(m.prose), " ")

	var position int
	if found := wordPattern(word).FindStringIndex(prose); found != nil && m.titleShare == 0 {
		position = found[0]
	}

	before := []rune(prose[:position])
	start := len(before)
	for start > 0 && ansi.StringWidth(string(before[start-1:])) <= leadColumns {
		start--
	}

	text := string(before[start:])
	if start > 0 {
		if _, wholeWords, ok := strings.Cut(text, " "); ok {
			text = wholeWords
		}
		text = "…" + text
	}

	if text += prose[position:]; text == "" { // the section has only subsections
		return m.Title
	}
	return ansi.Truncate(text, excerptColumns, "…")
}
