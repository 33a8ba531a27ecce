package install_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// shell runs commands in a directory, and finds them in the PATH of its own environment.
type shell struct {
	dir string
	env []string
}

// newUser returns a shell in an empty directory outside the checkout. Its PATH has only sh and the named programs,
// so it has neither Go nor posnet.
func newUser(t *testing.T, programs ...string) shell {
	bin := t.TempDir()
	for _, name := range append(programs, "sh") {
		path, err := exec.LookPath(name)
		check(t, err)
		check(t, os.Symlink(path, filepath.Join(bin, name)))
	}

	dir := filepath.Join(t.TempDir(), "my 课程")
	check(t, os.Mkdir(dir, 0o755))

	return shell{dir: dir, env: []string{
		"PATH=" + bin, "HOME=" + t.TempDir(), "TMPDIR=" + os.TempDir(), "LANG=C.UTF-8",
		"PIP_NO_INDEX=1", "PIP_DISABLE_PIP_VERSION_CHECK=1",
		"npm_config_offline=true", "npm_config_audit=false", "npm_config_update_notifier=false",
	}}
}

// withPath returns a copy of a user's shell that has a directory at the beginning of its PATH.
func (s shell) withPath(dir string) shell {
	s.env = slices.Clone(s.env)
	for i, variable := range s.env {
		if path, isPath := strings.CutPrefix(variable, "PATH="); isPath {
			s.env[i] = "PATH=" + dir + ":" + path
		}
	}

	return s
}

func (s shell) run(t *testing.T, args ...string) (string, error) {
	// exec.Command would search the PATH of the test.
	cmd := exec.CommandContext(t.Context(), "env", args...)
	cmd.Dir = s.dir
	cmd.Env = s.env

	start := time.Now()
	out, err := cmd.CombinedOutput()
	t.Logf("%.1f s: %s", time.Since(start).Seconds(), strings.Join(args, " "))

	return string(out), err
}

func (s shell) mustRun(t *testing.T, args ...string) string {
	t.Helper()

	out, err := s.run(t, args...)
	if err != nil {
		t.Fatalf("%q: %v\n%s", args, err, out)
	}
	return out
}

// mustFail expects a command to fail with a message.
func (s shell) mustFail(t *testing.T, message string, args ...string) {
	t.Helper()

	if out, err := s.run(t, args...); err == nil || !strings.Contains(out, message) {
		t.Errorf("%q: got the error %v, want a failure with %q:\n%s", args, err, message, out)
	}
}

// sendTransfer starts a network with a posnet command, and uses the same command to send a transfer.
func (s shell) sendTransfer(t *testing.T, posnet ...string) {
	t.Helper()

	up := []string{"up", "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0", "--"}
	send := []string{"send", "--from", "dev0", "--to", "dev1", "50"}

	if out := s.mustRun(t, slices.Concat(posnet, up, posnet, send)...); !strings.Contains(out, "sent 50 tokens") {
		t.Errorf("%q did not report the transfer:\n%s", posnet, out)
	}
}

// checkPrecedence runs a program that starts a network, with the option program from its next argument. The package
// with the real posnet is installed, but any other posnet must come first.
func (s shell) checkPrecedence(t *testing.T, start ...string) {
	t.Helper()

	inPath, explicit := otherPosnet(t, "the posnet in the PATH ran"), otherPosnet(t, "the explicit posnet ran")
	withOther := s.withPath(filepath.Dir(inPath))

	withOther.mustFail(t, "the posnet in the PATH ran", start...)
	withOther.mustFail(t, "the explicit posnet ran", slices.Concat(start, []string{explicit})...)
	s.mustFail(t, "cannot run the posnet program", slices.Concat(start, []string{"no-such-posnet"})...)

	// The system denies these as it denies a file without its run bit, but chmod would not help.
	directory := filepath.Dir(explicit)
	withDirectory := s.withPath(filepath.Dir(directory))
	s.mustFail(t, "or set program", slices.Concat(start, []string{directory})...)
	withDirectory.mustFail(t, "or set program", slices.Concat(start, []string{filepath.Base(directory)})...)

	check(t, os.Chmod(explicit, 0o644))
	s.mustFail(t, "make that file executable", slices.Concat(start, []string{explicit})...)
	check(t, os.Chmod(explicit, 0o755))
	s.mustFail(t, "the explicit posnet ran", slices.Concat(start, []string{explicit})...)
}

// otherPosnet returns the path of a program named posnet that fails with a message.
func otherPosnet(t *testing.T, message string) string {
	path := filepath.Join(t.TempDir(), "posnet")

	// A parallel test that forks could inherit the open file, which then cannot be run. So another process writes it.
	const write = `printf '#!/bin/sh\necho %s >&2\nexit 1\n' "$1" >"$2" && chmod +x "$2"`
	check(t, exec.Command("sh", "-c", write, "sh", message, path).Run())

	return path
}

// copyTestdata copies files of testdata to the shell's directory.
func (s shell) copyTestdata(t *testing.T, names ...string) {
	for _, name := range names {
		writeFile(t, filepath.Join(s.dir, name), readFile(t, filepath.Join("testdata", name)))
	}
}

// checkLicenses checks that a directory has the licenses of posnet and of the modules in the program.
func checkLicenses(t *testing.T, dir string) {
	t.Helper()

	for name, want := range map[string]string{"LICENSE": "Apache License", "THIRD-PARTY-LICENSES": "github.com/spf13/cobra"} {
		if !strings.Contains(readFile(t, filepath.Join(dir, name)), want) {
			t.Errorf("%s in %s lacks %q", name, dir, want)
		}
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()

	content, err := os.ReadFile(path)
	check(t, err)

	return string(content)
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()

	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, []byte(content), 0o644))
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
