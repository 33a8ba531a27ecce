// Package programtest builds the posnet program for tests, and runs it.
package programtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// Main runs the tests with the posnet program of this tree at the beginning of the PATH, and exits.
func Main(m *testing.M) {
	dir, err := os.MkdirTemp("", "posnet-program-")
	if err == nil {
		err = Install(dir)
	}

	code := 1
	if err == nil {
		code = m.Run()
	} else {
		fmt.Fprintln(os.Stderr, err)
	}

	_ = os.RemoveAll(dir) // a leftover does not fail the tests
	os.Exit(code)
}

// Install writes the program to dir, and puts that at the beginning of the PATH. Tests that use it must call
// suitetest.DependOnSources.
func Install(dir string) error {
	if err := write(dir); err != nil {
		return err
	}

	return os.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// Build writes the program to dir, and returns its path. The cached result of the calling test depends on the program's
// sources. Do not use dir as a Home: the key store needs a directory with the program's name.
func Build(dir string) (string, error) {
	if err := suitetest.DependOnProgram("github.com/posnet/posnet/cmd/posnet"); err != nil {
		return "", err
	}

	return filepath.Join(dir, "posnet"), write(dir)
}

func write(dir string) error {
	root, err := suitetest.Root()
	if err != nil {
		return err
	}

	// Unlike go build, go run keeps the linked program in the build cache.
	build := exec.Command("go", "run", "-exec", "cp", "./cmd/posnet", filepath.Join(dir, "posnet"))
	if runtime.GOOS == "windows" {
		build = exec.Command("go", "build", "-o", dir, "./cmd/posnet")
	}
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the posnet program: %w: %s", err, out)
	}

	return nil
}
