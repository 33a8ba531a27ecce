package monitoring_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/health/monitoring"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func serve(t *testing.T, ready monitoring.Ready) (address string) {
	t.Helper()
	l := virtualtest.Listen(t)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "posnet_test"}))
	probes := monitoring.Probes{Alive: func() error { return nil }, Ready: ready}
	server := monitoring.Server{Probes: probes, Metrics: registry, Logger: slog.New(slog.DiscardHandler)}
	go func() { done <- server.Serve(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Serve: %v", err)
		}
	})
	return l.Addr().String()
}

func get(t *testing.T, url string) (status int, body string) {
	t.Helper()
	transport := &http.Transport{DisableKeepAlives: true, DialContext: virtualtest.Dial}
	client := http.Client{Timeout: time.Minute, Transport: transport}
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestEndpoints(t *testing.T) {
	var warning string
	var reason error
	address := serve(t, func(context.Context) (string, error) { return warning, reason })
	check := func(path string, status int, prefix string) {
		t.Helper()
		if got, body := get(t, "http://"+address+path); got != status || !strings.HasPrefix(body, prefix) {
			t.Errorf("GET %s: status %d, body %q, want status %d, body %q", path, got, body, status, prefix)
		}
	}
	check("/healthz", 200, "ok\n")
	check("/readyz", 200, "ready\n")
	check("/metrics", 200, "# HELP posnet_test")
	check("/", 404, "")
	warning = "only 57 of 100 stake is online"
	check("/readyz", 200, "ready; warning: only 57 of 100 stake is online\n")
	reason = errors.New("the node has 3 blocks, its peers 9")
	check("/readyz", 503, "the node has 3 blocks, its peers 9\n")
	check("/healthz", 200, "ok\n")
}

// Idle connections do not block a probe.
func TestProbeDespiteIdleConnections(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		address := serve(t, func(context.Context) (string, error) { return "", nil })
		for range 320 {
			c, err := virtualtest.Dial(t.Context(), "tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
		}
		began := time.Now()
		if status, _ := get(t, "http://"+address+"/healthz"); status != 200 {
			t.Errorf("status %d", status)
		}
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("the probe took %v: the kubelet times out after 5 s", took)
		}
	})
}

func TestFailedLiveness(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	probes := monitoring.Probes{Alive: func() error { return errors.New("stuck") }}
	go monitoring.Server{Probes: probes, Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler)}.Serve(t.Context(), l)

	status, body := get(t, "http://"+l.Addr().String()+"/healthz")
	if status != http.StatusServiceUnavailable || body != "stuck\n" {
		t.Errorf("%d %q", status, body)
	}
}
