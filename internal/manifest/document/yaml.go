package document

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strconv"
	"unicode/utf8"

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
			return nil, nil, yamlError(err)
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

var yamlMessage = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)

// yamlError returns an error of the YAML parser with its line. That is often where the enclosing value begins, so the mistake
// can be further down. An error without a line gets the first one.
func yamlError(err error) error {
	match := yamlMessage.FindStringSubmatch(err.Error())
	line, _ := strconv.Atoi(match[1]) // 0 if there is none

	const advice = "near this line or below, check the indentation, and that strings with special characters are in quotes"
	return errorAt(max(line, 1), "invalid YAML: %.200s: %s", match[2], advice)
}

var newline = []byte("\n")

func lineAt(text []byte, offset int) int { return 1 + bytes.Count(text[:offset], newline) }

// emptyLines returns a replacement for text that keeps the numbers of the following lines.
func emptyLines(text []byte) []byte { return bytes.Repeat(newline, bytes.Count(text, newline)) }
