package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

// startClassroom starts a network that builds a block for every three records.
func startClassroom(t *testing.T) *inprocess.Network {
	t.Helper()
	design, err := topologytest.Sample("classroom")
	if err != nil {
		t.Fatal(err)
	}
	return inprocess.Start(t, design, 0)
}

// posnet runs a command in this process.
func posnet(ctx context.Context, args ...string) (output string, err error) {
	var out bytes.Buffer
	root := newRoot("(devel)")
	root.SetArgs(args)
	root.SetOut(&out)
	root.SetErr(io.Discard)
	err = execute(ctx, root)
	return out.String(), err
}

func TestNoQuorum(t *testing.T) {
	t.Parallel()

	n := startClassroom(t)
	n.Nodes[2].Stop()
	n.Nodes[3].Stop()
	await.NoError(t, "the node has noticed both stops", func() error {
		if s, err := n.Nodes[0].Backend().Status(t.Context()); err != nil || s.OnlineStake != 50 {
			return errors.Join(err, fmt.Errorf("the online stake is %d", s.OnlineStake))
		}
		return nil
	})
	url := n.Nodes[0].Addresses().API
	const reason = "no quorum: only 50 of 100 stake is online"
	for _, output := range [][]string{nil, {"--output=json"}} {
		out, err := posnet(t.Context(), append([]string{"status", "--url", url}, output...)...)
		if err == nil || !strings.HasPrefix(err.Error(), "the chain is halted: only 50 of 100 stake is online") || usage.ExitCode(err) != usage.ExitFailed || out == "" {
			t.Errorf("status: %v\n%s", err, out)
		}
	}
	_, err := posnet(t.Context(), "load", "--url", url)
	if err == nil || !strings.Contains(err.Error(), reason) || usage.ExitCode(err) != usage.ExitFailed {
		t.Errorf("load: %v, want %q", err, reason)
	}

	// On a slow machine, the timeout can expire before the node has the record.
	timeout := 250 * time.Millisecond
	await.NoError(t, "send reports an unknown result", func() error {
		timeout *= 2
		_, err := posnet(t.Context(), "send", "--from=dev0", "--to=dev1", "50", "--timeout", timeout.String(), "--url", url)
		isUnknown := err != nil && usage.ExitCode(err) == usage.ExitUnknown
		if !isUnknown || !strings.Contains(err.Error(), "may still be included: "+reason) {
			return fmt.Errorf("want %q, got %w", reason, err)
		}
		return nil
	})
}

func awaitRecord(t *testing.T, n *inprocess.Network) {
	t.Helper()
	await.NoError(t, "a record is in the pool", func() error {
		if s, err := n.Nodes[0].Backend().Status(t.Context()); err != nil || s.PoolSize == 0 {
			return errors.Join(err, errors.New("empty pool"))
		}
		return nil
	})
}

// A transfer and a load survive a broken connection, such as that of kubectl port-forward.
func TestBrokenConnection(t *testing.T) {
	n := startClassroom(t)
	p := startProxy(t, n.Nodes[0].Addresses().API)
	sent := make(chan error, 1)
	go func() {
		_, err := posnet(t.Context(), "send", "--from", "dev0", "--to", "dev1", "50", "--url", p.address)
		sent <- err
	}()
	awaitRecord(t, n)
	p.breakConnections()
	receiver := types.KeyedAccount(types.GenerateKey().Public())
	if err := n.Nodes[0].Dial().Merge(t.Context(), client.Mint(receiver, 1), client.Mint(receiver, 2)); err != nil {
		t.Fatal(err)
	}
	if err := <-sent; err != nil {
		t.Errorf("send: %v", err)
	}
	if balance, err := posnet(t.Context(), "balance", "dev1", "--url", p.address); err != nil || balance != "1000050\n" {
		t.Errorf("dev1 has %s tokens, %v", balance, err)
	}
}

// After Ctrl-C, a record that was sent may still be included.
func TestInterruptedMint(t *testing.T) {
	n := startClassroom(t)
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() {
		_, err := posnet(ctx, "mint", "dev0", "5", "--url", n.Nodes[0].Addresses().API)
		result <- err
	}()
	awaitRecord(t, n)
	cancel()
	if err := <-result; err == nil || !strings.HasPrefix(err.Error(), "interrupted: record ") || usage.ExitCode(err) != usage.ExitUnknown {
		t.Errorf("mint: %v", err)
	}
}

// The last transfers of a load do not wait for a third record.
func TestLoadWithRule(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()

	n := startClassroom(t)
	out, err := posnet(t.Context(), "load", "--rate", "50", "--for", "1s", "--url", n.Nodes[1].Addresses().API)
	if err != nil || !strings.Contains(out, "each committed exactly once") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestInterruptedLoadFailsWithReportAndRefund(t *testing.T) {
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	var out string
	result := make(chan error, 1)
	go func() {
		var err error
		out, err = posnet(ctx, "load", "--from=dev0", "--rate=50", "--for=10m", "-ojson", "--url", n.Nodes[0].Addresses().API)
		result <- err
	}()

	const beyondFunding = 30 // ten payments to the accounts of the load, and a mint for each half second of their wait
	await.NoError(t, "the first transfer", func() error {
		if s, _ := n.Nodes[0].Backend().Status(t.Context()); s.Totals.Records < beyondFunding {
			return fmt.Errorf("the chain has %d records", s.Totals.Records)
		}
		return nil
	})
	interrupt()

	if err := <-result; err == nil || usage.ExitCode(err) != usage.ExitFailed {
		t.Errorf("got %v", err)
	}

	var report struct {
		Sent, Committed int
		Accounted       bool
	}
	must(t, json.Unmarshal([]byte(out), &report))
	if report.Sent == 0 || report.Committed != report.Sent || !report.Accounted {
		t.Errorf("the report is %s", out)
	}
	awaitSpent(t, n, 0)
}

// proxy forwards connections to a node.
type proxy struct {
	address string
	mu      sync.Mutex
	open    []net.Conn
}

func startProxy(t *testing.T, target string) *proxy {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &proxy{address: l.Addr().String()}
	t.Cleanup(func() { l.Close(); p.breakConnections() })
	go func() {
		for {
			from, err := l.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", target)
			if err != nil {
				from.Close()
				continue
			}
			p.mu.Lock()
			p.open = append(p.open, from, to)
			p.mu.Unlock()
			go func() { _, _ = io.Copy(to, from); to.Close() }()
			go func() { _, _ = io.Copy(from, to); from.Close() }()
		}
	}()
	return p
}

func (p *proxy) breakConnections() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.open {
		c.Close()
	}
	p.open = nil
}
