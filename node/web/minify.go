package web

import (
	"path"
	"regexp"

	"github.com/tdewolff/minify/v2"
	"github.com/tdewolff/minify/v2/css"
	"github.com/tdewolff/minify/v2/js"
	"github.com/tdewolff/minify/v2/json"
)

var (
	minifiers   = map[string]minify.MinifierFunc{".js": js.Minify, ".css": css.Minify, ".json": json.Minify}
	indentation = regexp.MustCompile(`(?m)^ +`)
)

// minified returns a file as the node serves it. The minifier keeps template strings as they are, so their
// indentation is removed first: no line of a template may depend on it.
func minified(name string, source []byte) ([]byte, error) {
	extension := path.Ext(name)
	minifier := minifiers[extension]
	if minifier == nil || name == "vendor.js" { // already minified, and its comments are licenses
		return source, nil
	}

	m := minify.New()
	m.AddFunc(extension, minifier)

	return m.Bytes(extension, indentation.ReplaceAll(source, nil))
}
