package node

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func startAndClose(t *testing.T, o Options) (network types.Hash, err error) {
	n, err := Start(t.Context(), o)
	if err != nil {
		return network, err
	}
	return n.network, n.Close()
}

func TestDataDirBelongsToOneKeyAndNetwork(t *testing.T) {
	dir := t.TempDir()

	for _, c := range []struct {
		name   string
		change func(*Options)
		want   string // part of the error
	}{
		{"the first start", func(*Options) {}, ""},
		{"another key", func(o *Options) { o.Config.Name, o.Keys = "bob", testchain.KeysOf("bob") }, "belongs to validator alice"},
		{"another genesis", func(o *Options) { o.Genesis.Nonce[0]++ }, "belongs to network"},
		{"a restart", func(*Options) {}, ""},
	} {
		o := soleValidator()
		o.Config.DataDir = dir
		c.change(&o)

		_, err := startAndClose(t, o)
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}

func TestDataDirDeterminesProtocolVersion(t *testing.T) {
	o := soleValidator()
	o.Genesis.Params = genesis.Params{BlockReward: 1}
	version1 := o.Genesis

	// Only the files of version 0 lack this parameter.
	file := regexp.MustCompile(`"maxUnsignedPerSecond": *0,|,\s*"maxUnsignedPerSecond": *0`).ReplaceAll(version1.Encode(), nil)
	version0, err := genesis.Parse(file)
	if err != nil || version0.Version() != 0 || version1.Version() != 1 {
		t.Fatalf("the genesis is not valid in both versions: %v\n%s", err, file)
	}

	o.Config.DataDir = t.TempDir()
	for _, o.Genesis = range []*genesis.Genesis{version0, version1} {
		if network, err := startAndClose(t, o); err != nil || network != version0.Network() {
			t.Errorf("with a genesis of version %d, it runs network %s: %v", o.Genesis.Version(), network.Short(), err)
		}
	}
}

// A node that looked in the working directory would start without its double-sign state.
func TestRelativeDataDirIsNextToTheConfig(t *testing.T) {
	dir := t.TempDir()
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	o := soleValidator()
	o.Config.DataDir = "data"
	files := Files{
		Genesis: write("genesis.json", o.Genesis.Encode()),
		Config:  write("config.json", o.Config.Encode()),
		Keys:    write("keys.json", o.Keys.Encode()),
	}

	t.Chdir(t.TempDir())
	n, err := StartFromFiles(t.Context(), files, ProcessOptions{Version: "test", Log: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	if _, err := os.Stat(filepath.Join(dir, "data", store.IdentityFile)); err != nil {
		t.Error(err)
	}
}
