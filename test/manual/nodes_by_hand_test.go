package manual_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestNodesByHand follows nodes-by-hand.md. Four loopback addresses stand for the computers.
func TestNodesByHand(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has several loopback addresses")
	}
	suitetest.NeedProgram(t, "jq")
	t.Parallel()

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	page := readWithOwnAddresses(t, docsDir+"nodes-by-hand.md")
	commands, script := page.PosnetCommands(), page.First("sh", "hosts=")
	if len(commands) != 5 {
		t.Fatalf("the page must have up, down, node, send and verify: got %q", commands)
	}
	setup, runNode, send, verify := commands[:2], commands[2], commands[3], commands[4]

	for _, c := range setup {
		checkOutput(t, c, s.execute(c.Line))
	}
	programtest.Program{Path: "sh", Dir: s.dir}.MustRun(t, "-ec", script.Code)

	// A quorum is enough, and dave catches up later.
	for _, name := range []string{"alice", "bob", "carol"} {
		s.startNode(name, runNode.Line)
	}
	checkOutput(t, send, s.execute(send.Line))

	s.startNode("dave", runNode.Line)
	await.NoError(t, "the chain of dave", func() error { return compareOutput(verify, s.execute(verify.Line)) })
}

// readWithOwnAddresses returns a page with loopback addresses and free ports.
func readWithOwnAddresses(t *testing.T, page string) *manualtest.Page {
	t.Helper()

	ports, err := freeport.Allocate(2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)

	_, p2p, _ := net.SplitHostPort(ports.Address(0))
	_, api, _ := net.SplitHostPort(ports.Address(1))
	text := strings.NewReplacer("192.0.2.", "127.0.0.", ":9200", ":"+p2p, ":9000", ":"+api).Replace(readText(t, page))

	return manualtest.Parse(t, page, text)
}

// startNode runs a command in the directory of a node, and returns once the node listens. It must stop cleanly after the test.
func (s *shell) startNode(name, line string) {
	s.t.Helper()

	dir := filepath.Join(s.dir, name)
	log, err := os.Create(filepath.Join(dir, "output"))
	if err != nil {
		s.t.Fatal(err)
	}
	defer log.Close()

	cmd := programtest.Program{Path: s.program, Dir: dir}.Command(context.Background(), strings.Fields(line)...)
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGINT) // Wait reports a process that has ended
		if err := cmd.Wait(); err != nil {
			s.t.Errorf("%s ends with %v:\n%s", name, err, readText(s.t, log.Name()))
		}
	})

	await.NoError(s.t, "the start of "+name, func() error {
		if text := readText(s.t, log.Name()); !strings.Contains(text, `"node started"`) {
			return fmt.Errorf("its log is %q", text)
		}
		return nil
	})
}
