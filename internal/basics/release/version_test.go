package release_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	root   = "../../.."
	number = `v?(\d+\.\d+\.\d+)`
)

// mentions match the version in the names of the image and of the files of a release, and in labels.
var mentions = regexp.MustCompile(`(?:` + strings.Join([]string{
	`posnet/posnet:`,
	`posnet[-_]client[-@]`,
	`posnet-(?:linux|darwin|win32)-\w+-`,
	`posnet[-_]`,
	`app\.kubernetes\.io/version: "?`,
}, "|") + `)` + number)

// declarations match the version in the files that must state it.
var declarations = map[string][]string{
	"charts/posnet/Chart.yaml":       {`(?m)^version: (\S+)`, `(?m)^appVersion: (\S+)`},
	"config/manager/deployment.yaml": {`image: posnet/posnet:(\S+)`},
	"client/python/pyproject.toml":   {`(?m)^version = "(.+)"`},
	"CHANGELOG.md":                   {`(?m)^## (\S+)`},
}

func TestDeclarations(t *testing.T) {
	for path, patterns := range declarations {
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}

		for _, pattern := range patterns {
			match := regexp.MustCompile(pattern).FindStringSubmatch(string(text))
			if match == nil || match[1] != release.Version {
				t.Errorf("%s: the first match of %s is %q, want version %s", path, pattern, match, release.Version)
			}
		}
	}
}

// TestMentions finds other versions in manifests, documents and code.
func TestMentions(t *testing.T) {
	tree := os.DirFS(root)
	err := fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && isSkippedDir(entry.Name()):
			return fs.SkipDir
		case !entry.Type().IsRegular() || namesOtherVersions(path):
			return nil
		}

		text, err := fs.ReadFile(tree, path)
		for line := range strings.Lines(string(text)) {
			if !strings.Contains(line, "posnet") && !strings.Contains(line, "/version") {
				continue // the pattern is slow
			}
			for _, match := range mentions.FindAllStringSubmatch(line, -1) {
				if match[1] != release.Version {
					t.Errorf("%s has %s, want version %s", path, match[0], release.Version)
				}
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// isSkippedDir reports whether a directory has build output, state or the files of earlier releases.
func isSkippedDir(name string) bool {
	isHidden := strings.HasPrefix(name, ".") && !slices.Contains([]string{".", ".ci", ".github"}, name)
	return isHidden || slices.Contains([]string{"bin", "dist", "node_modules", "testdata"}, name)
}

// namesOtherVersions reports whether a file describes earlier releases, or can invent versions as a test does.
func namesOtherVersions(path string) bool {
	return path == "CHANGELOG.md" || path == "docs/reference/releases.md" || strings.HasSuffix(path, "_test.go")
}

// TestPrograms builds each program without flags for the linker, as go install does.
func TestPrograms(t *testing.T) {
	suitetest.DependOnSources(t)

	programs, err := os.ReadDir(filepath.Join(root, "cmd"))
	if err != nil {
		t.Fatal(err)
	}

	for _, program := range programs {
		t.Run(program.Name(), func(t *testing.T) {
			path, err := processes.Build(t.Context(), program.Name(), t.TempDir())
			if err != nil {
				t.Fatal(err)
			}

			out, err := exec.CommandContext(t.Context(), path, "--version").CombinedOutput()
			if err != nil || !slices.Contains(strings.Fields(string(out)), release.Version) {
				t.Errorf("--version prints %q with the error %v, want version %s", out, err, release.Version)
			}
		})
	}
}
