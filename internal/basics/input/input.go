// Package input lets a signal end the wait for standard input, a pipe or a terminal.
//
// posnet handles signals, so that it can clean up. But neither a signal nor a context ends a system call that opens or
// reads a pipe. So that call runs in a goroutine, which stays behind until the process exits.
package input

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
)

// ErrInterrupted ends a wait for input.
var ErrInterrupted = errors.New("interrupted while waiting for input")

// interrupted is closed at the first signal. Like that signal, it belongs to the whole process, so the parsers of files need
// no context.
var (
	interrupted = make(chan struct{})
	interrupt   = sync.OnceFunc(func() { close(interrupted) })
)

// Interrupt ends all present and future waits for input. A program calls it at its first signal.
func Interrupt() { interrupt() }

// Await returns the result of a function that waits for input, unless ctx ends or Interrupt is called first.
func Await[T any](ctx context.Context, read func() (T, error)) (T, error) {
	var value, none T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = read()
		done <- err
	}()

	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
	case <-interrupted:
	}
	return none, ErrInterrupted
}

// ReadFile opens a file, and passes it to read. It can be interrupted unless the file is a regular one, which a program may
// still need while it cleans up.
func ReadFile(path string, read func(io.Reader) ([]byte, error)) ([]byte, error) {
	openAndRead := func() ([]byte, error) {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()

		return read(file)
	}

	if info, err := os.Stat(path); err != nil || info.Mode().IsRegular() {
		return openAndRead()
	}
	return Await(context.Background(), openAndRead)
}

// ReadStdin is like ReadFile for standard input.
func ReadStdin(read func(io.Reader) ([]byte, error)) ([]byte, error) {
	return Await(context.Background(), func() ([]byte, error) { return read(os.Stdin) })
}
