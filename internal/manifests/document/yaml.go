package document

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	yamlv2 "go.yaml.in/yaml/v2"
	"go.yaml.in/yaml/v3"
)

// parseStream returns the syntax tree of each document, and their markup. As in kubectl, YAML can follow JSON. JSON
// has a parser of its own, because its objects need no separator, and YAML lacks some of its escape sequences.
func parseStream(text []byte) ([]*yaml.Node, map[*yaml.Node]Markup, error) {
	if err := checkParserInput(text); err != nil {
		return nil, nil, err
	}

	// kubectl also replaces invalid bytes, such as in a comment in Latin-1, and ends the last line.
	if !utf8.Valid(text) {
		text = []byte(string(bytes.Runes(text)))
	}
	if !bytes.HasSuffix(text, newline) {
		text = append(text, '\n')
	}

	roots, end, jsonErr := parseJSON(text)
	if end > 0 {
		rest := bytes.TrimLeft(text[end:], " \t")
		if len(bytes.TrimSpace(rest)) == 0 {
			return roots, nil, nil
		}
		text = append(emptyLines(text[:end]), rest...)
	}

	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return roots, findMarkup(text, roots), nil
		case err != nil && jsonErr != nil:
			return nil, nil, jsonErr
		case err != nil:
			return nil, nil, yamlError(text, err)
		}

		roots = append(roots, document.Content...)
		jsonErr = nil // the text is YAML
	}
}

// checkParserInput limits the memory of the YAML parser, which builds a whole document before it returns. Every
// key, value and comment needs a separator, so their number limits the size of the tree.
func checkParserInput(text []byte) error {
	separators := 0
	for i, b := range text {
		switch b {
		case ',', ':', '?', '[', '{':
			separators++
		case '-', '#':
			if i+1 == len(text) || text[i+1] != b { // a ruler counts once
				separators++
			}
		case '%':
			// The parser copies the prefix that this directive defines into every value with a tag.
			beginsLine := i == 0 || text[i-1] < ' ' || text[i-1] >= utf8.RuneSelf
			if beginsLine && bytes.HasPrefix(text[i:], []byte("%TAG")) {
				return errorAt(lineAt(text, i), "the directive %%TAG is not supported: remove it")
			}
		}

		if separators > maxValues {
			return errorAt(lineAt(text, i), "the file has more than %d separators of values: split it", maxValues)
		}
	}
	return nil
}

var (
	yamlMessage = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)
	// grammarProblem matches the messages whose lines the library counts from 0.
	grammarProblem = regexp.MustCompile(
		`^did not find expected (key|node content|'-'|','|<document start>)|^found undefined tag handle`)
	// indentationProblem matches the messages whose line is the first one of the enclosing value.
	indentationProblem = regexp.MustCompile(`^did not find expected (key|'-')|^found a tab`)
	unknownAnchor      = regexp.MustCompile(`^unknown anchor '(.*)' referenced`)
)

// yamlError returns an error of the YAML parser with the line that the user has to change.
func yamlError(text []byte, err error) error {
	line, message := splitMessage(err)
	if indentationProblem.MatchString(message) {
		line = max(line, offendingLine(text))
		message += ": check the indentation"
	}

	switch anchor := unknownAnchor.FindStringSubmatch(message); {
	case grammarProblem.MatchString(message):
		line++
	case anchor != nil:
		line = lineAt(text, bytes.Index(text, []byte("*"+anchor[1])))
	case strings.HasPrefix(message, "control characters"):
		line = lineAt(text, bytes.IndexFunc(text, isControl))
		message += ": save the file as text in UTF-8"
	case strings.HasPrefix(message, "found character that cannot start"):
		message += ": indent with spaces, and write values that begin with @, ` or % in quotes"
	case strings.HasPrefix(message, "exceeded max depth"):
		return errorAt(max(line, 1), "%s", tooDeep)
	}

	line = min(max(line, 1), bytes.Count(text, newline))
	if err := checkPastedText(text, line); err != nil {
		return err
	}
	if !strings.Contains(message, "in quotes") && hasInvalidValue(text, line) {
		return errorAt(line, "invalid YAML: %.200s; if the value is a string, write all of it in quotes", message)
	}
	return errorAt(line, "invalid YAML: %.200s", message)
}

// hasInvalidValue reports whether a line has a value that is invalid by itself, such as !(a > b) or a ? b : c.
func hasInvalidValue(text []byte, number int) bool {
	for line := range bytes.Lines(text) {
		if number--; number == 0 {
			line = bytes.TrimSpace(line)
			hasValue := bytes.Contains(line, []byte(": ")) || bytes.HasPrefix(line, []byte("- "))
			return hasValue && len(line) <= maxMarkupBytes && yaml.Unmarshal(line, &yaml.Node{}) != nil
		}
	}
	return false
}

// checkPastedText looks for the cause of a syntax error in what web pages and chats add to a text. The parser
// notices it up to two lines later.
func checkPastedText(text []byte, errorLine int) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++

		switch {
		case number < errorLine-2:
		case number > errorLine:
			return nil
		case bytes.HasPrefix(line, []byte("```")):
			return errorAt(number, "invalid YAML: remove the Markdown fence ```")
		case bytes.HasPrefix(bytes.TrimSpace(line), []byte("//")):
			return errorAt(number, "invalid YAML: remove the comment, or begin it with # instead of //")
		case bytes.ContainsRune(line, '\u00a0'):
			return errorAt(number, "invalid YAML: replace the no-break space (U+00A0) with a space")
		}
	}
	return nil
}

func isControl(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\t\n\r\u0085", r) }

func splitMessage(err error) (line int, message string) {
	match := yamlMessage.FindStringSubmatch(err.Error())
	line, _ = strconv.Atoi(match[1]) // 0 if there is none
	return line, match[2]
}

// offendingLine returns the line of the first syntax error by version 2 of the library, which kubectl uses. It
// reports the unexpected token itself.
func offendingLine(text []byte) int {
	decoder := yamlv2.NewDecoder(bytes.NewReader(text))
	for {
		if err := decoder.Decode(&discardedDocument{}); err != nil {
			line, _ := splitMessage(err)
			return line
		}
	}
}

type discardedDocument struct{}

// UnmarshalYAML decodes nothing, so that no alias is expanded.
func (*discardedDocument) UnmarshalYAML(func(any) error) error { return nil }

var newline = []byte("\n")

func lineAt(text []byte, offset int) int { return 1 + bytes.Count(text[:max(offset, 0)], newline) }

// emptyLines returns a replacement for text that keeps the numbers of the following lines.
func emptyLines(text []byte) []byte { return bytes.Repeat(newline, bytes.Count(text, newline)) }
