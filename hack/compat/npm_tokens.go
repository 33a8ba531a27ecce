package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// term is a token of TypeScript, or an opening bracket with the terms up to the closing one.
type term struct {
	text  string
	inner terms
}

type terms []term

var (
	typeScriptToken = regexp.MustCompile(`//.*|(?s:/\*.*?\*/)|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|` + "`[^`]*`" +
		`|[\w$#]+|=>|\.\.\.|\S`)

	closingBracket = map[string]string{"(": ")", "[": "]", "{": "}", "<": ">"}
)

// parseTerms reads a declaration file. It has no expressions, so "<" is always a bracket.
func parseTerms(text string) (terms, error) {
	open := terms{{}}
	for _, token := range typeScriptToken.FindAllString(text, -1) {
		last := len(open) - 1
		switch {
		case strings.HasPrefix(token, "//"), strings.HasPrefix(token, "/*"):
		case closingBracket[token] != "":
			open = append(open, term{text: token})
		case token == closingBracket[open[last].text]:
			open[last-1].inner = append(open[last-1].inner, open[last])
			open = open[:last]
		case strings.Contains(")]}>", token):
			return nil, fmt.Errorf("unexpected %s after %q", token, open[last].inner.tail())
		default:
			open[last].inner = append(open[last].inner, term{text: token})
		}
	}

	if last := open[len(open)-1]; len(open) > 1 {
		return nil, fmt.Errorf("%s is not closed", last.text)
	}
	return open[0].inner, nil
}

// tail returns the last terms, for a message.
func (ts terms) tail() terms { return ts[max(0, len(ts)-3):] }

// String returns the text with uniform spaces and without commas, which separate the elements of an attribute.
func (ts terms) String() string {
	var words []string
	for _, t := range ts {
		if closing := closingBracket[t.text]; closing != "" {
			words = append(words, t.text+t.inner.String()+closing)
		} else {
			words = append(words, strings.ReplaceAll(t.text, ",", ";"))
		}
	}
	return strings.Join(words, " ")
}

// at returns the text of a term, or "" if there is none.
func (ts terms) at(i int) string {
	if i < 0 || i >= len(ts) {
		return ""
	}
	return ts[i].text
}

func (ts terms) index(texts ...string) int {
	return slices.IndexFunc(ts, func(t term) bool { return slices.Contains(texts, t.text) })
}

// cut returns the terms before and after the first separator.
func (ts terms) cut(separator string) (before, after terms) {
	if i := ts.index(separator); i >= 0 {
		return ts[:i], ts[i+1:]
	}
	return ts, nil
}

// split returns the parts between separators that are not empty.
func (ts terms) split(separators ...string) []terms {
	var parts []terms
	for len(ts) > 0 {
		end := ts.index(separators...)
		if end < 0 {
			return append(parts, ts)
		}
		if end > 0 {
			parts = append(parts, ts[:end])
		}
		ts = ts[end+1:]
	}
	return parts
}

// trim removes any of some keywords from the start.
func (ts terms) trim(keywords ...string) terms {
	for slices.Contains(keywords, ts.at(0)) && len(ts) > 1 && !slices.Contains([]string{":", "?", "("}, ts.at(1)) {
		ts = ts[1:]
	}
	return ts
}

// statements splits a file. A class or an interface ends with its body, and all else with a semicolon.
func (ts terms) statements() []terms {
	var all []terms
	for len(ts) > 0 {
		end := ts.index(";")
		next := end + 1
		if keyword := ts.trim("export", "declare", "abstract").at(0); keyword == "class" || keyword == "interface" {
			end = ts.index("{") + 1
			next = end
		}

		if next == 0 {
			return append(all, ts)
		}
		if end > 0 {
			all = append(all, ts[:end])
		}
		ts = ts[next:]
	}
	return all
}
