package document

import (
	"bytes"
	"regexp"
	"slices"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// Markup is the text around a value that YAML reads as syntax, and that a user may have meant as a part of it.
type Markup struct {
	Tag     string // such as ! or !fair; empty for the types of YAML itself, such as !!str
	Anchor  string // with its &, if the value is not quoted and no alias uses it
	Comment string // the rest of the line after a value without quotes, with the spaces before its #
	Header  string // such as >5, of an empty block with an indentation
	IsBare  bool   // a key in { } without a colon, such as the 000 of {stake: 1,000}
}

var (
	// anchorPrefix matches an anchor up to the beginning of its value.
	anchorPrefix = regexp.MustCompile(`^&[-\w]+(?:\s+(?:#.*)?)*`)
	blockHeader  = regexp.MustCompile(`^[|>][-+]?\d[-+]?`)
	lineComment  = regexp.MustCompile(`^[ \t]+#[^\r\n]*`)

	standardTags = []string{
		"!!str", "!!int", "!!float", "!!bool", "!!null", "!!binary", "!!timestamp", "!!map", "!!seq", "!!merge",
	}
)

// maxMarkupBytes limits the text that is searched around one value, and thus the time for a file.
const maxMarkupBytes = 2048

// markupScanner finds markup in the text of a file. The syntax tree is not enough: it lacks the tag "!", and the
// spaces before a comment. The scanner visits the nodes in the order of the text, and never goes back.
type markupScanner struct {
	rest         []byte
	line, column int // of rest, from 1 and in characters
	found        map[*yaml.Node]Markup
}

// findMarkup returns the markup of the nodes that have some.
func findMarkup(text []byte, roots []*yaml.Node) map[*yaml.Node]Markup {
	s := &markupScanner{rest: text, line: 1, column: 1, found: map[*yaml.Node]Markup{}}
	for _, root := range roots {
		if root.Column > 0 { // JSON has no markup
			s.scan(root, false)
		}
	}
	return s.found
}

func (s *markupScanner) scan(node *yaml.Node, isFlowKey bool) {
	if node.Kind == yaml.AliasNode {
		if m, exists := s.found[node.Alias]; exists {
			m.Anchor = ""
			s.found[node.Alias] = m
		}
		return
	}

	if m := readMarkup(node, s.seek(node), isFlowKey); m != (Markup{}) {
		s.found[node] = m
	}
	for i, inner := range node.Content {
		s.scan(inner, node.Kind == yaml.MappingNode && node.Style&yaml.FlowStyle != 0 && i%2 == 0)
	}
}

// seek returns the text from the beginning of a node. It counts lines as the parser does.
func (s *markupScanner) seek(node *yaml.Node) []byte {
	for len(s.rest) > 0 && (s.line < node.Line || s.line == node.Line && s.column < node.Column) {
		r, size := utf8.DecodeRune(s.rest)
		s.rest = s.rest[size:]
		s.column++

		endsLine := r == '\n' || r == '\u0085' || r == '\u2028' || r == '\u2029'
		if endsLine || r == '\r' && !bytes.HasPrefix(s.rest, newline) {
			s.line++
			s.column = 1
		}
	}
	return s.rest[:min(len(s.rest), 2*len(node.Value)+maxMarkupBytes)] // a value can be indented
}

// readMarkup returns the markup of a node that begins a text.
func readMarkup(node *yaml.Node, text []byte, isFlowKey bool) (m Markup) {
	if node.Anchor != "" {
		text = text[len(anchorPrefix.Find(text)):]
	}

	switch {
	case node.Style&yaml.TaggedStyle != 0:
		if !slices.Contains(standardTags, node.Tag) {
			m.Tag = node.Tag
		}
	case node.Kind == yaml.MappingNode && node.Style == 0: // the text is that of its first key
	case bytes.HasPrefix(text, []byte("!")):
		m.Tag = "!"
	case node.Kind != yaml.ScalarNode:
	case node.Style == 0:
		after := skipPlain(text, node.Value)
		if node.Anchor != "" {
			m.Anchor = "&" + node.Anchor
		}
		m.Comment = string(lineComment.Find(after))
		m.IsBare = isFlowKey && len(after) > 0 && !bytes.HasPrefix(bytes.TrimSpace(after), []byte(":"))
	case node.Value == "":
		m.Header = string(blockHeader.Find(text))
	}
	return m
}

// skipPlain returns the text after a value without quotes, whose lines the parser has joined.
func skipPlain(text []byte, value string) []byte {
	for word := range bytes.FieldsSeq([]byte(value)) {
		var found bool
		if text, found = bytes.CutPrefix(bytes.TrimLeftFunc(text, unicode.IsSpace), word); !found {
			return nil
		}
	}
	return text
}
