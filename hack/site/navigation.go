package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// entry is a line of the navigation: the heading of a group, or a page.
type entry struct {
	title  string
	source string // path of the page in the repository, or "" for a heading
}

// entryLine matches a heading of the third level, or a list item that begins with a link into docs.
var entryLine = regexp.MustCompile(`(?m)^(?:### (.+)|- \[(.+?)\]\((docs/[^)]+)\).*)$`)

// readNavigation returns the groups and pages that a README lists.
func readNavigation(readme string) ([]entry, error) {
	text, err := os.ReadFile(readme)
	if err != nil {
		return nil, err
	}

	var entries []entry
	for _, match := range entryLine.FindAllStringSubmatch(string(text), -1) {
		entries = append(entries, entry{title: match[1] + match[2], source: match[3]})
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("%s lists no pages: add them as list items below headings of the third level", readme)
	}

	return entries, nil
}

// writeNavigation writes the entries of a README that are no page of its language: headings, and links to English
// pages. It adds the positions of the other entries to weights, by source.
func writeNavigation(dir string, readme page, weights map[string]int) error {
	entries, err := readNavigation(readme.source)
	if err != nil {
		return err
	}

	for i, e := range entries {
		weight := i + 1 // Hugo sorts pages with the weight 0 last
		front := fmt.Sprintf("---\ntitle: %q\nweight: %d\nexcludeSearch: true\n", e.title, weight)

		switch target := newPage(e.source); {
		case e.source == "":
			front += "sidebar: {separator: true}\nbuild: {render: never}\n"
		case target.language != readme.language:
			front += fmt.Sprintf("url: %q\nbuild: {render: link}\n", target.url())
		default:
			weights[e.source] = weight
			continue
		}

		placeholder := page{language: readme.language, name: fmt.Sprintf("entry-%d", weight)}
		if err := os.WriteFile(placeholder.file(dir), []byte(front+"---\n"), 0o644); err != nil {
			return err
		}
	}

	return nil
}

// file returns the path from which Hugo reads the page.
func (p page) file(dir string) string {
	name := p.name
	if name == "" {
		name = "_index"
	}

	return filepath.Join(dir, strings.TrimSuffix(name+"."+p.language, ".")+".md")
}
