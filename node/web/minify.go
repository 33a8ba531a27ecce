package web

import (
	"encoding/json"
	"io"
	"path"
	"regexp"

	"github.com/tdewolff/minify/v2"
	"github.com/tdewolff/minify/v2/css"
	"github.com/tdewolff/minify/v2/js"
)

var (
	minifiers   = map[string]minify.MinifierFunc{".js": js.Minify, ".css": css.Minify, ".json": minifyTexts}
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

// minifyTexts also sorts the texts by their keys, which compresses better.
func minifyTexts(_ *minify.M, w io.Writer, r io.Reader, _ map[string]string) error {
	var texts map[string]string
	if err := json.NewDecoder(r).Decode(&texts); err != nil {
		return err
	}

	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)

	return encoder.Encode(texts)
}
