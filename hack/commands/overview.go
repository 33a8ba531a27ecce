package main

import (
	"path"
	"strings"

	"github.com/posnet/posnet/internal/basics/markdown"
)

const (
	readmeFile = "README.md"
	// overviewFile is the README in "posnet manual". The package docs cannot embed a file outside its directory.
	overviewFile = "docs/overview.md"

	overviewHeader = `<!-- Written by "make manifests" from the README. -->

# Overview
`
)

// overview returns the README as a page of the manual, with its own title, and with links that work from docs.
func overview(readme string) string {
	_, body, _ := strings.Cut(readme, "\n") // the first line is the title

	return overviewHeader + markdown.Relink(readmeFile, body, func(linked string) (string, bool) {
		if page, ok := strings.CutPrefix(linked, "docs/"); ok {
			return page, true
		}
		return path.Join("..", linked), true
	})
}
