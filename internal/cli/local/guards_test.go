package local

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/genesis"
)

// matches reports whether an error contains a text, or both are absent.
func matches(err error, text string) bool {
	if err == nil {
		return text == ""
	}
	return text != "" && strings.Contains(err.Error(), text)
}

func TestSelectNamed(t *testing.T) {
	for name, tt := range map[string]struct{ stored, want, err string }{
		"one of several":    {"a b", "b", ""},
		"only another":      {"a", "", `there is no network "b" in dir`},
		"no network at all": {"", "", "there is no network in dir"},
	} {
		if got, err := selectNamed("dir", strings.Fields(tt.stored), "b"); got != tt.want || !matches(err, tt.err) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestSelectDefault(t *testing.T) {
	for name, tt := range map[string]struct{ stored, running, want, err string }{
		"no network":      {"", "", "", "there is no network in dir"},
		"one is stored":   {"a", "", "a", ""},
		"all are stopped": {"a b", "", "", errAllStopped.Error()},
		"one runs":        {"a b", "b", "b", ""},
		"two run":         {"a b c", "b c", "", "several networks are running in dir: name one of b, c"},
	} {
		got, err := selectDefault("dir", strings.Fields(tt.stored), strings.Fields(tt.running))
		if got != tt.want || !matches(err, tt.err) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestCheckHibernation(t *testing.T) {
	for name, tt := range map[string]struct {
		flags      upFlags
		needsNodes bool
	}{
		"no flag":    {upFlags{}, false},
		"--reset":    {upFlags{reset: true}, true},
		"--until":    {upFlags{until: "height=1"}, true},
		"--detach":   {upFlags{detach: true}, true},
		"--tethered": {upFlags{tethered: true}, true},
		"a command":  {upFlags{command: []string{"true"}}, true},
	} {
		n := &v1alpha1.PosNetwork{}
		if err := tt.flags.checkHibernation(n); err != nil {
			t.Errorf("%s: got %v for a network that runs", name, err)
		}

		n.Spec.Hibernate = true
		if err := tt.flags.checkHibernation(n); (err != nil) != tt.needsNodes {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestCheckUntil(t *testing.T) {
	for name, tt := range map[string]struct {
		height int64
		until  uint64
		err    string
	}{
		"no --until":      {0, 0, ""},
		"one block short": {9, 10, "stopped at height 9"},
		"at the height":   {10, 10, ""},
		"beyond it":       {11, 10, ""},
	} {
		n := &v1alpha1.PosNetwork{Status: v1alpha1.PosNetworkStatus{Height: tt.height}}
		if err := new(upFlags).checkUntil(n, tt.until); !matches(err, tt.err) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestUntilFailsWithAFork(t *testing.T) {
	n := &v1alpha1.PosNetwork{Status: v1alpha1.PosNetworkStatus{Height: 10, Phase: v1alpha1.PhaseDiverged}}

	for until, want := range map[uint64]string{0: "", 10: "forked"} {
		if err := new(upFlags).checkUntil(n, until); !matches(err, want) {
			t.Errorf("until %d: got %v", until, err)
		}
	}
}

func TestForkSnapshotName(t *testing.T) {
	s := new(genesis.Snapshot)
	usual := snapshotName(s)

	for name, tt := range map[string]struct {
		network string
		statErr error
		want    string
	}{
		"a new file":           {"copy", fs.ErrNotExist, usual},
		"the file exists":      {"copy", nil, usual + "-00000000"},
		"it is the manifest's": {usual, fs.ErrNotExist, usual + "-00000000"},
	} {
		if got := forkSnapshotName(s, tt.network, tt.statErr); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestForkReplacesOnlyWithReset(t *testing.T) {
	for name, tt := range map[string]struct {
		check  func(*forkFlags) error
		exists bool
	}{
		"no manifest":       {func(f *forkFlags) error { return f.checkOldManifest("a.yaml", "posnet up", fs.ErrNotExist) }, false},
		"a manifest":        {func(f *forkFlags) error { return f.checkOldManifest("a.yaml", "posnet up", nil) }, true},
		"no chain":          {func(f *forkFlags) error { return f.checkOldChain("a", nil, nil) }, false},
		"a chain":           {func(f *forkFlags) error { return f.checkOldChain("a", &genesis.Genesis{}, nil) }, true},
		"a damaged genesis": {func(f *forkFlags) error { return f.checkOldChain("a", nil, errors.New("corrupt")) }, true},
	} {
		if err := tt.check(&forkFlags{}); (err != nil) != tt.exists {
			t.Errorf("%s: got %v", name, err)
		}
		if err := tt.check(&forkFlags{upFlags: upFlags{reset: true}}); err != nil {
			t.Errorf("%s: got %v with --reset", name, err)
		}
	}
}

// The remaining tests check that the commands follow these decisions.

const userData = "the user's data"

func writeUserData(t *testing.T, path string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(userData), 0o600); err != nil {
		t.Fatal(err)
	}
}

func hasUserData(path string) bool {
	data, _ := os.ReadFile(path)
	return string(data) == userData
}

// storeNetwork creates a stopped network, and returns the path of its genesis.
func storeNetwork(t *testing.T, dir, name string) string {
	t.Helper()
	d, err := state.Open(dir, name)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()

	path := filepath.Join(d.Path(), state.GenesisFile)
	writeUserData(t, path)
	return path
}

func execute(t *testing.T, cmd *cobra.Command, args ...string) error {
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(args)
	return cmd.ExecuteContext(t.Context())
}

func TestResetDeletesOnlyTheSelectedChain(t *testing.T) {
	for name, tt := range map[string]struct{ args, err string }{
		"an argument":         {"b", ""},
		"--network":           {"--network b", ""},
		"no name":             {"", "several networks are stopped"},
		"another name":        {"c", `no network "c"`},
		"two different names": {"a --network b", "--network"},
		"a snapshot":          {"b --snapshot saved.yaml", "requires a running network"},
	} {
		dir := t.TempDir()
		a, b := storeNetwork(t, dir, "a"), storeNetwork(t, dir, "b")

		err := execute(t, NewReset(), append(strings.Fields(tt.args), "--dir", dir)...)
		if !matches(err, tt.err) || !hasUserData(a) || hasUserData(b) != (tt.err != "") {
			t.Errorf("%s: got %v; a is kept: %v, b is kept: %v", name, err, hasUserData(a), hasUserData(b))
		}
	}
}

func TestRunningNetworkIsTheDefault(t *testing.T) {
	dir := t.TempDir()
	storeNetwork(t, dir, "a")
	running, err := state.Open(dir, "b")
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()

	if got, err := selectNetwork(dir, nil); got != "b" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestUpResetsOnlyWithFlag(t *testing.T) {
	for _, reset := range []bool{false, true} {
		f := upFlags{reset: reset, logLevel: "info"}
		if o, err := f.runOptions(io.Discard, io.Discard); err != nil || o.Reset != reset {
			t.Errorf("with --reset=%v, got %v, %v", reset, o.Reset, err)
		}
	}
}

func TestHibernatedNetworkIsNotReset(t *testing.T) {
	f := upFlags{reset: true, sample: sampleFlags{name: devName, specs: []string{"hibernate: true"}}}

	if err := f.readNetwork(&localnet.RunOptions{Err: io.Discard}); !matches(err, "is hibernated") {
		t.Errorf("got %v", err)
	}
}

func TestRemoveDisposableDir(t *testing.T) {
	for name, tt := range map[string]struct {
		variable  string // ROOT is the parent of the working directory
		isRemoved bool
	}{
		"the working directory": {"ROOT/work", true},
		"a relative path":       {"../work", false},
		"its parent":            {"ROOT", false},
		"a missing directory":   {"ROOT/missing", false},
		"no variable":           {"", false},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			file := storeNetwork(t, root, "work")
			t.Chdir(filepath.Dir(file))
			t.Setenv("POSNET_DISPOSABLE_DIR", strings.Replace(tt.variable, "ROOT", root, 1))

			_ = removeDisposableDir() // Windows keeps the working directory itself
			if hasUserData(file) == tt.isRemoved {
				t.Errorf("the file is kept: %v", hasUserData(file))
			}
		})
	}
}

func TestForkKeepsFiles(t *testing.T) {
	snapshot := new(genesis.Snapshot)

	for name, tt := range map[string]struct {
		file   string
		reset  bool
		isKept bool
		err    string
	}{
		"a manifest":               {"copy.yaml", false, true, "copy.yaml exists"},
		"a manifest, with --reset": {"copy.yaml", true, false, ""},
		"a chain":                  {"copy/" + state.GenesisFile, false, true, "has a chain already"},
		"another copy's accounts":  {snapshotName(snapshot) + ".yaml", true, true, ""},
	} {
		f := forkFlags{upFlags: upFlags{dir: t.TempDir(), reset: tt.reset}, binary: "another"} // which validates the manifest
		if err := os.Remove(storeNetwork(t, f.dir, "copy")); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(f.dir, tt.file)
		writeUserData(t, path)

		n := &v1alpha1.PosNetwork{}
		n.Name = "copy"
		if _, err := f.writeFiles(n, snapshot); !matches(err, tt.err) || hasUserData(path) != tt.isKept {
			t.Errorf("%s: got %v; the file is kept: %v", name, err, hasUserData(path))
		}
	}
}

func TestInitKeepsExistingFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "posnet.yaml")
	writeUserData(t, path)

	if err := execute(t, NewInit(), devName, "-f", path); !matches(err, "already exists") || !hasUserData(path) {
		t.Errorf("got %v; the file is kept: %v", err, hasUserData(path))
	}
}

func TestCopyUntilReady(t *testing.T) {
	for messages, want := range map[string]bool{"warning\n" + readyLine: true, "error\n": false, "ready\n": false, "": false} {
		if got := copyUntilReady(io.Discard, strings.NewReader(messages)); got != want {
			t.Errorf("%q: got %v", messages, got)
		}
	}
}

func TestCheckReset(t *testing.T) {
	for name, tt := range map[string]struct {
		origin  admin.Origin
		isNamed bool
		err     string
	}{
		"in the project":    {admin.FromWorkingDir, false, ""},
		"below it":          {admin.FromParent, false, "add --network dev"},
		"below it, by name": {admin.FromParent, true, ""},
	} {
		if err := checkReset(admin.Scope{Origin: tt.origin}, "dev", tt.isNamed); !matches(err, tt.err) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
