package manual_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The tests reach all files through these prefixes. TestMain must not change the directory instead: the test cache would
// not see that, and would miss a changed page.
const (
	repositoryDir = "../../"
	docsDir       = repositoryDir + "docs/"
)

// repositoryFiles returns the files of the repository that have one of the extensions, without build output and
// test data. Their paths are relative to this directory.
func repositoryFiles(t *testing.T, extensions ...string) []string {
	t.Helper()

	var files []string
	err := filepath.WalkDir(repositoryDir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case os.IsNotExist(err): // another test has deleted a file of its own
			return nil
		case err != nil:
			return err
		case entry.IsDir() && isSkippedDir(entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular() && slices.Contains(extensions, filepath.Ext(path)):
			files = append(files, filepath.ToSlash(path))
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found no files with the extensions %v: %v", extensions, err)
	}

	return files
}

func isSkippedDir(name string) bool {
	isHidden := strings.HasPrefix(name, ".") && !slices.Contains([]string{"..", ".ci", ".github"}, name)
	return isHidden || slices.Contains([]string{"bin", "dist", "node_modules", "testdata"}, name)
}

func readText(t *testing.T, path string) string {
	t.Helper()

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}
