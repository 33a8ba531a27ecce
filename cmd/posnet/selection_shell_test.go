package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const freePorts = " --api-port 0 --p2p-port 0 --metrics-port 0"

// withOwnPorts runs a test again in a network namespace, where commands may fall back to the default port.
func withOwnPorts(t *testing.T, test func(*testing.T)) {
	const variable = "HAS_OWN_PORTS"
	if os.Getenv(variable) != "" {
		test(t)
		return
	}

	t.Parallel()
	suitetest.NeedProgram(t, "ip")

	unshare := programtest.Program{Path: "unshare", Env: []string{variable + "=1"}}
	args := []string{"--map-root-user", "--net", "sh", "-c", `ip link set lo up && exec "$@"`, "sh"}
	if r := unshare.Run(t.Context(), append(args, "true")...); r.Err != nil {
		t.Skipf("this host allows no network namespace: %v", r)
	}
	unshare.MustRun(t, append(args, os.Args[0], "-test.run=^"+t.Name()+"$")...)
}

// shell is a terminal of the user.
type shell struct {
	t       *testing.T
	program programtest.Program
}

// newProject returns a shell in an empty directory, whose name needs quotes.
func newProject(t *testing.T) shell {
	home := t.TempDir()
	s := shell{t, programtest.Program{Path: "sh", Dir: home, Env: programtest.Home(home), Timeout: 5 * time.Minute}}

	return s.in("Bob's project")
}

// in returns a shell in another directory. The network in that stops at the end of the test.
func (s shell) in(dir string) shell {
	s.program.Dir = filepath.Join(s.program.Dir, dir)
	if err := os.MkdirAll(s.program.Dir, 0o700); err != nil {
		s.t.Fatal(err)
	}
	programtest.Program{Dir: s.program.Dir}.DownAtCleanup(s.t)

	return s
}

func (s shell) with(variables ...string) shell {
	s.program.Env = slices.Concat(s.program.Env, variables)

	return s
}

// writeNetwork writes a manifest with one validator.
func (s shell) writeNetwork(file, name, rule string) {
	s.write(file, fmt.Sprintf(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: %s}, spec: {
  validators: [{name: alice, stake: 1}], builder: {when: %q, interval: 100ms}, consensus: {minBlockInterval: 0s},
  ledger: {devAccounts: {count: 2}}, faucet: {enabled: false}}}`, name, rule))
}

func (s shell) write(file, text string) {
	if err := os.WriteFile(filepath.Join(s.program.Dir, file), []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// expect runs a line, and returns the last group of a pattern in its output.
func (s shell) expect(succeeds bool, line, pattern string) string {
	s.t.Helper()

	r := s.program.Run(s.t.Context(), "-ec", line)
	match := regexp.MustCompile("(?m)" + pattern).FindStringSubmatch(r.Stdout + r.Stderr)
	if match == nil || succeeds != (r.Err == nil) {
		s.t.Errorf("in %s, want success %v and %q: %.900s", filepath.Base(s.program.Dir), succeeds, pattern, r)
		return ""
	}
	return match[len(match)-1]
}

func (s shell) prints(line, pattern string) string {
	s.t.Helper()

	return s.expect(true, line, pattern)
}

func (s shell) fails(line, pattern string) string {
	s.t.Helper()

	return s.expect(false, line, pattern)
}

func (s shell) run(line string) string {
	s.t.Helper()

	return s.program.MustRun(s.t, "-ec", line)
}

const idPattern = `"networkId": ?"(\w{64})"`

func (s shell) networkID() string {
	s.t.Helper()

	return s.prints("posnet call status", idPattern)
}

// within calls use with the variables that a line of posnet gives to its command, while that command runs.
func (s shell) within(line string, use func(shell)) {
	const command = `sh -c 'env | grep ^POSNET_ >part; mv part variables; while test -e variables; do sleep 0.2; done'`

	wait, err := s.program.Start(s.t.Context(), "-c", "exec "+line+" -- "+command)
	if err != nil {
		s.t.Fatal(err)
	}

	var variables []byte
	await.NoError(s.t, "the start of the command", func() error {
		variables, err = os.ReadFile(filepath.Join(s.program.Dir, "variables"))
		return err
	})
	use(s.with(strings.Split(strings.TrimSpace(string(variables)), "\n")...))

	s.run("rm variables")
	if r := wait(); r.Err != nil {
		s.t.Error(r)
	}
}
