package monitoring_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"runtime/pprof"
	"strings"
	"sync"
	"testing"

	"github.com/google/pprof/profile"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/health/monitoring"
)

// servePprof returns the URL of a metrics port with profiles.
func servePprof(t *testing.T) string {
	t.Helper()

	l := virtualtest.Listen(t)
	server := monitoring.Server{
		Probes: monitoring.Probes{
			Alive: func() error { return nil },
			Ready: func(context.Context) (string, error) { return "", nil },
		},
		Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Pprof: true,
	}

	var wg sync.WaitGroup
	wg.Go(func() {
		if err := server.Serve(t.Context(), l); err != nil {
			t.Errorf("Serve: %v", err)
		}
	})
	t.Cleanup(wg.Wait)

	return "http://" + l.Addr().String()
}

func TestPprofIsOffByDefault(t *testing.T) {
	address := serve(t, nil)

	for _, name := range []string{"", "profile", "trace", "heap", "goroutine"} {
		if status, _ := get(t, "http://"+address+"/debug/pprof/"+name); status != http.StatusNotFound {
			t.Errorf("GET /debug/pprof/%s: status %d", name, status)
		}
	}
}

func TestProfilesParse(t *testing.T) {
	url := servePprof(t) + "/debug/pprof/"
	_, index := get(t, url)

	sampleTypes := map[string]string{
		"profile?seconds=1": "cpu", "heap": "inuse_space", "heap?gc=1": "inuse_space", "allocs": "inuse_space",
		"goroutine": "goroutine", "threadcreate": "threadcreate", "block": "delay", "mutex": "delay",
	}
	for path, want := range sampleTypes {
		status, body := get(t, url+path)
		p, err := profile.ParseData([]byte(body))
		if status != http.StatusOK || err != nil {
			t.Fatalf("%s: status %d: %v", path, status, err)
		}
		if got := p.SampleType[len(p.SampleType)-1].Type; got != want {
			t.Errorf("%s has samples of %s, want %s", path, got, want)
		}

		if name, _, _ := strings.Cut(path, "?"); !strings.Contains(index, name+" ") {
			t.Errorf("the index lacks %s:\n%s", name, index)
		}
	}
}

func TestPprofResponses(t *testing.T) {
	url := servePprof(t) + "/debug/pprof/"

	for _, tt := range []struct {
		path   string
		status int
		text   string
	}{
		{"trace", 200, " trace\x00"},
		{"goroutine?debug=1", 200, "TestPprofResponses"},
		{"goroutine?debug=2", 400, "must be 0 or 1"},
		{"goroutine?debug=3", 400, "must be 0 or 1"},
		{"heap?seconds=5", 400, "-diff_base"},
		{"profile?seconds=301", 400, "from 1 to 300"},
		{"profile?seconds=0", 400, "from 1 to 300"},
		{"profile?seconds=-1", 400, "from 1 to 300"},
		{"profile?seconds=NaN", 400, "from 1 to 300"},
		{"profile?seconds=99999999999999999999", 400, "from 1 to 300"},
		{"trace?seconds=11", 400, `seconds is "11": it must be an integer from 1 to 10`},
		{"cmdline", 404, `no profile "cmdline"`},
	} {
		if status, body := get(t, url+tt.path); status != tt.status || !strings.Contains(body, tt.text) {
			t.Errorf("%s: status %d, body %.200q, want %d with %q", tt.path, status, body, tt.status, tt.text)
		}
	}
}

func TestSecondCPUProfile(t *testing.T) {
	if err := pprof.StartCPUProfile(io.Discard); err != nil {
		t.Skip(err) // go test -cpuprofile
	}
	defer pprof.StopCPUProfile()

	if status, body := get(t, servePprof(t)+"/debug/pprof/profile"); status != http.StatusConflict {
		t.Errorf("status %d: %s", status, body)
	}
}

// holdProfile keeps a profile in progress until ctx ends.
func holdProfile(ctx context.Context, url string) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

	for ctx.Err() == nil { // another request may have had the slot
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if response, err := client.Do(request); err == nil {
			io.Copy(io.Discard, response.Body)
			response.Body.Close()
		}
	}
}

func TestProfilesInProgressAreLimited(t *testing.T) {
	url := servePprof(t)
	awaitStatus := func(path string, want int) {
		t.Helper()
		await.NoError(t, path, func() error {
			if status, body := get(t, url+path); status != want {
				return fmt.Errorf("status %d, want %d: %.100q", status, want, body)
			}
			return nil
		})
	}

	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, disconnect := context.WithCancel(t.Context())
	defer disconnect()
	wg.Go(func() { holdProfile(ctx, url+"/debug/pprof/profile?seconds=300") })
	wg.Go(func() { holdProfile(ctx, url+"/debug/pprof/trace?seconds=10") })

	awaitStatus("/debug/pprof/heap", http.StatusTooManyRequests)
	for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
		if status, body := get(t, url+path); status != http.StatusOK {
			t.Errorf("%s: status %d: %s", path, status, body)
		}
	}

	// A client that disconnects ends its profile.
	disconnect()
	awaitStatus("/debug/pprof/profile?seconds=1", http.StatusOK)
}
