package phrase

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// usedFormats returns the first arguments of all calls of Of in the packages of the lab and its report.
func usedFormats(t *testing.T) (formats []string) {
	inner, _ := filepath.Glob("../*/*.go")
	outer, _ := filepath.Glob("../*.go")
	pages, _ := filepath.Glob("../../testreport/*.go")

	for _, path := range slices.Concat(inner, outer, pages) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		for node := range ast.Preorder(file) {
			if call, ok := node.(*ast.CallExpr); ok && !strings.HasSuffix(path, "_test.go") {
				if function, ok := call.Fun.(*ast.SelectorExpr); ok && types.ExprString(function) == "phrase.Of" {
					formats = append(formats, literal(call.Args[0]))
				}
			}
		}
	}
	return formats
}

func literal(e ast.Expr) string {
	if sum, ok := e.(*ast.BinaryExpr); ok {
		return literal(sum.X) + literal(sum.Y)
	}

	text, _ := strconv.Unquote(e.(*ast.BasicLit).Value)
	return text
}

func TestAllIsTranslated(t *testing.T) {
	used := usedFormats(t)
	verb := regexp.MustCompile(`%(?:\[\d\])?[a-z]`)

	verbs := func(format string) (letters []string) {
		for _, found := range verb.FindAllString(format, -1) {
			letters = append(letters, found[len(found)-1:])
		}
		slices.Sort(letters)
		return letters
	}

	for _, format := range used {
		if translated := chinese[format]; translated == "" || !slices.Equal(verbs(format), verbs(translated)) {
			t.Errorf("chinese.go needs an entry with the same verbs for %#q", format)
		}
	}
	for format := range chinese {
		if !slices.Contains(used, format) {
			t.Errorf("chinese.go has the unused entry %#q", format)
		}
	}
}

func TestArgumentsAreTranslated(t *testing.T) {
	text := Of("the response is %s, expected an object", Of("a list"))

	if got := text.In(Chinese); got != "响应是列表，应为对象" {
		t.Errorf("got %q", got)
	}
	if got := text.String(); got != "the response is a list, expected an object" {
		t.Errorf("got %q", got)
	}
}

func TestParseLanguage(t *testing.T) {
	for tag, want := range map[string]Language{"zh": Chinese, "zh-CN": Chinese, "zh_CN.UTF-8": Chinese, "EN": English, "de": "", "": ""} {
		if got, ok := ParseLanguage(tag); ok != (want != "") || ok && got != want {
			t.Errorf("%q: got %q, %v", tag, got, ok)
		}
	}
}
