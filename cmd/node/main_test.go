package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/flagtest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// main turns the error of the command into exit code 1.
func TestCommandFails(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing.json")

	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"without keys":        {[]string{"--genesis", missing, "--config", missing}, `"keys" not set`},
		"with a missing file": {[]string{"--genesis", missing, "--config", missing, "--keys", missing}, "missing.json"},
	} {
		cmd := command()
		cmd.SetArgs(c.args)

		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestNoErrorHasPassword(t *testing.T) {
	const url = "http://user:hunter2@127.0.0.1:1"

	for _, args := range [][]string{
		{url},
		{"--" + url},
		{"--genesis", url, "--config", url, "--keys", url},
		{"load", "--rate", url, "127.0.0.1:1"},
		{"load", "--rate", "0", url},
	} {
		var out strings.Builder
		if code := runProgram(args, &out); code != 1 || out.Len() == 0 || strings.Contains(out.String(), "hunter") {
			t.Errorf("%q: got the exit code %d and %q", args, code, out.String())
		}
	}
}

func TestEmptyFlagsAreRefused(t *testing.T) {
	flagtest.CheckEmptyValues(t, command(), func(args []string) error {
		c := command()
		c.SetArgs(args)
		c.SetOut(io.Discard)

		return c.ExecuteContext(t.Context())
	})
}

func TestIntegerFlagsAreDecimal(t *testing.T) { flagtest.CheckIntegers(t, command()) }

func TestPathFlagsExpandHome(t *testing.T) { flagtest.CheckHomePaths(t, command(), "listen") }
