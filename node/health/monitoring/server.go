// Package monitoring serves health probes, Prometheus metrics and optional profiles of a node. They have a separate
// port, so that API clients cannot make a probe fail.
package monitoring

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	"github.com/posnet/posnet/internal/basics/serverlog"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/internal/quota"
)

const (
	// requestTimeout bounds reading a request and writing its response. Prometheus
	// gives up on a scrape after ten seconds, too.
	requestTimeout = 10 * time.Second
	// maxConnections is the number of open connections, beyond which a new one
	// replaces an old one. The kubelet and each Prometheus server use one at a time.
	maxConnections = 256
	// maxHeaderBytes is the size of a request's header. Scrapers send about 500 bytes.
	maxHeaderBytes = 16 << 10
)

// Ready returns an error if the node cannot serve clients. Otherwise it can return a
// warning about another problem.
type Ready func(context.Context) (warning string, err error)

// Probes are the checks of a node. Both are required.
type Probes struct {
	Alive func() error // for /healthz: an error means that the node needs a restart
	Ready Ready        // for /readyz
}

// Server is the server of the metrics port. Probes, Metrics and Logger are required.
type Server struct {
	Probes  Probes
	Metrics *prometheus.Registry
	Logger  *slog.Logger
	Pprof   bool // serve profiles of the whole process at /debug/pprof/

	IsLoopback   bool     // it is configured for a loopback address, and serves only the names of config.AdmitsHost
	AllowedHosts []string // further names for that case
}

// Serve serves l until ctx is canceled, and then returns nil.
func (s Server) Serve(ctx context.Context, l net.Listener) error {
	log := serverlog.New(s.Logger)
	mux := newMux(s.Probes, metricsHandler(s.Metrics, log))
	if s.Pprof {
		handlePprof(mux)
	}

	server := &http.Server{
		Handler: s.checkHost(mux), ReadHeaderTimeout: requestTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		MaxHeaderBytes: maxHeaderBytes, ConnState: quota.New(maxConnections, 0).ConnState(),
	}
	log.Attach(server)

	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("monitoring on %s: %w", l.Addr(), err)
	}
	return nil
}

// checkHost keeps a website from reading a loopback port through a name of its own.
func (s Server) checkHost(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.IsLoopback && !config.AdmitsHost(r.Host, s.AllowedHosts) {
			http.Error(w, config.HostRefusal(r.Host), http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// metricsHandler serves the metrics, and logs the errors of their collectors. The registry turns a panic into such an error.
func metricsHandler(metrics *prometheus.Registry, log *serverlog.Log) http.Handler {
	gather := func() ([]*dto.MetricFamily, error) {
		families, err := metrics.Gather()
		if err != nil {
			log.Defect("collecting metrics failed", "error", err)
		}
		return families, err
	}

	return promhttp.HandlerFor(prometheus.GathererFunc(gather), promhttp.HandlerOpts{Registry: metrics})
}

func newMux(p Probes, metrics http.Handler) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		if err := p.Alive(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "ok\n") // the client may have disconnected
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		text := "ready"
		warning, err := p.Ready(r.Context())
		switch {
		case err != nil:
			text = err.Error()
			w.WriteHeader(http.StatusServiceUnavailable)
		case warning != "":
			text += "; warning: " + warning
		}
		_, _ = fmt.Fprintln(w, text)
	})
	return mux
}
