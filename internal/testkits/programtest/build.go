// Package programtest builds the posnet program for tests, and runs it.
package programtest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const importPath = "github.com/posnet/posnet/cmd/posnet"

// Main runs the tests with the posnet program of this tree at the beginning of the PATH, and exits. The cached result
// of each test depends on the program's sources.
func Main(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}

	os.Exit(code)
}

func run(m *testing.M) (exitCode int, err error) {
	dir, err := os.MkdirTemp("", "posnet-program-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover does not fail the tests

	if err := errors.Join(write(dir), prependToPath(dir)); err != nil {
		return 0, err
	}
	return suitetest.RunWithProgram(m, importPath)
}

// Install is like Build, and puts dir at the beginning of the PATH.
func Install(dir string) error {
	if _, err := Build(dir); err != nil {
		return err
	}

	return prependToPath(dir)
}

func prependToPath(dir string) error {
	return os.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// Build writes the program to dir, and returns its path. The cached result of the calling test depends on the program's
// sources. Do not use dir as a Home: the key store needs a directory with the program's name.
func Build(dir string) (string, error) {
	if err := suitetest.DependOnProgram(importPath); err != nil {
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
