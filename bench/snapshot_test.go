package bench

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

var posnetProgram = flag.String("posnet", "", "the posnet program to measure; by default the one in the directory of -node")

const snapshotManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: restored}
spec:
  validators: [{name: validator, stake: 25, replicas: 4}]
  builder: {when: "true", interval: 100ms}
  ledger: {snapshot: large}
`

// BenchmarkSnapshotStart runs posnet up with four validators from a snapshot of 100,000 accounts until all have the
// first block. cpu-s is the processor time of all five processes; only Unix includes that of the validators.
func BenchmarkSnapshotStart(b *testing.B) {
	s := &genesis.Snapshot{Origin: genesis.Origin{Name: "original", Height: 1}}
	for range 100_000 {
		account := types.KeyedAccount(types.GenerateKey().Public())
		s.Accounts = append(s.Accounts, genesis.Account{Account: account, Balance: 1000, Nonce: 1})
	}
	genesis.SortAccounts(s.Accounts)

	args := []string{
		"up", "--until=height=1", "--timeout=" + stepTimeout.String(),
		"--api-port=0", "--p2p-port=0", "--metrics-port=0",
	}
	for _, content := range [][]byte{[]byte(snapshotManifest), manifest.EncodeSnapshot("large", s)} {
		path := filepath.Join(b.TempDir(), "file.yaml")
		if err := os.WriteFile(path, content, 0o600); err != nil {
			b.Fatal(err)
		}
		args = append(args, "--filename="+path)
	}

	var cpu time.Duration
	for b.Loop() {
		cmd := exec.CommandContext(b.Context(), *posnetProgram, append(args, "--dir="+b.TempDir())...)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s")
}
