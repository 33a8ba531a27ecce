package releasetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var errNoHistory = errors.New(`install git, use a clone, and run "git fetch --unshallow" if it is shallow`)

// Source returns a temporary directory with the source of a commit. Without the git history, it skips the test,
// except in CI.
func Source(t testing.TB, commit string) string {
	t.Helper()

	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	err = Extract(t.Context(), root, commit, dir)
	if errors.Is(err, errNoHistory) {
		suitetest.SkipMissing(t, err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}

	return dir
}

// Extract writes the source of a commit to dir. Scripts call it through hack/extract.
func Extract(ctx context.Context, repository, commit, dir string) error {
	if _, err := git(ctx, repository, "cat-file", "-e", commit); err != nil {
		return fmt.Errorf("cannot find %s in the git history (%w): %w", commit, err, errNoHistory)
	}

	// Git converts line endings in an archive as in a checkout. The scripts and the page of a release need LF.
	archive, err := git(ctx, repository, "-c", "core.autocrlf=false", "-c", "core.eol=lf", "archive", commit)
	if err != nil {
		return fmt.Errorf("git archive %s: %w", commit, err)
	}

	return untar(bytes.NewReader(archive), dir)
}

func git(ctx context.Context, repository string, args ...string) ([]byte, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = repository
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil && stderr.Len() > 0 {
		return nil, errors.New(strings.TrimSpace(stderr.String()))
	}

	return out, err
}
