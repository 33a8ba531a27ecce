package test

import (
	"fmt"
	"io"
)

// Warn prints lines of printable text as warnings.
func Warn(errs io.Writer, lines ...string) {
	for _, line := range lines {
		fmt.Fprintln(errs, "Warning:", line)
	}
}

// distinctWriter omits what it has written before. Each combination would repeat the warnings about its files.
type distinctWriter struct {
	out       io.Writer
	isWritten map[string]bool
}

func newDistinctWriter(out io.Writer) distinctWriter { return distinctWriter{out, map[string]bool{}} }

func (w distinctWriter) Write(text []byte) (int, error) {
	if w.isWritten[string(text)] {
		return len(text), nil
	}

	w.isWritten[string(text)] = true
	return w.out.Write(text)
}
