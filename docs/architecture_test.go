package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func readArchitecture(t *testing.T) string {
	t.Helper()

	text, err := os.ReadFile("architecture.md")
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

// The page lists exactly those public packages below controllers that import no client of the API server.
func TestArchitecturePackagesWithoutCluster(t *testing.T) {
	suitetest.DependOnSources(t)

	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "../controllers/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	var want []string
	for line := range strings.Lines(string(out)) {
		name, imports, _ := strings.Cut(strings.TrimPrefix(line, "github.com/posnet/posnet/"), " ")
		hasClient := strings.Contains(imports, "k8s.io/client-go") || strings.Contains(imports, "/controller-runtime")
		if !hasClient && !strings.Contains(name, "/internal/") {
			want = append(want, name)
		}
	}

	_, section, _ := strings.Cut(readArchitecture(t), "# Packages that need no cluster\n")
	section, _, _ = strings.Cut(section, "\n#")
	listed := regexp.MustCompile(`controllers/\w+`).FindAllString(section, -1)

	slices.Sort(listed)
	slices.Sort(want)
	if len(want) == 0 || !slices.Equal(listed, want) {
		t.Errorf("architecture.md lists the packages %v, but these need no cluster: %v", listed, want)
	}
}

// Each word in code font is a path, or a name in one of the paths of its paragraph, row or step.
func TestArchitecturePaths(t *testing.T) {
	suitetest.DependOnSources(t)

	parts := strings.Split(readArchitecture(t), "```")
	var prose string
	for i, part := range parts {
		if i%2 == 0 {
			prose += part
			continue
		}

		for _, path := range regexp.MustCompile(`\w+(/\w+)+`).FindAllString(part, -1) {
			if _, err := os.Stat(filepath.Join("..", path)); err != nil {
				t.Errorf("a diagram in architecture.md names a missing path: %v", err)
			}
		}
	}

	for _, passage := range regexp.MustCompile(`\n(\n|\||\d+\. )`).Split(prose, -1) {
		var names, paths []string
		for _, span := range regexp.MustCompile("`[^`]+`").FindAllString(passage, -1) {
			word := strings.Trim(span, "`")
			if _, err := os.Stat(filepath.Join("..", word)); err == nil {
				paths = append(paths, word)
			} else if !strings.Contains(word, " ") { // not a command
				names = append(names, word)
			}
		}

		for _, name := range names {
			isIn := func(path string) bool { return sourceHasName(t, path, name) }
			if strings.ContainsAny(name, "/.") || !slices.ContainsFunc(paths, isIn) {
				t.Errorf("architecture.md names %s, which is neither a path nor a name in %v", name, paths)
			}
		}
	}
}

// sourceHasName reports whether a file, or a Go file of a directory, contains an identifier.
func sourceHasName(t *testing.T, path, name string) bool {
	t.Helper()

	pattern := filepath.Join("..", path)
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
