// Package secondtier moves all tests of a package to the second tier. The package imports it in its file tier_test.go:
//
//	import _ "github.com/posnet/posnet/internal/testkits/secondtier"
//
// That import is the only record of the tier. hack/suite finds it with "go list", and does not even compile the package
// for "make test". Under a plain "go test", the package skips itself, unless the command selects tests, as -run does.
package secondtier

import (
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// noTests is the line after which "go test" adds "[no tests to run]" to its "ok".
const noTests = "testing: warning: no tests to run"

// init runs before TestMain, which may build programs. The test cache does not keep the result of a binary that ends
// this early, so a skipped package never counts as one that has passed.
func init() {
	args := os.Args[1:]

	// Only the go command passes this flag. Some tests start their own binary as a node or as the posnet command.
	isGoTest := slices.Contains(args, "-test.paniconexit0")
	isRequested := os.Getenv(suitetest.FullVariable) != "" || slices.ContainsFunc(args, isRequest)
	if !isGoTest || isRequested {
		return
	}

	fmt.Fprintf(visibleOutput(args), "skipped as slow, run it with: %s=1 go test -timeout 45m %s\n", suitetest.FullVariable, testedPackage())
	fmt.Println(noTests)
	os.Exit(0)
}

// isRequest reports whether an argument selects tests, or is meant for those of this package, as -update is.
func isRequest(arg string) bool {
	name, _, _ := strings.Cut(arg, "=")

	return !strings.HasPrefix(name, "-test.") || slices.Contains([]string{"-test.run", "-test.list", "-test.bench", "-test.fuzz"}, name)
}

// visibleOutput prefers the terminal, because "go test ./..." hides the output of a package that passes, except with -v.
func visibleOutput(args []string) io.Writer {
	if slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-test.v=") }) {
		return os.Stdout
	}

	terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0)
	if err != nil {
		return os.Stdout
	}
	return terminal
}

// testedPackage returns the import path, which works in any directory of the module.
func testedPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "."
	}

	return strings.TrimSuffix(info.Path, ".test")
}
