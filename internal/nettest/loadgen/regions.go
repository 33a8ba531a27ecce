package loadgen

// This file reports the region and the height of each node to the generator of a test. The nodes are the only source
// of their regions, so an edit needs no message to a running load.

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// regionInterval is how often a node is polled for its region, and dialed while it is down.
	regionInterval = 500 * time.Millisecond
	// heightBuffer is the number of heights that may wait to be processed. If it overflows, the next connection has the height.
	heightBuffer = 256
)

func regionOf(s message.Status) string {
	if s.Regions == nil {
		return ""
	}
	return s.Regions.Own
}

func hasBandwidths(s message.Status) bool { return s.Bandwidth != nil && s.Bandwidth.Hash != "" }

// locateNodes returns the regions of the nodes that respond, and the other nodes. In a cluster, those include the nodes that a
// later step adds.
func locateNodes(ctx context.Context, dialer *nodeDialer, addresses []string) (regions map[int]string, absent []int) {
	statuses := make([]*message.Status, len(addresses))
	var wg sync.WaitGroup
	for node, address := range addresses {
		wg.Go(func() {
			if n, err := dialer.Dial(ctx, address, client.Options{}); err == nil {
				statuses[node] = &n.Status
				n.Client.Close()
			}
		})
	}
	wg.Wait()

	regions = map[int]string{}
	for node, status := range statuses {
		if status == nil {
			absent = append(absent, node)
		} else {
			regions[node] = regionOf(*status)
		}
	}

	return regions, absent
}

// awaitLinkSettings returns true as soon as the network has regions or bandwidths, or false when ctx ends. Until then, it polls
// a single node.
func awaitLinkSettings(ctx context.Context, d *driver) bool {
	for {
		if n, err := d.Dialer.DialBest(ctx, d.nodes(), client.Options{}, failover.Preference{}); err == nil {
			hasSettings := false
			pollStatus(ctx, n, func(s message.Status) bool {
				hasSettings = regionOf(s) != "" || hasBandwidths(s)
				return !hasSettings
			})
			if hasSettings {
				return true
			}
		}

		if !pause.For(ctx, regionInterval) {
			return false
		}
	}
}

// pollStatus yields the status of a node until ctx ends or the node does not respond. It closes the connection.
func pollStatus(ctx context.Context, n *failover.Node[*client.Client], yield func(message.Status) bool) {
	defer n.Client.Close()

	for status := n.Status; yield(status) && pause.For(ctx, regionInterval); {
		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		next, err := n.Client.Status(limited)
		cancel()
		if err != nil {
			return
		}
		status = next
	}
}

// watchNodes watches all nodes, including those that are added, until ctx ends.
func (l *Load) watchNodes(ctx context.Context) {
	for watched := 0; ctx.Err() == nil; pause.For(ctx, newNodeInterval) {
		for nodes := l.driver.nodes(); watched < len(nodes); watched++ {
			node := watched
			l.wg.Go(func() { l.watchNode(ctx, node, nodes[node]) })
		}
	}
}

// watchNode takes a node for down only if it cannot connect. A broken connection must not hide slow transfers.
func (l *Load) watchNode(ctx context.Context, node int, address string) {
	for ; ctx.Err() == nil; pause.For(ctx, regionInterval) {
		n, err := l.driver.Dialer.Dial(ctx, address, client.Options{EventBuffer: heightBuffer})
		if err != nil {
			l.report(func() { l.generator.OnNodeDown(node) })
			continue
		}

		l.wg.Go(func() { l.followHeights(ctx, node, n.Client) })
		pollStatus(ctx, n, func(s message.Status) bool {
			l.report(func() { l.generator.OnNodeRegion(node, regionOf(s)) })
			if hasBandwidths(s) {
				l.report(l.generator.OnBandwidths)
			}
			return true
		})
	}
}

// followHeights reports the heights of a node until its connection ends.
func (l *Load) followHeights(ctx context.Context, node int, c *client.Client) {
	defer c.Close()

	winners, err := c.Subscribe(ctx, message.TopicWinners)
	if err != nil {
		return
	}

	l.report(func() { l.generator.OnNodeHeight(node, winners.Height, time.Now()) })
	for event := range winners.Events {
		l.report(func() { l.generator.OnNodeHeight(node, event.Winner.Height, time.Now()) })
	}
}

// report calls the generator with the lock. Unlike driver.update, it does not wake the senders.
func (l *Load) report(call func()) {
	l.mu.Lock()
	defer l.mu.Unlock()

	call()
}
