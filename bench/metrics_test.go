package bench

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/testkits/processes"
)

// samples has the value of each series, such as `posnet_p2p_bytes_total{direction="sent",link="vote"}`.
type samples map[string]float64

// scrape returns the metrics of a node. The CometBFT node does not open that port, and has none.
func scrape(address string) (samples, error) {
	response, err := http.Get("http://" + address + "/metrics")
	if errors.Is(err, syscall.ECONNREFUSED) {
		return samples{}, nil
	}
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	all := samples{}
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		series, text, _ := strings.Cut(lines.Text(), " ")
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			all[series] = value
		}
	}

	return all, lines.Err()
}

// scrapeAll returns the sums over nodes.
func scrapeAll(b *testing.B, nodes []measuredNode) samples {
	b.Helper()

	var mu sync.Mutex
	var requests errgroup.Group
	sums := samples{}
	for _, node := range nodes {
		requests.Go(func() error {
			all, err := scrape(node.config.Listen.Metrics)

			mu.Lock()
			defer mu.Unlock()
			for series, value := range all {
				sums[series] += value
			}
			return err
		})
	}
	check(b, requests.Wait())

	return sums
}

// since returns how much each series has grown.
func (s samples) since(before samples) samples {
	grown := samples{}
	for series, value := range s {
		grown[series] = value - before[series]
	}

	return grown
}

// metric returns the value of a series that a node exposes.
func (n *network) metric(p *processes.Process, series string) float64 {
	n.b.Helper()

	all, err := scrape(p.Config.Listen.Metrics)
	n.check(err)

	value, ok := all[series]
	if !ok {
		n.check(fmt.Errorf("node %s has no metric %s", p.Name, series))
	}
	return value
}

// sum adds up a series over all nodes.
func (n *network) sum(series string) (total float64) {
	n.b.Helper()
	for _, p := range n.Nodes {
		total += n.metric(p, series)
	}
	return total
}
