package localnet

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// TestMain runs a validator if this test program was started as a child process.
func TestMain(m *testing.M) {
	validator.Main("test")
	if dir := os.Getenv(runnerDirEnv); dir != "" {
		fmt.Fprintln(os.Stderr, runUntilKilled(dir))
		os.Exit(1)
	}
	if err := flag.Set("test.parallel", "4"); err != nil { // tests mostly wait
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

const testTimeout = await.Timeout

// testManifest returns a manifest of a network with about ten blocks per second.
func testManifest(t *testing.T, validators, more string) *v1alpha1.PosNetwork {
	t.Helper()
	n, err := manifest.Read("test.yaml", strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: alpha}
spec:
  validators: `+validators+`
  builder: {when: "pool.size >= 1 || idle >= duration('100ms')", interval: 50ms}
  consensus: {minBlockInterval: 50ms, proposeTimeout: 1s}
`+more))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

const fourValidators = "[{name: a, stake: 30}, {name: b, stake: 27}, {name: c, stake: 23}, {name: d, stake: 20}]"

func testRunOptions(t *testing.T, dir string, n *v1alpha1.PosNetwork, until uint64) RunOptions {
	return RunOptions{
		Options: supervisor.Options{Manifest: n, Source: "test.yaml", Dir: dir, Ports: ports.Config{Host: "127.0.0.1"}},
		Out:     io.Discard, Err: io.Discard, UntilHeight: until, Timeout: testTimeout,
	}
}

func mustRun(t *testing.T, r RunOptions) *v1alpha1.PosNetwork {
	t.Helper()
	n, err := Up(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// endingAt returns a network of four validators whose chain ends at a height, however late a run notices it.
func endingAt(t *testing.T, height int) *v1alpha1.PosNetwork {
	t.Helper()

	m := testManifest(t, fourValidators, "")
	m.Spec.Builder.When = fmt.Sprint("height <= ", height)

	return m
}

func TestNetworkRestart(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	first := mustRun(t, testRunOptions(t, dir, endingAt(t, 5), 5)).Status
	if first.Phase != v1alpha1.PhaseRunning || first.Height < 5 || first.TotalStake != 100 || first.OnlineStake != 100 || first.FaultMargin != 33 {
		t.Errorf("the first run ends with %+v", first)
	}
	if len(first.ValidatorStatuses) != 4 || first.ReadyValidators != 4 || first.Endpoints.API != "ws://"+first.ValidatorStatuses[0].Address+"/ws" {
		t.Errorf("validators %+v, %d ready, endpoints %+v", first.ValidatorStatuses, first.ReadyValidators, first.Endpoints)
	}
	for i, v := range first.ValidatorStatuses {
		if v.Name != string(rune('a'+i)) || !v.Online || v.Height < 5 || v.EffectiveStake != v.Stake {
			t.Errorf("validator %d is %+v", i, v)
		}
	}
	m := endingAt(t, 7)
	second := mustRun(t, testRunOptions(t, dir, m, 7)).Status
	last := first.Winners[0]
	found := false
	for _, w := range second.Winners {
		if w.Height == last.Height {
			found = w.Hash == last.Hash
		}
	}
	if second.Height < first.Height+2 || !found {
		t.Errorf("the newest blocks of the second run %+v do not follow %+v", second.Winners, last)
	}

	// The chain already has this height. The status must wait until the nodes are connected.
	again := mustRun(t, testRunOptions(t, dir, m, 1)).Status
	if again.Phase != v1alpha1.PhaseRunning || again.Height < second.Height {
		t.Errorf("a run until an existing height ends with %+v", again)
	}

	r := testRunOptions(t, dir, endingAt(t, 1), 1)
	r.Reset = true
	third := mustRun(t, r).Status
	if h := third.Winners[len(third.Winners)-1]; h.Height != 1 || third.Height >= second.Height {
		t.Errorf("after a reset the chain is at %d and begins with %+v", third.Height, h)
	}
}

func TestLineOutput(t *testing.T) {
	var out strings.Builder
	r := testRunOptions(t, t.TempDir(), testManifest(t, "[{name: solo, stake: 1}]", "  console: {enabled: true, guests: true}"), 3)
	r.Out = &out
	end := mustRun(t, r)
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if !strings.HasPrefix(lines[0], "network alpha  1 validator  stake 1  at height ") || !strings.HasPrefix(lines[1], "web page http://127.0.0.1:") || !strings.HasPrefix(lines[3], "solo  ws://127.0.0.1:") ||
		!strings.Contains(lines[3], "  nc 127.0.0.1 ") || !strings.Contains(lines[3], "/metrics") {
		t.Errorf("the lines begin with\n%s", out.String())
	}
	for i, want := range []string{"height 1  winner solo  round 0  0 records  hash ", "height 2  winner solo", "height 3  winner solo"} {
		if len(lines) < 7 || !strings.HasPrefix(lines[4+i], want) {
			t.Fatalf("line %d is not %q in\n%s", 4+i, want, out.String())
		}
	}
	if end.Status.Endpoints.Console == "" {
		t.Errorf("endpoints %+v lack the console", end.Status.Endpoints)
	}
}

func TestStakeSync(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	mustRun(t, testRunOptions(t, dir, testManifest(t, fourValidators, ""), 3))

	// d leaves, the stakes of b and c change, and e joins with two replicas.
	changed := testManifest(t, "[{name: a, stake: 30}, {name: b, stake: 17}, {name: c, stake: 33}, {name: e, stake: 10, replicas: 2}]", "")
	n := startNetwork(t, dir, changed)
	want := map[string]int64{"a": 30, "b": 17, "c": 33, "e": 10, "e-1": 10}
	awaitStakes(t, n, want)
	waitFor(t, func() bool { return n.State().Progress == "" && len(n.State().Nodes) == 5 }, "d has left")
	s := mustRun(t, afterClose(t, n, testRunOptions(t, dir, changed, 6))).Status
	if s.TotalStake != 100 || len(s.ValidatorStatuses) != len(want) {
		t.Errorf("total stake %d, validators %+v", s.TotalStake, s.ValidatorStatuses)
	}
	for _, v := range s.ValidatorStatuses {
		if v.EffectiveStake != want[v.Name] || v.Stake != want[v.Name] || !v.Online {
			t.Errorf("%s is %+v, want a stake of %d", v.Name, v, want[v.Name])
		}
	}

	// d joins again with its previous keys.
	n = startNetwork(t, dir, testManifest(t, fourValidators, ""))
	awaitStakes(t, n, map[string]int64{"a": 30, "b": 27, "c": 23, "d": 20})
}

// awaitStakes waits until exactly these validators are online, with these effective stakes.
func awaitStakes(t *testing.T, n *supervisor.Supervisor, want map[string]int64) {
	t.Helper()

	watcher := watch.New(time.Now())
	defer watcher.Close()

	await.NoError(t, "the chain has the stakes of the manifest", func() error {
		stakes := map[string]int64{}
		for _, v := range watcher.Poll(t.Context(), n.State().Network).Status.ValidatorStatuses {
			if v.Online {
				stakes[v.Name] = v.EffectiveStake
			}
		}
		if !maps.Equal(stakes, want) {
			return fmt.Errorf("the stakes are %v, want %v", stakes, want)
		}
		return nil
	})
}

// startNetwork starts a network without output.
func startNetwork(t *testing.T, dir string, m *v1alpha1.PosNetwork) *supervisor.Supervisor {
	t.Helper()
	r := testRunOptions(t, dir, m, 0)
	r.Warn = func(w logs.Warning) { t.Logf("%s: %s", w.Node, w.Text) }
	n, err := supervisor.Start(r.Options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n
}

// afterClose closes a network before another run uses its directory.
func afterClose(t *testing.T, n *supervisor.Supervisor, r RunOptions) RunOptions {
	t.Helper()
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	return r
}

func waitFor(t *testing.T, holds func() bool, what string) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timeout of %v: %s", testTimeout, what)
		}
	}
}

func TestPausedDoesNotSyncStakes(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	mustRun(t, testRunOptions(t, dir, testManifest(t, "[{name: a, stake: 5}]", ""), 1))
	s := mustRun(t, testRunOptions(t, dir, testManifest(t, "[{name: a, stake: 6}]", "  paused: true"), 6)).Status
	if s.Phase != v1alpha1.PhasePaused || s.TotalStake != 5 || s.ValidatorStatuses[0].Stake != 6 {
		t.Errorf("phase %s, total stake %d, validators %+v", s.Phase, s.TotalStake, s.ValidatorStatuses)
	}
}

func TestHibernate(t *testing.T) {
	dir := t.TempDir()
	s := mustRun(t, testRunOptions(t, dir, testManifest(t, fourValidators, "  hibernate: true"), 5)).Status
	if s.Phase != v1alpha1.PhaseHibernated || s.TotalStake != 100 || s.Validators != 4 || s.ReadyValidators != 0 {
		t.Errorf("a network that hibernates is %+v", s)
	}
	if _, err := os.Stat(filepath.Join(dir, "alpha")); err == nil {
		t.Error("the directory of the network was created")
	}
}

func TestStartErrors(t *testing.T) {
	one := "[{name: a, stake: 5}]"
	dir := t.TempDir()
	mustRun(t, testRunOptions(t, dir, testManifest(t, one, ""), 1))
	copied := filepath.Join(dir, "alpha", "a", "data", "IDENTITY")
	identity, err := os.ReadFile(copied)
	if err != nil {
		t.Fatal(err)
	}
	foreign := regexp.MustCompile(`"network": "[0-9a-f]*`)
	tests := []struct {
		name   string
		change func(*RunOptions)
		want   string
	}{
		{"another reward", func(r *RunOptions) { r.Manifest = testManifest(t, one, "  ledger: {blockReward: 7}") },
			"test.yaml: spec.ledger.blockReward was "},
		{"a rule that does not compile", func(r *RunOptions) { r.Manifest.Spec.Builder.When = "pool.size >" }, "test.yaml: spec.builder.when: "},
		{"a validator's own rule", func(r *RunOptions) {
			r.Manifest.Spec.Validators[0].Builder = &v1alpha1.BuilderOverride{When: "pool.weight > 3"}
		}, "test.yaml: spec.validators[0].builder.when: "},
		{"no such port", func(r *RunOptions) { r.Ports.API = 70000 }, "--api-port 70000 (client API of a) is invalid"},
		{"data directory of another network", func(*RunOptions) {
			other := foreign.ReplaceAll(identity, []byte(`"network": "`+strings.Repeat("0", 64)))
			if err := os.WriteFile(copied, other, 0o600); err != nil {
				t.Fatal(err)
			}
		}, "belongs to network 00000000"},
		{"truncated data directory", func(*RunOptions) {
			if err := os.WriteFile(copied, identity[:20], 0o600); err != nil {
				t.Fatal(err)
			}
		}, "is not a posnet identity file"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := testRunOptions(t, dir, testManifest(t, one, ""), 1)
			tt.change(&r)
			_, err := Up(t.Context(), r)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("error %v, want one with %q", err, tt.want)
			}
			if err := os.WriteFile(copied, identity, 0o600); err != nil {
				t.Fatal(err)
			}
		})
	}
	if s := mustRun(t, testRunOptions(t, dir, testManifest(t, one, ""), 1)).Status; s.Height < 1 {
		t.Errorf("after the errors, the network is %+v", s)
	}
}

func TestNetworkIsLocked(t *testing.T) {
	dir := t.TempDir()
	m := testManifest(t, "[{name: a, stake: 5}]", "")
	n := startNetwork(t, dir, m)
	_, err := Up(t.Context(), testRunOptions(t, dir, m, 1))
	if err == nil || !strings.Contains(err.Error(), "network alpha is already running") {
		t.Errorf("error %v", err)
	}
	mustRun(t, afterClose(t, n, testRunOptions(t, dir, m, 1)))
}

func TestUntilTimeout(t *testing.T) {
	m := testManifest(t, "[{name: a, stake: 5}]", "")
	m.Spec.Builder.When = "false"
	r := testRunOptions(t, t.TempDir(), m, 1)
	r.Timeout = 300 * time.Millisecond
	n, err := Up(t.Context(), r)
	if err == nil || !strings.Contains(err.Error(), "timeout of 300ms for height 1: the chain is at height 0") {
		t.Errorf("error %v", err)
	}
	if n == nil || n.Status.ValidatorStatuses[0].Name != "a" {
		t.Errorf("the final status is missing: %+v", n)
	}
}

func TestCancelStopsRun(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	r := testRunOptions(t, t.TempDir(), testManifest(t, "[{name: a, stake: 5}]", ""), 0)
	r.Timeout = 0
	var out cancelingWriter
	out.cancel = stop
	r.Out = &out
	n, err := Up(ctx, r)
	if err != nil || n.Status.Height < 1 {
		t.Errorf("stopped at %+v, error %v", n, err)
	}
	var ready bool
	for _, c := range n.Status.Conditions {
		ready = ready || c.Type == v1alpha1.ConditionReady && c.Status == metav1.ConditionTrue
	}
	if !ready {
		t.Errorf("the final status is %+v: it must be from before the nodes stopped", n.Status)
	}
}

// cancelingWriter cancels a run when block 1 is written.
type cancelingWriter struct{ cancel func() }

func (s *cancelingWriter) Write(b []byte) (int, error) {
	if strings.Contains(string(b), "height 1  ") {
		s.cancel()
	}
	return len(b), nil
}

func TestOutputErrorStopsRun(t *testing.T) {
	r := testRunOptions(t, t.TempDir(), testManifest(t, "[{name: a, stake: 5}]", ""), 0)
	r.Out = brokenWriter{}
	if _, err := Up(t.Context(), r); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("error %v, want %v", err, io.ErrClosedPipe)
	}
}

type brokenWriter struct{}

func (brokenWriter) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }
