package monitoring

import (
	"io"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// The profiler of the runtime stops the virtual clock, so a text stands in for its result.
func TestProfileOutlastsTimeouts(t *testing.T) {
	original := cpuRecorder
	t.Cleanup(func() { cpuRecorder = original })

	var out io.Writer
	cpuRecorder.start = func(w io.Writer) error { out = w; return nil }
	cpuRecorder.stop = func() { io.WriteString(out, "samples") }

	virtualtest.Test(t, func(t *testing.T) {
		l := virtualtest.Listen(t)
		server := Server{Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Pprof: true}
		go server.Serve(t.Context(), l)
		client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: virtualtest.Dial}}

		for query, want := range map[string]time.Duration{"": 30 * time.Second, "?seconds=300": 5 * time.Minute} {
			began := time.Now()
			response, err := client.Get("http://" + l.Addr().String() + "/debug/pprof/profile" + query)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(response.Body)
			response.Body.Close()

			if took := time.Since(began); err != nil || string(body) != "samples" || took != want {
				t.Errorf("profile%s: %q after %v, want the samples after %v: %v", query, body, took, want, err)
			}
		}
	})
}
