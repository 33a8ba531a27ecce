package network_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/types"
)

// metricNames are all metrics of posnet. Renaming one breaks dashboards and alerts.
var metricNames = []string{
	"posnet_api_connections", "posnet_api_rejected_connections_total", "posnet_api_request_duration_seconds",
	"posnet_api_requests_total", "posnet_api_slow_client_disconnects_total",
	"posnet_backfill_blocks_total", "posnet_backfill_remaining_blocks", "posnet_block_commit_duration_seconds",
	"posnet_block_interval_seconds", "posnet_blocks_committed_total", "posnet_chain_earliest_height",
	"posnet_chain_height", "posnet_consensus_evidence_count", "posnet_consensus_failed_rounds_total",
	"posnet_consensus_round", "posnet_disk_syncs_total",
	"posnet_p2p_bytes_total", "posnet_p2p_connections", "posnet_p2p_invalid_messages_total",
	"posnet_p2p_messages_total", "posnet_p2p_peers", "posnet_p2p_rejected_connections_total",
	"posnet_p2p_send_queue_overflows_total", "posnet_pool_admission_limit_records", "posnet_pool_bytes",
	"posnet_pool_queued_records", "posnet_pool_records", "posnet_ready", "posnet_records_committed_total",
	"posnet_records_dropped_total", "posnet_signature_batch_size", "posnet_statesync_installs_total",
}

// fetchPage requests a page over a new connection.
func fetchPage(t *testing.T, method, url string) (status int, kind, body string) {
	t.Helper()
	request, err := http.NewRequest(method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	c := &http.Client{Timeout: await.Timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := c.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, response.Header.Get("Content-Type"), string(text)
}

// metrics is the result of one scrape: values by name and labels, and help texts by name.
type metrics struct {
	values map[string]float64
	help   map[string]string
}

func scrape(t *testing.T, v *inprocess.Node) metrics {
	t.Helper()
	status, kind, text := fetchPage(t, http.MethodGet, "http://"+v.Addresses().Metrics+"/metrics")
	if status != http.StatusOK || !strings.HasPrefix(kind, "text/plain") {
		t.Fatalf("%s: /metrics has status %d and type %s", v.Name, status, kind)
	}
	m := metrics{map[string]float64{}, map[string]string{}}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if help, ok := strings.CutPrefix(line, "# HELP "); ok {
			name, sentence, _ := strings.Cut(help, " ")
			m.help[name] = sentence
			continue
		}
		if strings.HasPrefix(line, "#") {
			continue
		}
		place := strings.LastIndexByte(line, ' ')
		value, err := strconv.ParseFloat(line[place+1:], 64)
		if err != nil {
			t.Fatalf("%s: %q: %v", v.Name, line, err)
		}
		m.values[line[:place]] = value
	}
	return m
}

// startQuickstart starts the quickstart network with a rule that builds a block for each record.
func startQuickstart(t *testing.T) *inprocess.Network {
	t.Helper()
	d := newSampleDesign(t, "quickstart")
	d.Spec.Builder.When = "pool.size >= 1"
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	return inprocess.Start(t, d, 0)
}

func TestMetrics(t *testing.T) {
	t.Parallel()

	n := startQuickstart(t)
	c := n.Nodes[0].Dial()
	ctx := context.Background()
	const blocks = 5
	for i := range uint64(blocks) {
		if err := c.Merge(ctx, client.Mint(types.KeyedAccount(n.Design.Authority.Public()), 7)); err != nil {
			t.Fatal(err)
		}
		awaitHeight(t, i+1, n.Nodes...)
	}

	values := map[string]float64{
		"posnet_chain_height": blocks, "posnet_blocks_committed_total": blocks, "posnet_records_committed_total": blocks,
		"posnet_block_commit_duration_seconds_count": blocks, "posnet_block_interval_seconds_count": blocks - 1,
		"posnet_p2p_peers": 3, "posnet_ready": 1, "posnet_pool_records": 0, "posnet_consensus_evidence_count": 0,
		"posnet_records_dropped_total": 0, "posnet_p2p_invalid_messages_total": 0,
		`posnet_p2p_connections{link="vote"}`: 3, `posnet_p2p_connections{link="bulk"}`: 3,
	}
	for _, v := range n.Nodes {
		await.NoError(t, "the metrics of "+v.Name+" count all blocks", func() error {
			m := scrape(t, v)
			for name, want := range values {
				if got, exists := m.values[name]; !exists || got != want {
					return fmt.Errorf("%s is %v, want %v", name, got, want)
				}
			}
			return nil
		})

		m := scrape(t, v)
		var own []string
		for name, help := range m.help {
			if strings.HasPrefix(name, "posnet_") {
				own = append(own, name)
				if !strings.HasSuffix(help, ".") {
					t.Errorf("the help text of %s is not a sentence: %q", name, help)
				}
			}
		}
		slices.Sort(own)
		if !slices.Equal(own, metricNames) {
			t.Errorf("%s has the metrics\n%s\nwant\n%s", v.Name, strings.Join(own, " "), strings.Join(metricNames, " "))
		}
		for _, name := range []string{
			`posnet_p2p_messages_total{direction="sent",link="vote"}`, `posnet_p2p_bytes_total{direction="received",link="bulk"}`,
			"posnet_signature_batch_size_sum", "go_goroutines", "process_resident_memory_bytes", "process_cpu_seconds_total",
		} {
			if m.values[name] <= 0 {
				t.Errorf("%s: %s is %v, want more", v.Name, name, m.values[name])
			}
		}
	}
	if got := scrape(t, n.Nodes[0]).values[`posnet_api_requests_total{op="merge",status="202"}`]; got != blocks {
		t.Errorf("the metric counts %v merges, want %d", got, blocks)
	}
	if status, _, _ := fetchPage(t, http.MethodGet, "http://"+n.Nodes[0].Addresses().Metrics+"/"); status != http.StatusNotFound {
		t.Errorf("the monitoring port serves an unknown page: status %d", status)
	}
}

func TestHTTPEndpoints(t *testing.T) {
	t.Parallel()

	n := startQuickstart(t)
	api, probes := "http://"+n.Nodes[0].Addresses().API, "http://"+n.Nodes[0].Addresses().Metrics
	check := func(method, url string, status int, kind, body string) {
		t.Helper()
		gotStatus, gotKind, gotBody := fetchPage(t, method, url)
		if gotStatus != status || gotKind != kind || gotBody != body {
			t.Errorf("%s %s: got %d, %s, %q\nwant %d, %s, %q", method, url, gotStatus, gotKind, gotBody, status, kind, body)
		}
	}
	const plain = "text/plain; charset=utf-8"
	check(http.MethodGet, probes+"/healthz", 200, plain, "ok\n")
	check(http.MethodGet, probes+"/readyz", 200, plain, "ready\n")
	check(http.MethodGet, api+"/version", 200, "application/json", fmt.Sprintf("{\"version\":%q,\"go\":%q,\"api\":1}\n", inprocess.Version, runtime.Version()))
	check(http.MethodGet, api+"/nothing", 404, "application/json", `{"status":404,"error":"There is no page \"/nothing\": there are / with the page and for POST requests, /version, /state, and /ws for websockets","reason":"NotFound","response":null}`+"\n")
	check(http.MethodPost, api+"/version", 405, "application/json", `{"status":405,"error":"/version takes GET only: send operations to / as POST requests, or over the websocket at /ws","reason":"MethodNotAllowed","response":null}`+"\n")
	if status, kind, body := fetchPage(t, http.MethodGet, api+"/"); status != 200 || kind != "text/html; charset=utf-8" || !strings.Contains(body, "posnet") {
		t.Errorf("the response to / is %d, %s, %q", status, kind, body)
	}

	// Without a quorum the chain stops. The remaining nodes are still healthy and ready.
	n.Nodes[2].Stop()
	n.Nodes[3].Stop()
	c := n.Nodes[0].Dial()
	await.NoError(t, "the node reports the lost stake", func() error {
		s, err := c.Status(context.Background())
		if err == nil && (s.Peers != 1 || s.OnlineStake != 57) {
			err = fmt.Errorf("the node has %d peers with a stake of %d", s.Peers, s.OnlineStake)
		}
		return err
	})
	check(http.MethodGet, probes+"/healthz", 200, plain, "ok\n")
	check(http.MethodGet, probes+"/readyz", 200, plain, "ready; warning: only 57 of 100 stake is online: blocks need more than two thirds, so start more validators\n")
}

// A node that catches up is not ready and reports the reason, unless it is only a few blocks
// behind.
func TestReadiness(t *testing.T) {
	t.Parallel()

	n := startQuickstart(t)
	away := n.Nodes[3]
	away.Stop()
	c := n.Nodes[0].Dial()
	for i := range uint64(20) {
		if err := c.Merge(t.Context(), client.Mint(types.KeyedAccount(n.Design.Authority.Public()), 7)); err != nil {
			t.Fatal(err)
		}
		awaitHeight(t, i+1, n.Nodes[0])
	}
	away.Start()
	await.NoError(t, "the node is ready", func() error {
		status, _, text := fetchPage(t, http.MethodGet, "http://"+away.Addresses().Metrics+"/readyz")
		head := away.Backend().Head()
		switch {
		case status == http.StatusServiceUnavailable && strings.HasPrefix(text, "the node "):
			return fmt.Errorf("the response is %q", text)
		case status != http.StatusOK || !strings.HasPrefix(text, "ready"): // a warning may follow
			t.Fatalf("the response of /readyz is %d, %q", status, text)
		case head < 20:
			return fmt.Errorf("the node is ready at height %d", head)
		}
		return nil
	})
}
