package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/inprocess"
)

func TestCommandsFailAtNodeWithoutSpace(t *testing.T) {
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	full, other := n.Nodes[3], n.Nodes[0]
	run := func(node *inprocess.Node, line string) error {
		_, err := posnet(t.Context(), append(strings.Fields(line), "--url", node.Addresses().API)...)
		return err
	}

	for _, size := range []uint64{inprocess.SizeWithoutRecords, inprocess.SizeWithoutBlocks} {
		inprocess.LimitStorage(size, full)

		for _, line := range []string{"status", "status -ojson", "load", "load --from dev0"} {
			if err := run(full, line); usage.ExitCode(err) != 1 || !strings.Contains(fmt.Sprint(err), "storage.size") {
				t.Errorf("%s with %d bytes: got %v", line, size, err)
			}
		}
		must(t, run(other, "status"))
	}

	inprocess.LimitStorage(inprocess.SizeWithRoom, full)
	must(t, run(full, "status"))
}
