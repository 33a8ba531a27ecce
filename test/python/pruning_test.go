package python_test

import (
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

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
	check(t, node.PruneFirstBlock())
	node.Start()

	in.python(t, env, script, pending)

	firstProgram := manualtest.Parse(t, "python-client.md", in.read(t, "docs/python-client.md")).First("python", "").Code
	in.runExample(t, firstProgram, node.Addresses().API)
}
