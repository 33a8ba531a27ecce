package bench

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
)

// recordProfile takes the duration of a benchmark, and writes a new file to the directory for profiles.
func recordProfile(b *testing.B, node measuredNode) {
	url := fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%.0f", node.config.Listen.Metrics, duration.Seconds())
	response, err := http.Get(url)
	check(b, err)
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		b.Fatalf("GET %s: %s", url, response.Status)
	}

	file, err := os.CreateTemp(*profileDir, "*.pprof")
	check(b, err)
	_, err = io.Copy(file, response.Body)
	check(b, err)
	check(b, file.Close())
}
