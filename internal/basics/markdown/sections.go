package markdown

import (
	"fmt"
	"regexp"
	"strings"
)

var punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

// Part is a heading with the text up to the next heading of any level.
type Part struct {
	Level  int // 1 for the title of the page
	Title  string
	Anchor string // unique in the page: a repeated heading is numbered, as on GitHub
	Text   string // begins with the line of the heading
}

// Parts splits a page at its headings. It omits any text before the first one.
func Parts(text string) (parts []Part) {
	var start, next int // the offsets of the last heading, and of the next line
	var isCode bool
	repeats := map[string]int{}

	for line := range strings.Lines(text) {
		offset := next
		next += len(line)
		if strings.Count(line, fence)%2 == 1 {
			isCode = !isCode
		}

		marks, title, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		isHeading := marks != "" && strings.Trim(marks, "#") == "" && title != ""
		if isCode || !isHeading {
			continue
		}
		if len(parts) > 0 {
			parts[len(parts)-1].Text = text[start:offset]
		}

		anchor := Anchor(title)
		if earlier := repeats[anchor]; earlier > 0 {
			anchor = fmt.Sprintf("%s-%d", anchor, earlier)
		}
		repeats[Anchor(title)]++

		start = offset
		parts = append(parts, Part{Level: len(marks), Title: title, Anchor: anchor, Text: text[start:]})
	}

	return parts
}

// Section returns the heading with an anchor, and its text with all subsections.
func Section(text, anchor string) (section string, ok bool) {
	var level int

	for _, part := range Parts(text) {
		if ok && part.Level <= level {
			break
		}
		if part.Anchor == anchor {
			level, ok = part.Level, true
		}
		if ok {
			section += part.Text
		}
	}

	return section, ok
}

// Anchor returns the anchor that GitHub and the site give to a heading.
func Anchor(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}
