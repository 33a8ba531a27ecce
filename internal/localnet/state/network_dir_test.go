package state_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// createNetwork creates and closes the directory of a network with one validator.
func createNetwork(t testing.TB, dir string) *genesis.Genesis {
	t.Helper()
	f := mustOpen(t, dir)
	defer f.Close()
	keys, err := f.Keys("alice", true)
	must(t, err)
	authority, err := f.Authority(true)
	must(t, err)
	g := &genesis.Genesis{
		Name: "alpha", Time: 1, Authority: authority.Public(),
		Validators: []genesis.Validator{{Name: "alice", Key: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: 1}},
	}
	must(t, f.SetMembers([]string{"alice"}))
	must(t, f.WriteConfig(&config.Config{Name: "alice"}))
	must(t, f.WriteGenesis(g))
	return g
}

func mustOpen(t testing.TB, dir string) *state.NetworkDir {
	t.Helper()
	f, err := state.Open(dir, "alpha")
	must(t, err)
	return f
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error, want one with %q", parts)
	}
	for _, p := range parts {
		if !strings.Contains(err.Error(), p) {
			t.Errorf("error %q lacks %q", err, p)
		}
	}
}

func writeFile(t *testing.T, text string, path ...string) {
	t.Helper()
	name := filepath.Join(path...)
	must(t, os.MkdirAll(filepath.Dir(name), 0o700))
	must(t, os.WriteFile(name, []byte(text), 0o600))
}

func TestNetworkDirPersists(t *testing.T) {
	dir := t.TempDir()
	g := createNetwork(t, dir)
	f := mustOpen(t, dir)
	defer f.Close()
	loaded, err := f.Genesis()
	must(t, err)
	if loaded.Network() != g.Network() {
		t.Errorf("got network %s, want %s", loaded.Network(), g.Network())
	}
	authority, err := f.Authority(false)
	must(t, err)
	if authority.Public() != g.Authority {
		t.Error("the key of the authority changed")
	}
	keys, err := f.Keys("alice", false)
	must(t, err)
	if keys.Sign.Public() != g.Validators[0].Key || keys.VRF.Public() != g.Validators[0].VRFKey {
		t.Error("the keys of alice changed")
	}
	if names, err := f.Members(); err != nil || len(names) != 1 || names[0] != "alice" {
		t.Errorf("members %v, error %v; want alice", names, err)
	}
	if again, err := f.Keys("alice", true); err != nil || again.Sign.Public() != keys.Sign.Public() {
		t.Errorf("the keys of alice were replaced, error %v", err)
	}
}

func TestSecretFileModes(t *testing.T) {
	dir := t.TempDir()
	createNetwork(t, dir)
	for _, name := range []string{"authority.json", "alice/keys.json"} {
		info, err := os.Stat(filepath.Join(dir, "alpha", name))
		must(t, err)
		if mode := info.Mode().Perm(); mode != 0o600 {
			t.Errorf("%s has mode %o, want 600", name, mode)
		}
	}
}

func TestSecretReplacesLeftover(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, dir)
	defer f.Close()
	must(t, os.WriteFile(filepath.Join(dir, "alpha", "control.json.tmp"), nil, 0o644))
	must(t, f.WriteSecret(state.ControlFile, "secret"))
	info, err := os.Stat(filepath.Join(dir, "alpha", "control.json"))
	must(t, err)
	if mode := info.Mode().Perm(); mode != 0o600 {
		t.Errorf("control.json has mode %o, want 600", mode)
	}
}

// TestLinksAreRejected checks that a prepared directory cannot make posnet write to other files.
func TestLinksAreRejected(t *testing.T) {
	for _, link := range []string{"network.log", "genesis.json.tmp", "alice/node.log", "alice/data"} {
		t.Run(link, func(t *testing.T) {
			dir := t.TempDir()
			createNetwork(t, dir)
			must(t, os.Symlink(filepath.Join(dir, "precious"), filepath.Join(dir, "alpha", link)))
			_, err := state.Open(dir, "alpha")
			wantError(t, err, link+" is neither a file nor a directory", "--dir")
		})
	}
	t.Run("network directory", func(t *testing.T) {
		dir := t.TempDir()
		createNetwork(t, dir)
		must(t, os.Symlink("alpha", filepath.Join(dir, "beta")))
		f, err := state.Open(dir, "beta")
		must(t, err)
		must(t, f.Close())
	})
}

func TestNetworkDirIsLocked(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, dir)
	_, err := state.Open(dir, "alpha")
	wantError(t, err, "network alpha is already running", "--dir")
	other, err := state.Open(dir, "beta")
	must(t, err)
	must(t, other.Close())
	must(t, f.Close())
	must(t, mustOpen(t, dir).Close())
}

func TestForeignDirectoryIsLeftAlone(t *testing.T) {
	for _, file := range []string{"alpha/thesis.txt", "alpha/photos/holiday.jpg", "alpha/experiment/data/results.csv", "alpha/genesis.json", "alpha/posnet.txt"} {
		t.Run(file, func(t *testing.T) {
			dir := t.TempDir()
			writeFile(t, "precious", dir, file)
			_, err := state.Open(dir, "alpha")
			wantError(t, err, "is not a network directory of posnet", "--dir")
			if _, err := os.Stat(filepath.Join(dir, "alpha", "network.lock")); err == nil {
				t.Error("a lock was left in a foreign directory")
			}
		})
	}
	t.Run("file instead of a directory", func(t *testing.T) {
		dir := t.TempDir()
		writeFile(t, "precious", dir, "alpha")
		_, err := state.Open(dir, "alpha")
		wantError(t, err, "is not a directory", "--dir")
	})
}

func TestResetDeletesTheNetwork(t *testing.T) {
	dir := t.TempDir()
	createNetwork(t, dir)
	writeFile(t, "{}", dir, "alpha", "alice", "data", "IDENTITY")
	writeFile(t, "blocks", dir, "alpha", "alice", "data", "chain", "CURRENT")
	writeFile(t, "{}", dir, "alpha", "bob", "data", "IDENTITY") // the keys are lost
	f := mustOpen(t, dir)
	deleted, err := f.Reset()
	must(t, err)
	if want := []string{"alice", "authority.json", "bob", "genesis.json", "members.json"}; !slices.Equal(deleted, want) {
		t.Errorf("deleted %q, want %q", deleted, want)
	}
	if g, err := f.Genesis(); g != nil || err != nil {
		t.Errorf("after a reset: genesis %v, error %v", g, err)
	}
	if _, err := f.Keys("alice", false); err == nil {
		t.Error("alice still has keys")
	}
	if _, err := os.Stat(filepath.Join(dir, "alpha", "alice", "data")); err == nil {
		t.Error("alice still has a chain")
	}
	_, err = state.Open(dir, "alpha")
	wantError(t, err, "is already running")
	must(t, f.Close())
	must(t, mustOpen(t, dir).Close())
}

func TestResetKeepsForeignFiles(t *testing.T) {
	for _, file := range []string{"thesis.txt", "alice/thesis.txt", "experiment/data/results.csv", "alice.old/keys.json"} {
		t.Run(file, func(t *testing.T) {
			dir := t.TempDir()
			createNetwork(t, dir)
			writeFile(t, "precious", dir, "alpha", file)
			f := mustOpen(t, dir)
			defer f.Close()
			_, err := f.Reset()
			must(t, err)
			if _, err := os.Stat(filepath.Join(dir, "alpha", file)); err != nil {
				t.Error(err)
			}
			if g, err := f.Genesis(); g != nil || err != nil { // a new network can start
				t.Errorf("after a reset: genesis %v, error %v", g, err)
			}
		})
	}
}

func TestCorruptFiles(t *testing.T) {
	tests := []struct {
		file, text string
		read       func(*state.NetworkDir) error
	}{
		{"genesis.json", `{"name": "alp`, func(f *state.NetworkDir) error { _, err := f.Genesis(); return err }},
		{"genesis.json", `{"name": "alpha"}`, func(f *state.NetworkDir) error { _, err := f.Genesis(); return err }},
		{"authority.json", "", func(f *state.NetworkDir) error { _, err := f.Authority(false); return err }},
		{"authority.json", "{}", func(f *state.NetworkDir) error { _, err := f.Authority(true); return err }},
		{"members.json", `{"members": ["../bob"]}`, func(f *state.NetworkDir) error { _, err := f.Members(); return err }},
		{"members.json", "[1]", func(f *state.NetworkDir) error { _, err := f.Members(); return err }},
		{"alice/keys.json", `{"sign": "00"}`, func(f *state.NetworkDir) error { _, err := f.Keys("alice", false); return err }},
	}
	for _, tt := range tests {
		t.Run(tt.file, func(t *testing.T) {
			dir := t.TempDir()
			createNetwork(t, dir)
			writeFile(t, tt.text, dir, "alpha", tt.file)
			f := mustOpen(t, dir)
			defer f.Close()
			wantError(t, tt.read(f), tt.file+" is corrupt", "--reset")
		})
	}
}

func TestMissingFiles(t *testing.T) {
	dir := t.TempDir()
	createNetwork(t, dir)
	writeFile(t, "{}", dir, "alpha", "alice", "data", "IDENTITY")
	for _, name := range []string{"genesis.json", "authority.json", "alice/keys.json"} {
		must(t, os.Remove(filepath.Join(dir, "alpha", name)))
	}
	f := mustOpen(t, dir)
	defer f.Close()
	_, err := f.Genesis()
	wantError(t, err, "genesis.json is missing", "--reset")
	_, err = f.Authority(false)
	wantError(t, err, "authority.json is missing", "--reset")
	_, err = f.Keys("alice", false)
	wantError(t, err, "keys.json is missing", "--reset")
}

// TestInterruptedCreationResumes checks that the next run uses the keys of an interrupted one.
func TestInterruptedCreationResumes(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, dir)
	keys, err := f.Keys("alice", true)
	must(t, err)
	authority, err := f.Authority(true)
	must(t, err)
	must(t, f.Close())
	writeFile(t, "half a gen", dir, "alpha", "genesis.json.tmp")

	f = mustOpen(t, dir)
	defer f.Close()
	if g, err := f.Genesis(); g != nil || err != nil {
		t.Fatalf("genesis %v, error %v", g, err)
	}
	same, err := f.Keys("alice", false)
	must(t, err)
	again, err := f.Authority(true)
	must(t, err)
	if same.Sign.Public() != keys.Sign.Public() || again.Public() != authority.Public() {
		t.Error("the keys changed")
	}
	var zero types.PublicKey
	if again.Public() == zero {
		t.Error("the authority has no key")
	}
}

func TestForeignFilesDoNotBlock(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "alpha")
	writeFile(t, "", path, ".DS_Store")
	createNetwork(t, dir)

	must(t, os.CopyFS(path+"/alice-backup", os.DirFS(path+"/alice")))
	must(t, os.Symlink("user@host.1", path+"/alice/.#config.json"))
	must(t, os.Symlink("alice/node.log", path+"/latest.log"))

	f := mustOpen(t, dir)
	defer f.Close()
	_, err := f.Reset()
	must(t, err)

	_, err = os.Stat(path + "/alice-backup/keys.json")
	must(t, err)
}

func TestIsLost(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, dir)
	defer f.Close()
	if f.IsLost() {
		t.Error("an intact directory is lost")
	}

	must(t, os.Rename(f.Path(), filepath.Join(dir, "moved")))
	if !f.IsLost() {
		t.Error("a moved directory is not lost")
	}

	writeFile(t, "", f.Path(), "network.lock")
	if !f.IsLost() {
		t.Error("a directory that another network has replaced is not lost")
	}
}

// A leaving validator that does not prune stays an archive, so an unknown config must not count as pruning.
func TestPrunes(t *testing.T) {
	f := mustOpen(t, t.TempDir())
	defer f.Close()

	for name, tt := range map[string]struct {
		config string
		want   bool
	}{
		"pruning": {`{"storage": {"keepBlocks": 1}}`, true},
		"archive": {`{"storage": {"keepBlocks": 0}}`, false},
		"corrupt": {`{"storage": {"keepBlocks": 1}, "name": 1}`, false},
	} {
		writeFile(t, tt.config, f.NodeDir(name), "config.json")
		if got := f.Prunes(name); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// Only release 8bc7d42 wrote no marker file.
func TestUnmarkedNetwork(t *testing.T) {
	const version0 = `{"openAccounts": true}`

	for name, tt := range map[string]struct {
		params, lacks string
		opens         bool
	}{
		"network of that release": {version0, "members.json", true},
		"copy of its genesis":     {version0, "authority.json", false},
		"without a genesis":       {version0, "genesis.json", false},
		"copy of a later network": {"{}", "members.json", false},
	} {
		dir := t.TempDir()
		var fields map[string]json.RawMessage
		must(t, json.Unmarshal(createNetwork(t, dir).Encode(), &fields))
		fields["params"] = json.RawMessage(tt.params)
		text, err := json.Marshal(fields)
		must(t, err)

		writeFile(t, string(text), dir, "alpha", "genesis.json")
		must(t, os.Remove(filepath.Join(dir, "alpha", "posnet.txt")))
		must(t, os.Remove(filepath.Join(dir, "alpha", tt.lacks)))

		f, err := state.Open(dir, "alpha")
		if err == nil {
			f.Close()
		}
		if (err == nil) != tt.opens {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
