package loadgen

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

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
)

// maxResponseBytes limits a response. Tenants choose the image of the load generator.
// The two histograms of the totals have up to 12 KiB each, and their blocks up to 24 KiB.
// Those of a region have up to 5 KiB each, at the highest rate and with latencies of up to an hour.
const maxResponseBytes = (64 + 10*nettest.MaxLoadRegions) << 10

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

// ServeHTTP serves observations: GET /?stop=true. See Observe. The status is 503 while the load has not started.
func (l *Load) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	load, err := l.Observe(r.FormValue("stop") == "true")
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(load) // fails if the client has disconnected
}

// Fetch requests an observation from a load generator at host:port. It follows no redirect.
func Fetch(ctx context.Context, address string, stop bool) (*nettest.Load, error) {
	query := url.Values{"stop": {strconv.FormatBool(stop)}}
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
	var load nettest.Load
	if err = cmp.Or(err, json.Unmarshal(body, &load)); err != nil {
		return nil, fmt.Errorf("response of the load generator: %w", err)
	}

	// Such a response would count as a load without commits, with which a check such as "load.committed == 0" would hold.
	if t := load.Totals; t == nil || (t.Committed > 0 && len(t.Blocks) == 0) {
		return nil, errors.New("the load generator omits its totals or their blocks: remove spec.image of the network, or update it")
	}
	return &load, nil
}
