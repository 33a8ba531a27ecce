package suitetest

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const module = "github.com/posnet/posnet"

// outputDirs are the directories that make and npm write. No test reads a source from them.
var outputDirs = []string{"bin", "dist", "node_modules"}

// Root returns the top directory of the repository.
var Root = sync.OnceValues(func() (string, error) {
	list := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", module) // unlike runtime.Caller, it works with -trimpath
	out, err := list.Output()
	if err != nil {
		return "", fmt.Errorf("find the directory of the module %s: %w", module, err)
	}
	return strings.TrimSpace(string(out)), nil
})

// DependOnSources makes the cached result of a test depend on every file of the repository. A test needs it if
// another program reads sources for it, such as the compiler, Helm or Node: the test cache does not see that.
//
// It has no effect in a nested module, because the cache ignores files outside the module of a test. The suite runs
// those modules without the cache.
func DependOnSources(t testing.TB) {
	t.Helper()

	if err := StatSources(); err != nil {
		t.Fatal(err)
	}
}

// StatSources is DependOnSources for a helper that has no testing.TB.
func StatSources() error {
	root, err := Root()
	if err != nil {
		return err
	}

	// The cache records the size and the time of each entry of a directory that the test opens.
	// With the separator, WalkDir also enters a root that is a symbolic link.
	root += string(filepath.Separator)
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case os.IsNotExist(err): // another test has deleted a file of its own
			return nil
		case err != nil:
			return err
		case entry.IsDir() && path != root && !hasSources(entry.Name()):
			return filepath.SkipDir
		}
		return nil
	})
}

// preventCaching keeps the result of the running package out of the test cache. The cache stores no result of a test
// that has opened a file of the module which may still change, such as one with a time in the future.
func preventCaching() error {
	root, err := Root()
	if err != nil {
		return err
	}

	dir := filepath.Join(root, "bin")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	path := filepath.Join(dir, ".uncached")
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()

	return os.Chtimes(path, time.Time{}, time.Now().Add(24*time.Hour))
}

func hasSources(dir string) bool {
	return !strings.HasPrefix(dir, ".") && !slices.Contains(outputDirs, dir)
}
