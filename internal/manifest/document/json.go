package document

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v3"
)

// jsonStart matches the beginning of a JSON object, but not of the usual YAML in flow style.
var jsonStart = regexp.MustCompile(`^\s*\{\s*["}]`)

// parseJSON returns the syntax trees of the JSON objects at the beginning of a text, and the offset of their end.
// The error is that of the next object, which can still be valid YAML.
func parseJSON(text []byte) (roots []*yaml.Node, end int, err error) {
	p := &jsonParser{text: text, decoder: json.NewDecoder(bytes.NewReader(text)), line: 1}
	p.decoder.UseNumber()

	for jsonStart.Match(text[end:]) {
		root, err := p.value(1)
		if err != nil {
			return roots, end, err
		}
		roots = append(roots, root)
		end = p.offset
	}
	return roots, end, nil
}

type jsonParser struct {
	text    []byte
	decoder *json.Decoder
	offset  int // of the end of the last token
	line    int // at offset
}

func (p *jsonParser) token() (json.Token, error) {
	token, err := p.decoder.Token()

	offset := int(p.decoder.InputOffset())
	p.line += bytes.Count(p.text[p.offset:offset], newline)
	p.offset = offset

	switch {
	case errors.As(err, new(*json.SyntaxError)):
		return nil, errorAt(p.line, "invalid JSON: %v", err)
	case err != nil:
		return nil, errorAt(p.line, "invalid JSON: unexpected end of the file")
	}
	return token, nil
}

func (p *jsonParser) value(depth int) (*yaml.Node, error) {
	token, err := p.token()
	if err != nil {
		return nil, err
	}
	if depth > maxDepth {
		return nil, errorAt(p.line, "%s", tooDeep)
	}

	node := &yaml.Node{Kind: yaml.ScalarNode, Line: p.line}
	switch token := token.(type) {
	case json.Delim:
		node.Kind = yaml.MappingNode
		if token == '[' {
			node.Kind = yaml.SequenceNode
		}
		return node, p.content(node, depth)
	case string:
		node.Tag = "!!str"
		node.Style = yaml.DoubleQuotedStyle
		node.Value = token
	case nil:
		node.Value = "null"
	default:
		node.Value = fmt.Sprint(token)
	}
	return node, nil
}

// content parses the rest of an object or array.
func (p *jsonParser) content(node *yaml.Node, depth int) error {
	for p.decoder.More() {
		value, err := p.value(depth + 1)
		if err != nil {
			return err
		}
		node.Content = append(node.Content, value)
	}

	_, err := p.token()
	return err
}
