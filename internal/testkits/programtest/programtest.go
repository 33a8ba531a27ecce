// Package programtest builds the posnet program for the tests of a package.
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

	return os.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}
