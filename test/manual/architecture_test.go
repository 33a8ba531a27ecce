package manual_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// sourceGuides are the pages that explain the source. Their paths begin at the root of the repository.
var sourceGuides = []string{
	"docs/architecture.md", "node/README.md", "controllers/README.md", "internal/localnet/README.md", "internal/nettest/README.md",
}

func TestArchitecturePaths(t *testing.T) {
	suitetest.DependOnSources(t)

	for _, page := range sourceGuides {
		checkPaths(t, page)
	}
}

// checkPaths checks that each word in code font is a path, or a name in one of the paths of its paragraph, row or step.
func checkPaths(t *testing.T, page string) {
	t.Helper()

	prose, diagrams := manualtest.Read(t, repositoryDir+page).Split()
	for _, diagram := range diagrams {
		for _, path := range regexp.MustCompile(`\w+(/\w+)+`).FindAllString(diagram.Code, -1) {
			if _, err := os.Stat(filepath.Join(repositoryDir, path)); err != nil {
				t.Errorf("a diagram in %s names a missing path: %v", page, err)
			}
		}
	}

	for _, passage := range regexp.MustCompile(`\n(\n|\||\d+\. )`).Split(prose, -1) {
		var names, paths []string
		for _, span := range regexp.MustCompile("`[^`]+`").FindAllString(passage, -1) {
			word := strings.Trim(span, "`")
			if _, err := os.Stat(filepath.Join(repositoryDir, word)); err == nil {
				paths = append(paths, word)
			} else if !strings.Contains(word, " ") { // not a command
				names = append(names, word)
			}
		}

		for _, name := range names {
			isIn := func(path string) bool { return sourceHasName(t, path, name) }
			if strings.ContainsAny(name, "/.") || !slices.ContainsFunc(paths, isIn) {
				t.Errorf("%s names %s, which is neither a path nor a name in %v", page, name, paths)
			}
		}
	}
}

// sourceHasName reports whether a file, or a Go file of a directory, contains an identifier.
func sourceHasName(t *testing.T, path, name string) bool {
	t.Helper()

	pattern := filepath.Join(repositoryDir, path)
	if filepath.Ext(path) == "" {
		pattern = filepath.Join(pattern, "*.go")
	}
	files, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}

	identifier := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)

	return slices.ContainsFunc(files, func(file string) bool {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return identifier.Match(source)
	})
}
