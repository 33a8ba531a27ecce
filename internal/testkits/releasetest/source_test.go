package releasetest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const script = "#!/bin/sh\ntrue\n"

// newWindowsClone returns a repository that checks out CRLF. Its tag v1 has one file, hack/run.sh.
func newWindowsClone(t *testing.T) string {
	if _, err := exec.LookPath("git"); err != nil {
		suitetest.SkipMissing(t, "git is missing: install it")
	}

	// The user's configuration can sign commits. In a hook, the other variables select the user's repository.
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for _, name := range []string{"GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"} {
		t.Setenv(name, "") // restores the variable after the test
		os.Unsetenv(name)
	}

	repository := filepath.Join(t.TempDir(), "my clone")
	err := errors.Join(
		os.MkdirAll(filepath.Join(repository, "hack"), 0o755),
		os.WriteFile(filepath.Join(repository, "hack", "run.sh"), []byte(script), 0o755),
	)
	if err != nil {
		t.Fatal(err)
	}

	for _, args := range [][]string{
		{"init"},
		{"add", "."},
		{"-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--message", "Add a script"},
		{"tag", "v1"},
		{"config", "core.autocrlf", "true"},
	} {
		if _, err := git(t.Context(), repository, args...); err != nil {
			t.Fatalf("git %v: %v", args, err)
		}
	}

	return repository
}

func TestExtractKeepsLineEndingsAndModes(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my source")
	if err := Extract(t.Context(), newWindowsClone(t), "v1", dir); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(dir, "hack", "run.sh")
	if text, err := os.ReadFile(path); string(text) != script {
		t.Errorf("the script is %q, want %q: %v", text, script, err)
	}

	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if isExecutable := info.Mode()&0o100 != 0; !isExecutable && runtime.GOOS != "windows" {
		t.Errorf("the script has the mode %v", info.Mode())
	}

	if entries, err := os.ReadDir(dir); len(entries) != 1 {
		t.Errorf("the source contains %v, want only hack: %v", entries, err)
	}
}

func TestExtractWithoutHistory(t *testing.T) {
	for name, repository := range map[string]string{"missing commit": newWindowsClone(t), "no clone": t.TempDir()} {
		if err := Extract(t.Context(), repository, "absent-release", t.TempDir()); !errors.Is(err, errNoHistory) {
			t.Errorf("%s: got the error %v, want %v", name, err, errNoHistory)
		}
	}
}
