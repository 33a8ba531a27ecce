package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// emptyBlocksManifest is a network whose first record starts the chain. Its timeout is long, because many processes
// share the cores.
const emptyBlocksManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: bench}
spec:
  validators: [{name: node, stake: 25, replicas: %d}]
  builder: {when: "pool.size > 0 || height > 1", interval: 1s}
  consensus: {minBlockInterval: 0s, proposeTimeout: 10s}
  faucet: {enabled: true}
`

// BenchmarkEmptyBlocks measures posnet up and its validators while they commit empty blocks, after all are connected.
// It reports the common metrics per block. Only one validator serves counters, which stand for those of all.
func BenchmarkEmptyBlocks(b *testing.B) {
	for _, validators := range []int{4, 20, 50, 100} {
		b.Run(fmt.Sprintf("validators=%d", validators), func(b *testing.B) { measureEmptyBlocks(b, validators) })
	}
}

func measureEmptyBlocks(b *testing.B, validators int) {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()

	up := upCommand(b, fmt.Sprintf(emptyBlocksManifest, validators), "--plain")
	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	check(b, up.Start())
	b.Cleanup(func() { _ = up.Wait() }) // the end of the benchmark interrupts it

	nodes := awaitValidators(ctx, b, up.Process.Pid, validators)
	c, err := client.Dial(ctx, nodes[0].config.Listen.API, client.Options{})
	check(b, err)
	defer c.Close()

	check(b, c.Merge(ctx, client.Mint(types.KeyedAccount(types.GenerateKey().Public()), 1)))
	blocks, err := c.Subscribe(ctx, message.TopicBlocks)
	check(b, err)
	awaitBlocks(ctx, b, blocks, *warmUp)

	sampled := slices.DeleteFunc(slices.Clone(nodes), func(n measuredNode) bool { return n.config.Listen.Metrics == "" })
	counted := scrapeAll(b, sampled)
	awaitBlocks(ctx, b, blocks, *warmUp)

	nodes = append(nodes, measuredNode{pid: up.Process.Pid})
	before := readUsage(b, nodes)
	count := awaitBlocks(ctx, b, blocks, *duration)
	readUsage(b, nodes).report(b, before, count, 0)

	grown := scrapeAll(b, sampled).since(counted)
	for series := range grown {
		grown[series] *= float64(validators)
	}
	reportCounts(b, grown, validators)
	b.ReportMetric(0, "ns/op")

	check(b, up.Cancel())
	check(b, up.Wait())
	reportDisk(b, nodes[0].config.DataDir, 0)
}

// awaitValidators returns the child processes of posnet up, once each is connected to all others.
func awaitValidators(ctx context.Context, b *testing.B, parent, count int) []measuredNode {
	isConnecting := func(node measuredNode) bool {
		c, err := client.Dial(ctx, node.config.Listen.API, client.Options{})
		if err != nil {
			return true
		}
		defer c.Close()

		status, err := c.Status(ctx)
		return err != nil || status.Peers < count-1
	}

	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		nodes := findValidators(b, parent)
		if len(nodes) == count && !slices.ContainsFunc(nodes, isConnecting) {
			return nodes
		}
	}

	b.Fatalf("%d validators have not connected in %v", count, stepTimeout)
	return nil
}

func findValidators(b *testing.B, parent int) (nodes []measuredNode) {
	all, err := procfs.AllProcs()
	check(b, err)

	for _, p := range all {
		stat, err := p.Stat()
		if err != nil { // it has exited
			continue
		}
		if p.PID == parent && stat.State == "Z" {
			b.Fatal("posnet up has exited")
		}

		if args, _ := p.CmdLine(); stat.PPID == parent && len(args) == 3 {
			file, err := config.Open(state.NodeFiles(args[2]).Config)
			check(b, err)

			c := *file.Config()
			c.DataDir = filepath.Join(args[2], c.DataDir)
			nodes = append(nodes, measuredNode{p.PID, &c})
		}
	}

	return nodes
}

// awaitBlocks counts blocks up to the first one after a time. Polling would add to the processor time of the node.
func awaitBlocks(ctx context.Context, b *testing.B, blocks *client.Subscription, least time.Duration) (count int) {
	for began := time.Now(); time.Since(began) < least; count++ {
		select {
		case _, open := <-blocks.Events:
			if !open {
				b.Fatal("the node has closed the connection")
			}
		case <-ctx.Done():
			b.Fatalf("the network has committed only %d blocks in %v", count, stepTimeout)
		}
	}

	return count
}
