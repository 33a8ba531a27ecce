package suitetest

import (
	"errors"
	"flag"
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

// DependOnSources makes the cached result of a test depend on the files below some directories, which are relative
// to Root. Without any, it depends on the whole repository. A test needs it if another program reads sources for it,
// such as Helm or Node: the test cache does not see that.
//
// It has no effect in a nested module, because the cache ignores files outside the module of a test. The suite runs
// those modules without the cache.
func DependOnSources(t testing.TB, dirs ...string) {
	t.Helper()

	root, err := Root()
	if err != nil {
		t.Fatal(err)
	}

	if len(dirs) == 0 {
		dirs = []string{"."}
	}
	for _, dir := range dirs {
		if err := openDirectories(filepath.Join(root, dir)); err != nil {
			t.Fatal(err)
		}
	}
}

// openDirectories opens top and the directories below it. The cache records the size and the time of their entries.
func openDirectories(top string) error {
	top += string(filepath.Separator) // so that WalkDir also enters a symbolic link

	return filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case path == top:
			return err
		case os.IsNotExist(err): // another test has deleted a file of its own
			return nil
		case err != nil:
			return err
		case entry.IsDir() && !hasSources(entry.Name()):
			return filepath.SkipDir
		}
		return nil
	})
}

// DependOnProgram makes the cached result of the running test depend on the directories from which a package and
// its imports are compiled, and on the versions of the libraries.
func DependOnProgram(importPath string, tags ...string) error {
	paths, err := listSources(importPath, tags)
	if err != nil {
		return err
	}

	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return err
		}
	}
	return nil
}

// RunWithProgram is m.Run for a TestMain that builds a program. The cached result depends on that program as with
// DependOnProgram, whichever tests are selected.
//
// The go command learns the inputs of a test from a log, which package testing writes only during m.Run. So this
// function appends the sources to that log afterwards, with the line that os.Stat would have caused.
func RunWithProgram(m *testing.M, importPath string) (exitCode int, err error) {
	exitCode = m.Run()

	logPath := flag.Lookup("test.testlogfile").Value.String()
	if isCacheable := logPath != "" && exitCode == 0; !isCacheable {
		return exitCode, nil
	}

	paths, err := listSources(importPath, nil)
	if err != nil {
		return exitCode, err
	}
	log, err := os.OpenFile(logPath, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return exitCode, err
	}

	_, err = log.WriteString("stat " + strings.Join(paths, "\nstat ") + "\n")
	return exitCode, errors.Join(err, log.Close())
}

// listSources returns the files of this module from which a package and its imports are compiled. It adds their
// directories, whose times change with a new file.
func listSources(importPath string, tags []string) ([]string, error) {
	const sources = `{{if and .Module .Module.Main}}{{.Module.GoMod}}
{{range .GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

	list := exec.Command("go", "list", "-e", "-deps", "-tags", strings.Join(tags, ","), "-f", sources, importPath)
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the sources of %s: %w", importPath, err)
	}

	var paths []string
	for line := range strings.Lines(string(out)) {
		file := strings.TrimSpace(line)
		paths = append(paths, file)
		if filepath.Base(file) != "go.mod" {
			paths = append(paths, filepath.Dir(file))
		}
	}
	return paths, nil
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
