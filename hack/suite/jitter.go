package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeJitterOverlay writes an overlay for the go command to dir, and returns its path. In it, the packages of the
// module at moduleDir call internal/testkits/jitter wherever goroutines meet.
func writeJitterOverlay(moduleDir, dir string) (string, error) {
	paths, err := goFiles(moduleDir)
	if err != nil {
		return "", err
	}

	sources := map[string][]byte{}
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}

		changed, err := addJitter(path, source)
		if err != nil {
			return "", err
		}
		if changed != nil {
			sources[path] = changed
		}
	}

	return writeOverlay(dir, sources)
}

// goFiles returns the absolute paths of a module's Go files.
func goFiles(moduleDir string) ([]string, error) {
	moduleDir, err := filepath.Abs(moduleDir)
	if err != nil {
		return nil, err
	}

	var paths []string
	err = filepath.WalkDir(moduleDir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != moduleDir && !hasPackages(path):
			return filepath.SkipDir
		case filepath.Ext(path) == ".go":
			paths = append(paths, path)
		}
		return nil
	})

	return paths, err
}

// hasPackages reports whether a subdirectory can contain packages of its parent's module.
func hasPackages(dir string) bool {
	name := filepath.Base(dir)
	if strings.HasPrefix(name, ".") || name == "testdata" || name == "node_modules" {
		return false
	}

	_, err := os.Stat(filepath.Join(dir, "go.mod"))
	return err != nil
}

// addJitter returns the source with pauses, or nil if it needs none. All code keeps its line.
func addJitter(path string, source []byte) ([]byte, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	edits := insertions{files: files}
	ast.Inspect(file, func(node ast.Node) bool {
		if body := goroutineBody(node); body != nil {
			edits.add(body.Pos(), fmt.Sprintf("jitter_.Late(%d, ", edits.site(body)))
			edits.add(body.End(), ")")
		}

		for _, statement := range statements(node) {
			if synchronizes(statement) {
				edits.add(statement.Pos(), fmt.Sprintf("jitter_.Pause(%d); ", edits.site(statement)))
			}
		}
		return true
	})
	if len(edits.list) == 0 {
		return nil, nil
	}

	edits.add(file.Name.End(), `; import jitter_ "`+module+`internal/testkits/jitter"`)
	return edits.apply(source), nil
}

// goroutineBody returns the function that node runs in a new goroutine, or nil.
func goroutineBody(node ast.Node) ast.Expr {
	switch node := node.(type) {
	case *ast.GoStmt:
		return node.Call.Fun
	case *ast.CallExpr:
		if name := selectedName(node); len(node.Args) > 0 && (name == "Go" || name == "AfterFunc") {
			return node.Args[len(node.Args)-1]
		}
	}
	return nil
}

func statements(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	}
	return nil
}

func synchronizes(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.SelectStmt, *ast.SendStmt:
		return true
	case *ast.ExprStmt:
		call, ok := statement.X.(*ast.CallExpr)
		return ok && (selectedName(call) == "Lock" || selectedName(call) == "RLock")
	}
	return false
}

// selectedName returns f for a call of x.f.
func selectedName(call *ast.CallExpr) string {
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		return selector.Sel.Name
	}
	return ""
}

// insertions are changes to the text of one file.
type insertions struct {
	files *token.FileSet
	list  []insertion
}

type insertion struct {
	offset int
	text   string
}

func (s *insertions) add(at token.Pos, text string) {
	s.list = append(s.list, insertion{s.files.Position(at).Offset, text})
}

// site does not depend on the directory, so that all checkouts share the build cache.
func (s *insertions) site(node ast.Node) uint16 {
	position := s.files.Position(node.Pos())
	return uint16(crc32.ChecksumIEEE(fmt.Append(nil, filepath.Base(position.Filename), position.Offset)))
}

func (s *insertions) apply(source []byte) []byte {
	slices.SortStableFunc(s.list, func(a, b insertion) int { return cmp.Compare(a.offset, b.offset) })

	var changed []byte
	copied := 0
	for _, next := range s.list {
		changed = append(changed, source[copied:next.offset]...)
		changed = append(changed, next.text...)
		copied = next.offset
	}

	return append(changed, source[copied:]...)
}
