package document

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// lookalikes are what web pages, slides and input methods put in the place of syntax. YAML reads them as a part of a key or a value.
var lookalikes = map[string]struct{ name, advice string }{
	"\u00a0": {"a no-break space (U+00A0)", "replace each with a plain space"},
	"\u202f": {"a no-break space (U+202F)", "replace each with a plain space"},
	"\u3000": {"a full-width space (U+3000)", "replace each with plain spaces"},
	"\uff1a": {"a full-width colon (U+FF1A)", `replace each with ": "`},
	"//":     {"a comment with //", "remove it, because JSON has no comments"},
}

// maxCandidates limits the time for a file whose plain strings have many lookalikes after commas.
const maxCandidates = 100

var (
	// lookalikeAtKey matches what can precede a key, and a lookalike before, in or after that key.
	lookalikeAtKey = regexp.MustCompile(`(?m)(^|[{\[,])[ \t-]*[\w./"-]*:?[ \t]*([\x{a0}\x{202f}\x{3000}\x{ff1a}])`)
	// slashComment matches a comment in a text that begins like JSON.
	slashComment = regexp.MustCompile(`(?s)^\s*(?:\{(?:.*?[\s,])??)?(//)`)

	quotedOrComment = regexp.MustCompile(`(?m)(?:^|[ \t])#.*|\B"(?:[^"\\]|\\(?s:.))*"|\B'[^']*'`)
	beginsBlock     = regexp.MustCompile(`[:-] +[|>][-+\d]*\s*(?:#.*\s*)?$`)
)

// FindLookalike returns the first character that only looks like syntax, outside strings and comments. It cannot rely on the
// parser, so it is a heuristic: use it only to explain a refusal.
func FindLookalike(data []byte) (_ Error, isFound bool) {
	text := string(printable.ToUTF8(data[:min(len(data), smallFileBytes)]))
	text = quotedOrComment.ReplaceAllStringFunc(withoutBlocks(text), withoutContent)

	describe := func(start, end int) Error {
		l := lookalikes[text[start:end]]
		return Error{Line: 1 + strings.Count(text[:start], "\n"), Message: fmt.Sprintf("this line has %s: %s", l.name, l.advice)}
	}

	if match := slashComment.FindStringSubmatchIndex(text); match != nil {
		return describe(match[2], match[3]), true
	}
	for _, match := range lookalikeAtKey.FindAllStringSubmatchIndex(text, maxCandidates) {
		followsComma := text[match[2]:match[3]] == ","
		if !followsComma || endsInBrackets(text[:match[2]]) { // elsewhere, a comma belongs to a string
			return describe(match[4], match[5]), true
		}
	}
	return Error{}, false
}

func endsInBrackets(text string) bool {
	return strings.Count(text, "{")+strings.Count(text, "[") > strings.Count(text, "}")+strings.Count(text, "]")
}

// withoutContent returns the replacement for a comment or a quoted string, with the same number of lines.
func withoutContent(token string) string {
	if token[0] != '"' && token[0] != '\'' {
		return ""
	}
	return `"` + strings.Repeat("\n", strings.Count(token, "\n")) + `"`
}

// withoutBlocks empties the lines of the strings that follow | or >.
func withoutBlocks(text string) string {
	var rest strings.Builder
	isInBlock, headerIndent := false, 0

	for line := range strings.Lines(text) {
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if isInBlock && (indent > headerIndent || strings.TrimSpace(line) == "") {
			rest.WriteString("\n")
			continue
		}

		rest.WriteString(line)
		isInBlock = beginsBlock.MatchString(line)
		headerIndent = indent
		if key := strings.TrimLeft(line, " -"); strings.Contains(key, ": ") { // the key of an item follows its dash
			headerIndent = len(line) - len(key)
		}
	}
	return rest.String()
}
