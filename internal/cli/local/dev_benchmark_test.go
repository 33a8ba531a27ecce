package local_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

// BenchmarkDev measures how long a user waits for commands on the built-in network, including the start of
// their processes.
func BenchmarkDev(b *testing.B) {
	path, err := programtest.Build(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}

	dir := b.TempDir()
	posnet := programtest.Program{Path: path, Dir: dir, Env: []string{"XDG_CONFIG_HOME=" + dir}}.MustRun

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
