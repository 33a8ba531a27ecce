package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/testcommand"
	"github.com/posnet/posnet/internal/cli/usage"
)

const programName = "posnet"

// replayProgram returns the word with which the user's shell starts this program. The posnet of the PATH can be another
// build, and a failure under changed rules would pass with that one.
var replayProgram = sync.OnceValue(func() string {
	if isSameProgram(programName, os.Args[0]) {
		return programName
	}
	return shell.Words(os.Args[0])
})

func isSameProgram(a, b string) bool {
	find := func(name string) (os.FileInfo, error) {
		path, err := exec.LookPath(name)
		if err != nil {
			return nil, err
		}
		return os.Stat(path)
	}

	first, errA := find(a)
	second, errB := find(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}

// replayCommand returns the command that runs tests again on a laptop.
func replayCommand(files []string, c testCase, flags []string) string {
	program := replayProgram()
	if path := c.settings.program; path != "" {
		if expanded, err := usage.ExpandHome(path); err == nil { // the shell would not expand a quoted ~
			path = expanded
		}
		if filepath.Base(path) == path { // the shell would search the PATH
			path = "./" + path
		}
		program = shell.Words(filepath.ToSlash(path))
	}

	return program + " test " + ReplayArgs(files, c.command, flags)
}

// ReplayArgs returns the quoted arguments that run the tests of files again.
func ReplayArgs(files []string, command testcommand.Options, flags []string) string {
	var args []string
	for _, path := range files {
		if strings.ContainsAny(path, ",\"\n") { // the value of the flag is a line of CSV
			path = `"` + strings.ReplaceAll(path, `"`, `""`) + `"`
		}
		args = append(args, "-f", filepath.ToSlash(path))
	}

	return shell.Words(redact.Words(slices.Concat(args, flags, command.ReplayArgs()))...)
}

// repeatFlag returns the arguments that give a flag each of the values.
func repeatFlag(name string, values []string) (args []string) {
	for _, value := range values {
		args = append(args, name, value)
	}
	return args
}
