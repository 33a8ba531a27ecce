// Package releases_test runs the clients of earlier releases against the nodes of this tree. It builds them from the
// git history.
package releases_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testedReleases returns the latest release, after those whose clients differ from it. The third release cannot decode
// the field "excused", while 0.2.0 needs it to verify a block. 0.3.0 takes the time of a record from its own clock.
// 0.4.0 does not count reverts. 0.5.0 does not name the chain in its requests, and does not expect backfill.
// The bookmarks of 0.6.0 name no block.
func testedReleases() (releases []release) {
	commits := []string{
		releasetest.Third, releasetest.V020, releasetest.V030, releasetest.V040, releasetest.V050, releasetest.V060,
		releasetest.Latest().Commit,
	}

	for _, r := range releasetest.All() {
		if slices.Contains(commits, r.Commit) {
			releases = append(releases, release{commit: r.Commit, protocolVersion: r.ProtocolVersion})
		}
	}

	return releases
}

// programTimeout ends a client that hangs. Followers run for a whole scenario.
const programTimeout = 4 * time.Minute

type release struct {
	commit          string
	protocolVersion uint32 // the newest one that it verifies
	dir             string // has its sources, and its programs in bin
}

// build compiles the Go programs of a release, and installs its npm package in its shop.
func (r *release) build(t *testing.T) {
	root, err := suitetest.Root()
	check(t, err)

	tools := filepath.Join(root, "hack/page/node_modules")
	if _, err := os.Stat(tools); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}

	r.dir = releasetest.Source(t, r.commit)
	programtest.Program{Path: "sh"}.MustRun(t, "testdata/build.sh", root, r.dir)
}

func (r *release) path(name string) string { return filepath.Join(r.dir, name) }

func (r *release) sample(t *testing.T, name string) string {
	text, err := os.ReadFile(r.path("config/samples/" + name + ".yaml"))
	check(t, err)

	return string(text)
}

// user runs the programs of one release against one network.
type user struct {
	*release
	network *network
	home    string // the working directory, with the key store
	key     string // a dev account that no other user has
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
		r.Command = u.commit + ": " + r.Command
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
	usedCommands.Store(u.commit+" "+args[0], true)

	return u.run(t, u.path("bin/posnet"), args...)
}

// verifies reports whether the release implements the protocol of the network. If so, the program must have succeeded.
// Otherwise it must have named the cause.
func (u *user) verifies(t *testing.T, r result) bool {
	t.Helper()

	if u.protocolVersion >= u.network.status(t).ProtocolVersion {
		r.want(t)
		return true
	}

	if r.ExitCode == 0 || !strings.Contains(r.Stderr, "unsupported protocol version") {
		t.Errorf("%s: got exit code %d, want an error about the protocol version:\n%s%s", r.Command, r.ExitCode, r.Stdout, r.Stderr)
	}

	return false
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
