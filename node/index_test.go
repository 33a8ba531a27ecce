//go:build unix

package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/index"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// A node with blocks and without an index is killed after it has stored the first segment.
func TestKillWhileIndexIsBuilt(t *testing.T) {
	suitetest.FullOnly(t, "further crashes of processes")
	t.Parallel()

	const (
		blocks    = 30
		receivers = genesis.MaxUnsignedPerSecond // of each block; together they need four segments
	)

	o := soleValidator()
	o.Genesis.Params.MaxUnsignedPerSecond = genesis.MaxUnsignedPerSecond
	shop := testchain.OpenAccount("shop")

	var want []types.Hash
	chain := testchain.New(o.Genesis)
	for height := range blocks {
		records := make([]*types.Record, receivers)
		records[0] = chain.Mint(shop, 1, 0)
		for i := 1; i < receivers; i++ {
			records[i] = chain.Mint(testchain.OpenAccount(fmt.Sprint(height, i)), 1, i)
		}

		chain.Add(records...)
		want = slices.Insert(want, 0, records[0].ID())
	}

	p := writeProcess(t, o)
	await.NoError(t, "a kill leaves a part of the index", func() error {
		must(t, os.RemoveAll(p.DataDir()))
		must(t, chain.WriteDataDir(p.DataDir()))

		startAndAwaitIndex(t, p, blocks)
		must(t, p.Kill())

		from := storedIndexStart(t, p, o)
		if from > blocks {
			t.Fatalf("the index on disk begins at block %d: it has lost a segment", from)
		}
		if from == 1 {
			return errors.New("the kill came too late")
		}
		return nil
	})

	startAndAwaitIndex(t, p, 1)
	c, err := p.Dial(t.Context())
	must(t, err)
	defer c.Close()

	history, err := c.History(t.Context(), shop, client.HistoryArgs{Limit: 2 * blocks})
	var got []types.Hash
	for _, r := range history.Records {
		got = append(got, r.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// writeProcess writes the files of a node, without a data directory.
func writeProcess(t *testing.T, o Options) *processes.Process {
	dir := t.TempDir()
	binary, err := processes.Build(t.Context(), "node", dir)
	must(t, err)

	ports, err := freeport.Allocate(1)
	must(t, err)
	t.Cleanup(ports.Release)

	o.Config.Listen.API = ports.Address(0)
	o.Config.DataDir = "data"
	p := &processes.Process{
		Name: o.Config.Name, Dir: dir, Config: o.Config, Binary: binary,
		Genesis:    filepath.Join(dir, "genesis.json"),
		ConfigFile: filepath.Join(dir, "config.json"),
		Keys:       filepath.Join(dir, "keys.json"),
	}
	t.Cleanup(func() { must(t, p.Stop()) })

	must(t, os.WriteFile(p.Genesis, o.Genesis.Encode(), 0o600))
	must(t, os.WriteFile(p.ConfigFile, o.Config.Encode(), 0o600))
	must(t, os.WriteFile(p.Keys, o.Keys.Encode(), 0o600))

	return p
}

// startAndAwaitIndex starts a node, and waits until its index reaches down to a height.
func startAndAwaitIndex(t *testing.T, p *processes.Process, height uint64) {
	must(t, p.Start())

	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()

	must(t, p.AwaitStatus(ctx, func(s message.Status) error {
		if s.Index.From > height {
			return fmt.Errorf("the index is %+v", s.Index)
		}
		return nil
	}))
}

// storedChain is the chain of a store, as far as opening its index needs it.
type storedChain struct {
	index.Chain
	head uint64
}

func (c storedChain) Head() uint64 { return c.head }

// storedIndexStart returns the oldest block of the index on disk. It reads a copy, so that the node has to
// recover from the crash itself.
func storedIndexStart(t *testing.T, p *processes.Process, o Options) uint64 {
	dir := filepath.Join(t.TempDir(), "data")
	must(t, os.CopyFS(dir, os.DirFS(p.DataDir())))

	id := store.Identity{Network: o.Genesis.Network(), Validator: o.Keys.Sign.Public(), Name: p.Name}
	data, err := store.Open(dir, id, nil)
	must(t, err)
	defer data.Close()

	x, err := index.Open(id.Network, storedChain{head: data.Store.Head()}, data.Store)
	must(t, err)

	return x.Status().From
}
