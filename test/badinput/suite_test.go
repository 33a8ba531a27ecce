// Package badinput_test sends invalid input to all ports of real nodes and damages their files. The
// result must be one clear error message and no loss of data.
package badinput_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// checkGolden compares text with a file in testdata.
func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	gotLines, wantLines := strings.Split(got, "\n"), strings.Split(string(want), "\n")
	for i := range max(len(gotLines), len(wantLines)) {
		g, w := lineAt(gotLines, i), lineAt(wantLines, i)
		if g != w {
			t.Errorf("%s:%d (run with -update to accept)\n got %s\nwant %s", path, i+1, g, w)
		}
	}
}

func lineAt(all []string, i int) string {
	if i < len(all) {
		return all[i]
	}
	return "(nothing)"
}

// nodeBinary builds the node program once.
var nodeBinary = sync.OnceValues(func() (string, error) {
	return processes.Build(context.Background(), "node", buildDir)
})

var buildDir string

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	if buildDir, err = os.MkdirTemp("", "posnet-badinput-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	_ = os.RemoveAll(buildDir) // a directory for temporary files
	os.Exit(code)
}

// seededKey returns a key that is the same in each run, because error messages contain keys.
func seededKey(text string) types.PrivateKey {
	return types.NewPrivateKey([32]byte(types.SumHash([]byte(text))))
}

func seededKeys(name string) config.Keys {
	return config.Keys{Sign: seededKey("sign " + name), VRF: seededKey("vrf " + name)}
}

// writeNetwork writes the files of a network with these validators to dir. Only the ports differ
// between runs.
func writeNetwork(t *testing.T, dir string, validators ...string) *processes.Network {
	t.Helper()
	program, err := nodeBinary()
	if err != nil {
		t.Fatal(err)
	}
	d, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators = nil
	for _, name := range validators {
		d.Spec.Validators = append(d.Spec.Validators, v1alpha1.Validator{Name: name, Stake: 25})
		d.Keys[name] = seededKeys(name)
	}
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	d.Authority, d.Nonce = seededKey("authority"), types.SumHash([]byte("nonce"))
	d.Time = 1767225600_000000000 // 2026-01-01
	n, err := processes.WriteNetwork(d, program, dir, 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	return n
}

func startNetwork(t *testing.T, n *processes.Network) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	if err := n.Start(ctx); err != nil {
		t.Fatal(err)
	}
}

// mintBlock commits a block of three records and waits until a node has it. It returns the previous
// height.
func mintBlock(t *testing.T, p *processes.Process) uint64 {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	c, err := p.Dial(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	before, err := c.Status(ctx)
	if err != nil {
		t.Fatal(err)
	}
	to := types.KeyedAccount(seededKey("receiver").Public())
	if err := c.Merge(ctx, client.Mint(to, 1), client.Mint(to, 2), client.Mint(to, 3)); err != nil {
		t.Fatal(err)
	}
	err = p.AwaitStatus(ctx, func(s message.Status) error {
		if s.Height <= before.Height {
			return fmt.Errorf("the height is %d", s.Height)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return before.Height
}

func networkID(t *testing.T, c *nodeCopy) types.Hash {
	t.Helper()
	g, err := genesis.Load(c.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	return g.Network()
}
