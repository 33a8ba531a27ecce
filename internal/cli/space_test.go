package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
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

func TestLoadNamesTheRemedyWhileItRuns(t *testing.T) {
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	messages, errs := io.Pipe()
	root := newRoot("v1")
	root.SetArgs([]string{"load", "--rate=10", "--for=10m", "--url", n.Nodes[0].Addresses().API})
	root.SetOut(io.Discard)
	root.SetErr(errs)
	go func() { errs.CloseWithError(execute(ctx, root)) }()

	await.NoError(t, "the load has begun", func() error {
		if s, _ := n.Nodes[0].Backend().Status(t.Context()); s.Height == 0 {
			return errors.New("the chain has no block")
		}
		return nil
	})
	time.AfterFunc(await.Timeout, interrupt)
	inprocess.LimitStorage(inprocess.SizeWithoutRecords, n.Nodes[0])

	lines := bufio.NewScanner(messages)
	for !strings.Contains(lines.Text(), "storage.size") {
		if !lines.Scan() {
			t.Fatalf("the load has ended without a warning: %v", lines.Err())
		}
	}

	inprocess.LimitStorage(inprocess.SizeWithRoom, n.Nodes[0])
	interrupt()
	_, _ = io.Copy(io.Discard, messages) // until the command has ended
}
