package monitoring_test

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/health/monitoring"
)

func TestPanicIsLoggedAsAnError(t *testing.T) {
	const defect = "planted defect"

	for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
		virtualtest.Test(t, func(t *testing.T) {
			var log strings.Builder
			server := monitoring.Server{
				Probes: monitoring.Probes{
					Alive: func() error { panic(defect) },
					Ready: func(context.Context) (string, error) { panic(defect) },
				},
				Metrics: prometheus.NewRegistry(),
				Logger:  slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelError})),
			}
			server.Metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "broken"}, func() float64 { panic(defect) }))

			l := virtualtest.Listen(t)
			go server.Serve(t.Context(), l)

			client := http.Client{Transport: &http.Transport{DialContext: virtualtest.Dial, DisableKeepAlives: true}}
			if response, err := client.Get("http://" + l.Addr().String() + path); err == nil {
				response.Body.Close()
				if response.StatusCode == http.StatusOK {
					t.Errorf("GET %s succeeded", path)
				}
			}
			synctest.Wait()

			if !strings.Contains(log.String(), defect) {
				t.Errorf("after GET %s, the errors in the log are %q", path, &log)
			}
		})
	}
}
