//go:build unix

package processgroup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// maxFirstLineBytes is as much of a script as macOS reads for its interpreter. Linux reads half of that.
const maxFirstLineBytes = 512

// startCommand is like command.Start, but returns an InterpreterError for a program whose interpreter is missing. The kernel reports
// that as if the program itself were missing.
func startCommand(command *exec.Cmd) error {
	path := command.Path
	if !filepath.IsAbs(path) {
		path = filepath.Join(command.Dir, path)
	}
	words, isReadable := readShebang(path)

	// A carriage return becomes a part of the interpreter's name. That also holds for the name that env looks up.
	endsWithName := len(words) == 1 || (len(words) == 2 && filepath.Base(words[0]) == "env")
	if endsWithName && strings.HasSuffix(words[len(words)-1], "\r") {
		return InterpreterError{command.Path, "its first line ends with a carriage return: save the script with the line ends of Unix (LF)"}
	}

	err := command.Start()
	switch {
	case !errors.Is(err, fs.ErrNotExist) || !isReadable:
		return err
	case len(words) == 0:
		return InterpreterError{command.Path, "its dynamic loader was not found: build the program for this system"}
	}

	problem := fmt.Sprintf("its interpreter %q was not found: install it, or correct the first line of the script", words[0])
	return InterpreterError{command.Path, problem}
}

// readShebang returns the words after the #! that begins a script. Other programs have none.
func readShebang(path string) (words []string, isReadable bool) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // to open a pipe can block forever
		return nil, false
	}

	file, err := os.Open(path)
	if err != nil {
		return nil, false
	}
	defer file.Close()

	head, err := io.ReadAll(io.LimitReader(file, maxFirstLineBytes))
	line, _, _ := strings.Cut(string(head), "\n")
	if rest, isScript := strings.CutPrefix(line, "#!"); isScript {
		words = strings.FieldsFunc(rest, func(r rune) bool { return r == ' ' || r == '\t' })
	}
	return words, err == nil
}
