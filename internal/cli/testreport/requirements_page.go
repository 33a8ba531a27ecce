package testreport

import (
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// labels has the fixed texts that the page of a check can show, in the languages of the lab.
var labels = []phrase.Text{
	phrase.Of("Passed"), phrase.Of("Failed"), phrase.Of("Error"),
	phrase.Of("met"), phrase.Of("not met"), phrase.Of("not checked"),
	phrase.Of("note"), phrase.Of("server"), phrase.Of("seed"), phrase.Of("from"),
	phrase.Of("Requirements"), phrase.Of("Click a requirement to see its requests and responses."), phrase.Of("Hint:"),
	phrase.Of("pool"), phrase.Of("Output of"), phrase.Of("(none)"),
}

// Label translates a verdict, a result or a fixed text of the page. Other texts stay as they are.
func Label(english string, l phrase.Language) string {
	if i := slices.IndexFunc(labels, func(label phrase.Text) bool { return label.String() == english }); i >= 0 {
		return labels[i].In(l)
	}
	return english
}

// span is a part of a text.
type span struct {
	Text     string
	IsMarked bool
}

// markNames splits a text, so that the page can mark the names of some records. #1 is not a part of #12 or #1a.
func markNames(names []string, text string) (spans []span) {
	if len(names) == 0 {
		return []span{{Text: text}}
	}

	var quoted []string
	for _, name := range names {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}

	end := 0
	for _, found := range regexp.MustCompile(`(?:`+strings.Join(quoted, "|")+`)\b`).FindAllStringIndex(text, -1) {
		spans = append(spans, span{Text: text[end:found[0]]}, span{Text: text[found[0]:found[1]], IsMarked: true})
		end = found[1]
	}
	return append(spans, span{Text: text[end:]})
}
