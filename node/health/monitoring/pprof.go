package monitoring

import (
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"strconv"
	"time"
)

const (
	// maxProfiles is the number of profiles in progress, beyond which a request fails with status 429. It allows a
	// heap profile during a CPU profile, and leaves connections and processor time for probes and metrics.
	maxProfiles = 2
	// maxCPUSeconds is the longest CPU profile. The runtime records one at a time, so it blocks all others.
	maxCPUSeconds = 300
	// maxTraceSeconds is the longest execution trace. A busy node writes megabytes per second, which stay in memory
	// while the client does not read them.
	maxTraceSeconds = 10
)

// recorder is a profile that covers a duration.
type recorder struct {
	defaultSeconds, maxSeconds int

	start func(io.Writer) error
	stop  func() // returns after the last write
}

// The defaults are those of net/http/pprof.
var (
	cpuRecorder = recorder{
		defaultSeconds: 30, maxSeconds: maxCPUSeconds, start: pprof.StartCPUProfile, stop: pprof.StopCPUProfile,
	}
	traceRecorder = recorder{defaultSeconds: 1, maxSeconds: maxTraceSeconds, start: trace.Start, stop: trace.Stop}
)

// handlePprof adds the routes that go tool pprof expects. The port has no authentication, so it does not use the handlers
// of net/http/pprof: they print the arguments of functions for debug=2, and limit neither the duration nor the number of
// profiles. Importing that package would also register them on http.DefaultServeMux.
func handlePprof(mux *http.ServeMux) {
	slots := make(chan struct{}, maxProfiles)
	limit := func(serve http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			select {
			case slots <- struct{}{}:
				defer func() { <-slots }()
				serve(w, r)
			default:
				pprofError(w, http.StatusTooManyRequests, "%d profiles are in progress: retry later", maxProfiles)
			}
		}
	}

	mux.HandleFunc("GET /debug/pprof/{$}", serveIndex)
	mux.HandleFunc("GET /debug/pprof/profile", limit(cpuRecorder.serve))
	mux.HandleFunc("GET /debug/pprof/trace", limit(traceRecorder.serve))
	mux.HandleFunc("GET /debug/pprof/{name}", limit(serveSnapshot))
}

func serveIndex(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")

	const timed = "%-14s%s: ?seconds=%d by default, at most %d\n"
	fmt.Fprintf(w, timed, "profile", "CPU profile", cpuRecorder.defaultSeconds, cpuRecorder.maxSeconds)
	fmt.Fprintf(w, timed, "trace", "execution trace", traceRecorder.defaultSeconds, traceRecorder.maxSeconds)
	for _, p := range pprof.Profiles() {
		fmt.Fprintf(w, "%-13s current state: ?debug=1 for text\n", p.Name())
	}
}

// serve records until the duration has passed or the connection is closed.
func (c recorder) serve(w http.ResponseWriter, r *http.Request) {
	seconds := c.defaultSeconds
	if text := r.URL.Query().Get("seconds"); text != "" {
		var err error
		if seconds, err = strconv.Atoi(text); err != nil || seconds < 1 || seconds > c.maxSeconds {
			pprofError(w, http.StatusBadRequest, "seconds is %.64q: it must be an integer from 1 to %d",
				text, c.maxSeconds)
			return
		}
	}
	duration := time.Duration(seconds) * time.Second

	if err := http.NewResponseController(w).SetWriteDeadline(time.Now().Add(duration + requestTimeout)); err != nil {
		pprofError(w, http.StatusInternalServerError, "cannot extend the write timeout: %v", err)
		return
	}

	w.Header().Set("Content-Type", "application/octet-stream")
	if err := c.start(w); err != nil {
		pprofError(w, http.StatusConflict, "%v: retry later", err)
		return
	}
	defer c.stop()

	select {
	case <-time.After(duration):
	case <-r.Context().Done():
	}
}

// serveSnapshot serves the current state of a profile of the runtime, such as heap or goroutine.
func serveSnapshot(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	profile := pprof.Lookup(name)
	if profile == nil {
		pprofError(w, http.StatusNotFound, "there is no profile %.64q: /debug/pprof/ lists all", name)
		return
	}

	query := r.URL.Query()
	if query.Has("seconds") {
		pprofError(w, http.StatusBadRequest,
			"%s has no seconds: fetch it twice, and compare the files with go tool pprof -diff_base", name)
		return
	}

	debug := 0
	switch text := query.Get("debug"); text {
	case "", "0":
		w.Header().Set("Content-Type", "application/octet-stream")
	case "1":
		debug = 1
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	default: // level 2 prints the arguments of functions, which can be parts of private keys
		pprofError(w, http.StatusBadRequest, "debug is %.64q: it must be 0 or 1", text)
		return
	}

	if name == "heap" && query.Get("gc") == "1" {
		runtime.GC()
	}
	_ = profile.WriteTo(w, debug) // the client may have disconnected
}

// pprofError responds with an error. The header makes go tool pprof print its text.
func pprofError(w http.ResponseWriter, status int, format string, args ...any) {
	w.Header().Set("X-Go-Pprof", "1")
	http.Error(w, fmt.Sprintf(format, args...), status)
}
