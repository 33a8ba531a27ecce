package bench

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// idleManifest is a network with default timeouts that builds a block only for a record.
const idleManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: bench}
spec:
  validators: [{name: node, stake: 25, replicas: %d}]
  builder: {when: "pool.size > 0"}
  faucet: {enabled: true}
`

const (
	// settleTime passes between the first payment and the measurement of an idle network.
	settleTime = 10 * time.Second
	// idleTime is a multiple of the intervals of heartbeats and reports with 50 and with 100 validators.
	idleTime = 40 * time.Second
)

// BenchmarkReady measures posnet up and its validators from their start, over a first payment, to an idle chain.
//
//	ready-s, ready-cpu-s  time and processor time until posnet up reports that the network is ready
//	connections/link      TCP connections that the machine accepted by then, with those of the polls of posnet up
//	warnings              printed until the payment was committed
//	payment-s, round      time of that payment, and the round of its block
//	idle-millicores       processor time on the idle chain
//	idle-writes/s         system calls, for all nodes together
//	idle-pss-MiB          memory of all processes together
func BenchmarkReady(b *testing.B) {
	for _, validators := range []int{4, 20, 50, 100} {
		b.Run(fmt.Sprintf("validators=%d", validators), func(b *testing.B) { measureReady(b, validators) })
	}
}

func measureReady(b *testing.B, validators int) {
	ctx, cancel := context.WithTimeout(b.Context(), stepTimeout)
	defer cancel()

	warnings, err := os.Create(filepath.Join(b.ArtifactDir(), "stderr"))
	check(b, err)
	defer warnings.Close()

	up := upCommand(b, fmt.Sprintf(idleManifest, validators), "--tethered", "--timeout", stepTimeout.String())
	up.Stderr = warnings
	tether, err := up.StdinPipe()
	check(b, err)
	stdout, err := up.StdoutPipe()
	check(b, err)

	began, accepted := time.Now(), acceptedConnections(b)
	check(b, up.Start())
	b.Cleanup(func() { _ = up.Wait() }) // the end of the benchmark kills it

	var ready struct{ URL string }
	if err := json.NewDecoder(stdout).Decode(&ready); err != nil {
		b.Fatalf("posnet up is not ready: %v: see %s", err, warnings.Name())
	}
	b.ReportMetric(time.Since(began).Seconds(), "ready-s")
	b.ReportMetric((acceptedConnections(b)-accepted)/float64(validators*(validators-1)), "connections/link")

	nodes := append(findValidators(b, up.Process.Pid), measuredNode{pid: up.Process.Pid})
	b.ReportMetric(readUsage(b, nodes).nodes, "ready-cpu-s")

	measureFirstPayment(ctx, b, ready.URL)
	b.ReportMetric(countWarnings(b, warnings.Name()), "warnings")
	measureIdle(b, nodes)
	b.ReportMetric(0, "ns/op")

	check(b, tether.Close())
	check(b, up.Wait())
}

func measureFirstPayment(ctx context.Context, b *testing.B, url string) {
	c, err := client.Dial(ctx, url, client.Options{})
	check(b, err)
	defer c.Close()

	began := time.Now()
	check(b, c.Merge(ctx, client.Mint(types.KeyedAccount(types.GenerateKey().Public()), 1)))
	for ; ; time.Sleep(100 * time.Millisecond) {
		status, err := c.Status(ctx)
		check(b, err)
		if status.Height > 0 {
			break
		}
	}
	b.ReportMetric(time.Since(began).Seconds(), "payment-s")

	block, err := c.Block(ctx, 1, client.BlockArgs{})
	check(b, err)
	b.ReportMetric(float64(block.Round), "round")
}

func measureIdle(b *testing.B, nodes []measuredNode) {
	time.Sleep(settleTime)
	before := readUsage(b, nodes)
	time.Sleep(idleTime)
	after := readUsage(b, nodes)

	seconds := after.at.Sub(before.at).Seconds()
	used := after.nodes - before.nodes
	b.ReportMetric(1000*used/seconds, "idle-millicores")
	b.ReportMetric(float64(after.writes-before.writes)/seconds, "idle-writes/s")
	b.ReportMetric(float64(after.pss)/mebibyte, "idle-pss-MiB")
	b.ReportMetric(max(0, after.machine-before.machine-used)/seconds, "other-cores")
}

// acceptedConnections returns how many TCP connections the machine has accepted so far.
func acceptedConnections(b *testing.B) float64 {
	self, err := procfs.Self()
	check(b, err)
	counters, err := self.Snmp()
	check(b, err)

	return *counters.PassiveOpens
}

func countWarnings(b *testing.B, path string) (count float64) {
	file, err := os.Open(path)
	check(b, err)
	defer file.Close()

	for lines := bufio.NewScanner(file); lines.Scan(); {
		if strings.Contains(lines.Text(), "  warning  ") {
			count++
		}
	}
	return count
}
