package bench

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

var upTimeout = flag.Duration("up-timeout", stepTimeout, "the time after which BenchmarkUp fails")

// upManifest is a network with default timeouts that builds empty blocks without a pause.
const upManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: bench}
spec:
  validators: [{name: node, stake: 1, replicas: %d}]
  builder: {when: "pool.size >= 0"}
  consensus: {minBlockInterval: 0s}
`

// BenchmarkUp runs posnet up with a new network. It fails unless every validator commits 20 blocks.
//
//	total-s, cpu-s  time and processor time of all processes, including start and stop
//	blocks          committed by then
//	peak-MiB        the most memory that a node or posnet itself ever held
func BenchmarkUp(b *testing.B) {
	for _, validators := range []int{31, 100} {
		b.Run(fmt.Sprintf("validators=%d", validators), func(b *testing.B) { measureUp(b, validators) })
	}
}

// upCommand returns posnet up for a new network. It ends with the benchmark.
func upCommand(b *testing.B, manifest string, flags ...string) *exec.Cmd {
	dir := b.ArtifactDir()
	file := filepath.Join(dir, "network.yaml")
	check(b, os.WriteFile(file, []byte(manifest), 0o600))

	args := []string{"up", "-f", file, "--dir", dir, "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0"}
	return exec.CommandContext(b.Context(), *posnetProgram, append(args, flags...)...)
}

func measureUp(b *testing.B, validators int) {
	const blocks = 20

	var warnings bytes.Buffer
	up := upCommand(b, fmt.Sprintf(upManifest, validators),
		"-o", "json", "--until", fmt.Sprint("height=", blocks), "--timeout", upTimeout.String())
	up.Stderr = &warnings

	began := time.Now()
	out, err := up.Output()
	if err != nil {
		b.Fatalf("posnet up: %v: %s", err, warnings.Bytes()[max(0, warnings.Len()-1000):])
	}

	var result v1alpha1.PosNetwork
	if err := json.Unmarshal(out, &result); err != nil {
		b.Fatal(err)
	}

	done := 0
	for _, v := range result.Status.ValidatorStatuses {
		if v.Height >= blocks {
			done++
		}
	}
	if done != validators {
		b.Fatalf("%d of %d validators have reported block %d", done, validators, blocks)
	}

	// The usage of a process includes the children that it has waited for. Linux counts memory in KiB.
	state := up.ProcessState
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(time.Since(began).Seconds(), "total-s")
	b.ReportMetric((state.UserTime() + state.SystemTime()).Seconds(), "cpu-s")
	b.ReportMetric(float64(result.Status.Height), "blocks")
	b.ReportMetric(float64(state.SysUsage().(*syscall.Rusage).Maxrss)/1024, "peak-MiB")
}
