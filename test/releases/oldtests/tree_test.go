package oldtests_test

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

const nodeModules = "hack/page/node_modules"

// situationsDir has the table for which the testdata of each test helper needs a suite. A release has none for a later row.
const situationsDir = "internal/testkits/runnertest"

// isTestFile reports whether a file comes from the release. The name is relative to the root, with slashes.
func isTestFile(name string) bool {
	isBelow := func(dir string) bool { return strings.HasPrefix(name, dir+"/") }

	// Such a file has no tests. It gives other tests access to private names, so it must match today's code.
	if path.Base(name) == "export_test.go" {
		return false
	}

	isGoTest := strings.HasSuffix(name, "_test.go") && slices.Contains(suites, path.Dir(name))
	isTestdata := slices.ContainsFunc(suites, func(dir string) bool { return isBelow(dir + "/testdata") })

	return isGoTest || isTestdata || isBelow(pytestDir) || isBelow(situationsDir)
}

// copyWithoutTests returns a copy of the work tree, including uncommitted changes, without the files of isTestFile.
func copyWithoutTests(t *testing.T, root string) string {
	git := programtest.Program{Path: "git", Dir: root}
	names := git.MustRun(t, "ls-files", "-z", "--cached", "--others", "--exclude-standard")

	tree := t.TempDir()
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		if isTestFile(name) {
			continue
		}

		// Git lists a deleted file until the deletion is staged.
		if err := copyFile(root, tree, name); !os.IsNotExist(err) {
			check(t, err)
		}
	}

	check(t, os.Symlink(filepath.Join(root, nodeModules), filepath.Join(tree, nodeModules)))
	return tree
}

// copyTests adds the files of isTestFile from the source of a release.
func copyTests(t *testing.T, source, tree string) {
	check(t, fs.WalkDir(os.DirFS(source), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !isTestFile(name) {
			return err
		}
		return copyFile(source, tree, name)
	}))
}

func copyFile(from, to, name string) error {
	source, target := filepath.Join(from, name), filepath.Join(to, name)

	info, err := os.Stat(source)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	return os.WriteFile(target, content, info.Mode())
}
