package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"regexp"
	"strconv"
)

const (
	// keysFile declares the keys of all labels and annotations.
	keysFile   = "api/v1alpha1/labels.go"
	keyFeature = "metadata key "
)

var (
	// keyStart matches a text that begins like a key, which includes a selector and a prefix.
	keyStart   = regexp.MustCompile(`^([a-z0-9-]+\.)*posnet\.dev/`)
	wholeKey   = regexp.MustCompile(keyStart.String() + `[\w.-]+$`)
	apiVersion = regexp.MustCompile(`^posnet\.dev/v\d+((alpha|beta)\d+)?$`)

	errKeyNotDeclared = errors.New("cannot guard a label or annotation: use a constant of " + keysFile)
)

// addMetadataKeys adds the keys of the labels and annotations below posnet.dev. It fails for a key in another file than keysFile,
// because that copy could change unnoticed.
func (f features) addMetadataKeys(source string) error {
	return walkProduct(source, func(path string, file *ast.File) error {
		for _, text := range stringLiterals(file) {
			switch {
			case !keyStart.MatchString(text), apiVersion.MatchString(text):
			case path != filepath.Join(source, keysFile):
				return fmt.Errorf("%q: %w", text, errKeyNotDeclared)
			case wholeKey.MatchString(text):
				f[keyFeature+text] = attributes{}
			}
		}
		return nil
	})
}

func stringLiterals(file *ast.File) (texts []string) {
	for n := range ast.Preorder(file) {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value) // the parser has accepted it
			texts = append(texts, text)
		}
	}
	return texts
}
