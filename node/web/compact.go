package web

import (
	"path"
	"strings"
)

// compact removes the indentation of scripts and styles, and the comments with which lines begin. Line numbers
// stay, so that errors in a browser point to the source. It does not parse strings: no line of a template string
// may depend on its indentation or look like a comment.
func compact(name string, source []byte) []byte {
	isCode := path.Ext(name) == ".js" || path.Ext(name) == ".css"
	if !isCode || name == "vendor.js" { // already minified, and its comments are licenses
		return source
	}

	lines := strings.Split(string(source), "\n")
	inComment := false

	for i, line := range lines {
		line = strings.TrimLeft(line, " ")

		switch {
		case inComment || strings.HasPrefix(line, "/*"):
			_, rest, ended := strings.Cut(line, "*/")
			line = rest
			inComment = !ended
		case strings.HasPrefix(line, "//"):
			line = ""
		}

		lines[i] = line
	}

	return []byte(strings.Join(lines, "\n"))
}
