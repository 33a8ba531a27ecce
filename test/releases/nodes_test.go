package releases_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func currentNode(t *testing.T) string {
	root, err := suitetest.Root()
	check(t, err)

	return buildNode(t, root)
}

func releasedNode(t *testing.T, commit string) string {
	return buildNode(t, releasetest.Source(t, commit))
}

func buildNode(t *testing.T, source string) string {
	path := filepath.Join(t.TempDir(), "node")
	programtest.Program{Path: "go", Dir: source}.MustRun(t, "build", "-trimpath", "-o", path, "./cmd/node")

	return path
}

// switchable returns the path of a program, and a function that sets what it runs at its next start.
func switchable(t *testing.T, first string) (path string, use func(program string)) {
	path = filepath.Join(t.TempDir(), "node")
	use = func(program string) {
		check(t, os.WriteFile(path, fmt.Appendf(nil, "#!/bin/sh\nexec %q \"$@\"\n", program), 0o700))
	}

	use(first)
	return path, use
}
