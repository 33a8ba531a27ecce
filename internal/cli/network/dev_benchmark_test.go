package network_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/posnet/posnet/test/processes"
)

// BenchmarkDev measures how long a user waits for commands on the built-in network, including the start of
// their processes.
func BenchmarkDev(b *testing.B) {
	dir := b.TempDir()
	program, err := processes.Build(b.Context(), "posnet", dir)
	if err != nil {
		b.Fatal(err)
	}

	posnet := func(b *testing.B, args ...string) {
		cmd := exec.Command(program, args...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "XDG_CONFIG_HOME="+dir)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("posnet %q: %v\n%s", args, err, out)
		}
	}

	up := []string{"up", "--detach", "--api-port=0", "--p2p-port=0", "--metrics-port=0"}
	posnet(b, up...)
	defer posnet(b, "down")

	for _, args := range [][]string{up, {"send", "--from", "dev0", "--to", "dev1", "1"}, {"reset"}} {
		b.Run(args[0], func(b *testing.B) {
			for b.Loop() {
				if args[0] == "up" {
					b.StopTimer()
					posnet(b, "down")
					posnet(b, "reset")
					b.StartTimer()
				}
				posnet(b, args...)
			}

			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "ms/op")
		})
	}
}
