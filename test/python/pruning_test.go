package python_test

import (
	"errors"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/test/inprocess"
	"github.com/posnet/posnet/test/topologytest"
)

// testPruning changes the data of a stopped node, because a running one prunes only after thousands of blocks.
func (in installation) testPruning(t *testing.T) {
	t.Parallel()

	design, err := topologytest.Sample("dev")
	check(t, err)
	network := inprocess.Start(t, design, 0)
	node := network.Nodes[0]

	script := filepath.Join(in.root, "test/python/testdata/pruned.py")
	env := []string{"POSNET_URL=" + node.Addresses().API}
	pending := in.python(t, env, script)

	node.Stop()
	id := store.Identity{Network: network.Genesis.Network(), Validator: design.Keys[node.Name].Sign.Public(), Name: node.Name}
	data, err := store.Open(node.Config.DataDir, id, slog.New(slog.DiscardHandler))
	check(t, err)
	_, err = chain.NewHistory(data.Store).Prune(1)
	check(t, errors.Join(err, data.Close()))
	node.Start()

	in.python(t, env, script, pending)
}
