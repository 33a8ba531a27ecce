package testload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

// maxResponseBytes limits a response. Tenants choose the image of the load generator.
// The two histograms of the totals have up to 12 KiB each, and their blocks up to 24 KiB.
const maxResponseBytes = 64 << 10

// maxHeaderBytes limits the headers of a response. The load generator sends about 100.
const maxHeaderBytes = 16 << 10

var httpClient = http.Client{
	// A tenant's pod must not make the operator send requests to other hosts.
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Transport: &http.Transport{
		Proxy:                  func(r *http.Request) (*url.URL, error) { return nodeurl.Proxy(r.URL) },
		IdleConnTimeout:        time.Minute,
		MaxResponseHeaderBytes: maxHeaderBytes,
	},
}

// ServeHTTP serves observations: GET /?interval=3&stop=true&totals=true&blocks=true. See Observe. The status is 503
// while the load has not started. Totals and their blocks are optional, because operators that do not use them accept
// only 4 KiB and 32 KiB.
func (l *Load) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	interval, err := strconv.Atoi(r.FormValue("interval"))
	if err != nil {
		http.Error(w, "interval must be an integer", http.StatusBadRequest)
		return
	}
	load, err := l.Observe(interval, r.FormValue("stop") == "true")
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if r.FormValue("blocks") != "true" {
		load.Totals.Blocks = nil
	}
	if r.FormValue("totals") != "true" {
		load.Totals = nil
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(load) // fails if the client has disconnected
}

// Fetch requests an observation from a load generator at host:port. It follows no redirect.
func Fetch(ctx context.Context, address string, interval int, stop bool) (*testrun.Load, error) {
	query := url.Values{
		"interval": {strconv.Itoa(interval)}, "stop": {strconv.FormatBool(stop)}, "totals": {"true"}, "blocks": {"true"},
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err == nil && response.StatusCode != http.StatusOK {
		return nil, errors.New(cmp.Or(strings.TrimSpace(string(body)), response.Status))
	}
	var load testrun.Load
	if err = cmp.Or(err, json.Unmarshal(body, &load)); err != nil {
		return nil, fmt.Errorf("response of the load generator: %w", err)
	}
	return &load, nil
}
