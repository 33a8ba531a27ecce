//go:build unix

package processgroup

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// withAndWithoutShell runs a test as on a laptop, and as in the container image.
func withAndWithoutShell(t *testing.T, test func(*testing.T)) {
	suitetest.DependOnSources(t, "internal/basics/processgroup")
	t.Run("with a shell", test)

	defer func(path string) { shell = path }(shell)
	shell = filepath.Join(t.TempDir(), "missing")
	t.Run("without a shell", test)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSignalsReachChildren(t *testing.T) {
	// The child reports SIGTERM and continues. It keeps the output open until it is killed.
	const script = `sh -c 'trap "echo terminated" TERM; echo started; while :; do sleep 1; done' & wait`

	withAndWithoutShell(t, func(t *testing.T) {
		reader, writer, err := os.Pipe()
		check(t, err)
		defer reader.Close()
		check(t, reader.SetDeadline(time.Now().Add(await.Timeout)))

		output := bufio.NewReader(reader)
		expect := func(want string) {
			if line, err := output.ReadString('\n'); line != want {
				t.Errorf("the child printed %q, want %q: %v", line, want, err)
			}
		}

		command := exec.Command("sh", "-c", script)
		command.Stdout = writer
		g, err := Start(command)
		check(t, err)
		check(t, writer.Close())

		// With another id, the signals could end this test and its callers.
		group, err := syscall.Getpgid(command.Process.Pid)
		if err != nil || group != g.id || group == syscall.Getpgrp() {
			command.Process.Kill()
			t.Fatalf("the command is in the group %d, and signals go to %d: %v", group, g.id, err)
		}

		expect("started\n")
		g.Signal(syscall.SIGTERM)
		expect("terminated\n")
		command.Wait()

		g.Close()
		if _, err := io.ReadAll(output); err != nil {
			t.Errorf("the child outlives its group: %v", err)
		}
	})
}

func TestFailedStartReturns(t *testing.T) {
	withAndWithoutShell(t, func(t *testing.T) {
		if _, err := Start(exec.Command(filepath.Join(t.TempDir(), "missing"))); !os.IsNotExist(err) {
			t.Errorf("got the error %v", err)
		}
	})
}

func TestMissingInterpreterIsNotAMissingProgram(t *testing.T) {
	dir := t.TempDir()
	const absent = "/absent/interpreter" // not below dir, whose path can have a space

	for script, want := range map[string]string{
		"#!/usr/bin/env sh\r\n":     "carriage return",
		"#!/bin/sh\r\necho\r\n":     "carriage return",
		"#!" + absent + "\n":        strconv.Quote(absent),
		"#! " + absent + " -u\r\n":  strconv.Quote(absent),
		"#!" + absent + "\x1b[2J\n": `\x1b`,
	} {
		check(t, os.WriteFile(filepath.Join(dir, "run.sh"), []byte(script), 0o700))

		for _, start := range []func(*exec.Cmd) (*Group, error){Start, StartInteractive} {
			command := exec.Command("./run.sh")
			command.Dir = dir

			_, err := start(command)
			if missing, _ := errors.AsType[InterpreterError](err); !strings.Contains(missing.Problem, want) {
				t.Errorf("%q: got %v, want %s", script, err, want)
			}
		}
	}

	if _, err := Start(exec.Command(absent)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing program: got %v", err)
	}
}
