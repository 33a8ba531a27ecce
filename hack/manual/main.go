// Command manual writes the manual for a package, with the files that it links. It runs in the root of the repository:
//
//	manual archive DIRECTORY   # the manual and the READMEs of an archive
//	manual npm DIRECTORY       # the guide of the JavaScript client as README.md, and manual/
//	manual wheel DIRECTORY     # the guide of the Python client as README.md, and src/posnet/manual/
//
// The files keep their paths, so that the commands of the manual find them.
package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/internal/basics/markdown"
)

// layout says where a kind of package has its manual.
type layout struct {
	readmes   map[string]string // the names at the top of DIRECTORY, by their source in the repository
	dir       string            // of the manual, in DIRECTORY
	installed string            // leads from an installed README to the manual
}

var layouts = map[string]layout{
	"archive": {
		readmes:   map[string]string{"hack/manual/archive/README.md": "README.md", "hack/manual/archive/README.zh-CN.md": "README.zh-CN.md"},
		dir:       ".",
		installed: ".",
	},
	"npm": {
		readmes:   map[string]string{"docs/javascript-client.md": "README.md"},
		dir:       "manual",
		installed: "manual",
	},
	"wheel": {
		readmes:   map[string]string{"docs/python-client.md": "README.md"},
		dir:       "src/posnet/manual",
		installed: "../posnet/manual", // from NAME.dist-info/METADATA
	},
}

// unlinked matches what each manual has even without a link, because commands and comments name it.
var unlinked = []string{
	"LICENSE", "docs/*.md", "config/samples/*.yaml", "config/samples/*/*.yaml",
	"examples/shop/*.yaml", "examples/shop/package.json", "examples/shop/tsconfig.json", "examples/shop/src/*.ts",
}

// withheld are never in a package. Students get the packages, and the READMEs of the repository need a clone.
var withheld = []string{"examples/lab/solution.py", "README.md", "README.zh-CN.md", "CONTRIBUTING.md", "test/README.md"}

func main() {
	if len(os.Args) != 3 || len(layouts[os.Args[1]].readmes) == 0 {
		fmt.Fprintln(os.Stderr, "usage: manual archive|npm|wheel DIRECTORY")
		os.Exit(2)
	}

	if err := layouts[os.Args[1]].write(os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "manual:", err)
		os.Exit(1)
	}
}

func (l layout) write(dir string) error {
	var files fileSet
	for _, pattern := range unlinked {
		matches, _ := filepath.Glob(pattern) // the patterns are valid
		for _, file := range matches {
			files.add(filepath.ToSlash(file))
		}
	}

	for readme, name := range l.readmes {
		locate := func(linked string) (string, bool) {
			if translation, ok := l.readmes[linked]; ok {
				return translation, true
			}
			return path.Join(l.installed, linked), files.add(linked)
		}
		if err := copyFile(readme, filepath.Join(dir, name), locate); err != nil {
			return err
		}
	}

	for i := 0; i < len(files); i++ { // each page adds what it links
		file := files[i]
		locate := func(linked string) (string, bool) {
			target, err := filepath.Rel(path.Dir(file), linked)
			return filepath.ToSlash(target), err == nil && files.add(linked)
		}
		if err := copyFile(file, filepath.Join(dir, l.dir, file), locate); err != nil {
			return err
		}
	}

	return nil
}

// fileSet has paths from the root of the repository, in the order in which they were added.
type fileSet []string

// add reports whether a package may contain a file. Go files stay out: "go test ./..." would find them in a user's node_modules.
func (s *fileSet) add(file string) bool {
	if info, err := os.Stat(file); err != nil || info.IsDir() { // test/manual reports dead links
		return false
	}

	isHidden := path.Base(file)[0] == '.' || file[0] == '.' // npm omits some of these
	if isHidden || path.Ext(file) == ".go" || slices.Contains(withheld, file) {
		return false
	}

	if !slices.Contains(*s, file) {
		*s = append(*s, file)
	}
	return true
}

// copyFile passes the links of a page to locate: see markdown.Relink.
func copyFile(source, target string, locate func(string) (string, bool)) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	if path.Ext(source) == ".md" {
		content = []byte(markdown.Relink(source, string(content), locate))
	}

	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	return os.WriteFile(target, content, 0o644)
}
