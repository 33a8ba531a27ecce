package main

import (
	"context"
	"encoding/json"
	"fmt"
	"go/build"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// mutant is a change of one operator or keyword.
type mutant struct {
	Path   string `json:"-"` // relative to the module
	Line   int    `json:"line"`
	Column int    `json:"column"`
	Kind   string `json:"type"`
}

// replacements has the changes of Gremlins, whose report names only their kinds.
var replacements = map[string]map[string]string{
	"ARITHMETIC_BASE":       {"+": "-", "-": "+", "*": "/", "/": "*", "%": "*"},
	"CONDITIONALS_BOUNDARY": {"<": "<=", "<=": "<", ">": ">=", ">=": ">"},
	"CONDITIONALS_NEGATION": {"==": "!=", "!=": "==", "<": ">=", "<=": ">", ">": "<=", ">=": "<"},
	"INCREMENT_DECREMENT":   {"++": "--", "--": "++"},
	"INVERT_ASSIGNMENTS":    {"+=": "-=", "-=": "+=", "*=": "/=", "/=": "*=", "%=": "*="},
	"INVERT_LOGICAL":        {"&&": "||", "||": "&&"},
	"INVERT_LOOPCTRL":       {"break": "continue", "continue": "break"},
}

// apply returns the changed source, and a description that begins with the position.
func (m mutant) apply(source []byte) (changed []byte, description string, err error) {
	file := token.NewFileSet().AddFile(m.Path, -1, len(source))
	var tokens scanner.Scanner
	tokens.Init(file, source, nil, 0)

	place := fmt.Sprintf("%s:%d:%d", m.Path, m.Line, m.Column)
	for {
		pos, kind, _ := tokens.Scan()
		if kind == token.EOF {
			return nil, "", fmt.Errorf("%s has no operator for %s: do not edit the source during the run", place, m.Kind)
		}

		at := file.Position(pos)
		old := kind.String()
		replacement, isKnown := replacements[m.Kind][old]
		if isKnown && at.Line == m.Line && at.Column == m.Column {
			changed = slices.Concat(source[:at.Offset], []byte(replacement), source[at.Offset+len(old):])
			return changed, fmt.Sprintf("%s: %s instead of %s", place, replacement, old), nil
		}
	}
}

// listMutants returns the mutants that Gremlins finds in packages or files, by directory. Gremlins does not run them,
// because it cannot draw a sample, and counts a mutant that does not compile as caught.
//
// It sees a copy of the sources below testdata. There it neither measures their coverage, nor copies the repository.
func listMutants(ctx context.Context, gremlins string, paths []string) (map[string][]mutant, error) {
	dir, err := os.MkdirTemp("", "posnet-gremlins-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover temporary directory does not fail the run

	if err := copySources(paths, dir); err != nil {
		return nil, err
	}

	cmd := job{dir: dir}.command(ctx, gremlins, "unleash", "--dry-run", "--output=report.json",
		"--invert-assignments", "--invert-logical", "--invert-loopctrl", "--invert-negatives=false")
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s: %w: %s", gremlins, err, out)
	}

	report, err := os.ReadFile(filepath.Join(dir, "report.json"))
	if err != nil {
		return nil, err
	}
	return readMutants(report)
}

// copySources writes an empty module to dir, with the packages or files below its testdata.
func copySources(paths []string, dir string) error {
	files := map[string][]byte{"go.mod": []byte("module sources\n"), "doc.go": []byte("package sources\n")}
	for _, path := range paths {
		names, err := sourceFiles(path)
		if err != nil {
			return fmt.Errorf("%w: name a package or one of its files, such as node/ledger", err)
		}

		for _, name := range names {
			if files[filepath.Join("testdata", name)], err = os.ReadFile(name); err != nil {
				return err
			}
		}
	}

	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// sourceFiles returns the files of a package, or the one file that the path names.
func sourceFiles(path string) (names []string, err error) {
	if packageOf(path) != path {
		return []string{path}, nil
	}

	p, err := build.ImportDir(path, 0)
	if err != nil {
		return nil, err
	}
	for _, name := range p.GoFiles {
		names = append(names, filepath.Join(path, name))
	}
	return names, nil
}

// packageOf returns the directory of a source file. It returns a directory unchanged.
func packageOf(path string) string {
	if filepath.Ext(path) == ".go" {
		return filepath.Dir(path)
	}
	return path
}

// readMutants reads the report of Gremlins.
func readMutants(text []byte) (map[string][]mutant, error) {
	var report struct {
		Files []struct {
			Name    string   `json:"file_name"`
			Mutants []mutant `json:"mutations"`
		} `json:"files"`
	}
	if err := json.Unmarshal(text, &report); err != nil {
		return nil, fmt.Errorf("read the report of Gremlins: %w", err)
	}

	byPackage := map[string][]mutant{}
	for _, file := range report.Files {
		path := strings.TrimPrefix(file.Name, "testdata/")
		dir := filepath.Dir(path)
		for _, m := range file.Mutants {
			m.Path = path
			byPackage[dir] = append(byPackage[dir], m)
		}
	}
	return byPackage, nil
}
