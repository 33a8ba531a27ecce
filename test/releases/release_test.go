// Package releases_test runs the programs of releases together with the nodes of this tree. It builds them from the git
// history.
package releases_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// programTimeout ends a client that hangs. Followers run for a whole scenario.
const programTimeout = 4 * time.Minute

// release is a directory with the sources of the last release, and with its programs in bin.
type release struct{ dir string }

// buildRelease compiles the Go programs of the last release, and installs its npm package in its shop.
func buildRelease(t *testing.T) release {
	root, err := suitetest.Root()
	check(t, err)

	tools := filepath.Join(root, "hack/page/node_modules")
	if _, err := os.Stat(tools); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}

	r := release{releasetest.Source(t, releasetest.Latest().Commit)}
	programtest.Program{Path: "sh"}.MustRun(t, "testdata/build.sh", root, r.dir)

	return r
}

func (r release) path(name string) string { return filepath.Join(r.dir, name) }

func (r release) sample(t *testing.T, name string) string {
	text, err := os.ReadFile(r.path("config/samples/" + name + ".yaml"))
	check(t, err)

	return string(text)
}

// user runs the programs of the release against one network.
type user struct {
	release
	network *network
	home    string // the working directory, with the key store
	key     string // its dev account
}

// result is the end of a program.
type result struct{ programtest.Result }

// start runs a program in the background. The returned function waits for it.
func (u *user) start(t *testing.T, program string, args ...string) (wait func() result) {
	t.Helper()

	env := append(u.network.environment(), programtest.Home(u.home)...)
	p := programtest.Program{Path: program, Dir: u.home, Env: env, Timeout: programTimeout, WaitDelay: time.Second}
	end, err := p.Start(t.Context(), args...)
	check(t, err)

	return func() result {
		r := end()
		if r.Err != nil && !errors.As(r.Err, new(*exec.ExitError)) {
			t.Errorf("%s: %v", r.Command, r.Err)
		}

		return result{r}
	}
}

func (u *user) run(t *testing.T, program string, args ...string) result {
	t.Helper()
	return u.start(t, program, args...)()
}

// posnet runs the command of the release. No argument can contain a space.
func (u *user) posnet(t *testing.T, format string, values ...any) result {
	t.Helper()

	args := strings.Fields(fmt.Sprintf(format, values...))
	usedCommands.Store(args[0], true)

	return u.run(t, u.path("bin/posnet"), args...)
}

// want checks that the program has succeeded and printed all texts.
func (r result) want(t *testing.T, texts ...string) {
	t.Helper()

	if r.ExitCode != 0 {
		t.Fatalf("%s: exit code %d:\n%.2000s\n%s", r.Command, r.ExitCode, r.Stdout, r.Stderr)
	}
	for _, text := range texts {
		if !strings.Contains(r.Stdout, text) {
			t.Errorf("%s: the output lacks %q:\n%.2000s", r.Command, text, r.Stdout)
		}
	}
}

// decode returns the JSON output of a successful program.
func decode[T any](t *testing.T, r result) (out T) {
	t.Helper()

	r.want(t)
	check(t, json.Unmarshal([]byte(r.Stdout), &out))

	return out
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func wantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()

	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}
