package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/internal/nodeaccess/transport"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// ErrBeyondHead means that no responding node has the blocks before the position of a follower.
var ErrBeyondHead = errors.New("the position is beyond the newest block")

// The other causes of a follower's wait.
var (
	errUnreachable = errors.New("no node responds")
	errInterrupted = errors.New("connecting again")
	errBackfilling = errors.New("the node is still fetching the next block from its peers")
	errSilentNode  = errors.New("the node does not respond")
	errNoProgress  = errors.New("the node cannot commit blocks")
)

const (
	// beyondHeadTimeout is the time for a node to reach the position of a follower. A node that has just started
	// can be a few blocks behind.
	beyondHeadTimeout = 5 * time.Second
	// headPollInterval is the time between two polls of all nodes meanwhile.
	headPollInterval = 500 * time.Millisecond
)

// waitReporter tells the caller why a follower waits. It reports each cause once until the wait ends.
type waitReporter struct {
	onWait   func(reason error) // can be nil
	reported []error
}

// report passes on a cause, with its details unless they are empty.
func (w *waitReporter) report(cause error, details string) {
	if w.onWait == nil || slices.Contains(w.reported, cause) {
		return
	}
	w.reported = append(w.reported, cause)

	if details != "" {
		cause = fmt.Errorf("%w: %s", cause, transport.SanitizeText(details))
	}
	w.onWait(cause)
}

func (w *waitReporter) endWait() { w.reported = nil }

// checkPosition returns ErrBeyondHead if the position seems to belong to another chain. With a bookmark, or with a
// required network id and without reverts, it cannot, so the nodes merely lag.
func (f *follower[Item, Frame]) checkPosition(ctx context.Context, c *connection) error {
	required := f.position.lastHeight()
	if f.isPositionAccepted || max(c.status.Height, f.network.heights.Height()) >= required {
		f.isPositionAccepted = true
		return nil
	}

	head, err := f.network.awaitHeight(ctx, required)
	if err != nil {
		return err
	}
	f.isPositionAccepted = true

	details := fmt.Sprintf("it requires block %d, and the nodes have reached block %d", required, head)
	switch {
	case head >= required:
	case f.isResumed:
		f.waits.report(ErrBeyondHead, details)
	case f.origin.reverts > 0:
		return fmt.Errorf("%w: %s; after a revert, start again at height 1", ErrBeyondHead, details)
	case f.network.options.ID.IsZero():
		return fmt.Errorf("%w: %s; after a reset, start again at height 1; to wait, set NetworkOptions.ID",
			ErrBeyondHead, details)
	default:
		f.waits.report(ErrBeyondHead, details)
	}

	return nil
}

// awaitHeight returns the height of the network once it is at least required, or after beyondHeadTimeout.
func (n *Network) awaitHeight(ctx context.Context, required uint64) (uint64, error) {
	deadline := time.Now().Add(beyondHeadTimeout)

	for {
		head, err := n.newestHeight(ctx)
		if err != nil || head >= required || time.Now().After(deadline) {
			return head, cmp.Or(ctx.Err(), err)
		}

		pause(ctx, headPollInterval, nil)
	}
}

// newestHeight returns the greatest height of all responding nodes.
func (n *Network) newestHeight(ctx context.Context) (uint64, error) {
	urls, err := n.options.Discover(ctx)
	if err != nil {
		return 0, err
	}

	heights := make([]uint64, len(urls))
	errs := make([]error, len(urls))
	var wg sync.WaitGroup
	for i, url := range urls {
		wg.Go(func() { heights[i], errs[i] = n.heightAt(ctx, url) })
	}
	wg.Wait()

	if !slices.Contains(errs, nil) {
		return 0, errUnreachable
	}
	return slices.Max(heights), nil
}

// heightAt returns the height of one node. It waits as long as for a position, so that a slow node counts.
func (n *Network) heightAt(ctx context.Context, url string) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, beyondHeadTimeout)
	defer cancel()

	node, err := n.nodes.dialer.Dial(ctx, url, Options{})
	if err != nil {
		return 0, err
	}
	node.Client.Close()

	return node.Status.Height, nil
}

// probe ends a silent connection, unless the chain is merely idle. The channel receives why a node that responds
// cannot commit blocks, or "".
func (c *connection) probe(ctx context.Context, obstacle chan<- string) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	status, err := c.Status(ctx)
	switch {
	case err != nil || c.isStalled(status):
		c.fail(errNodeGivenUp)
	case failover.IsHealthy(status):
		obstacle <- ""
	default:
		obstacle <- cmp.Or(status.NotReadyReason, status.Warning, nodestatus.ExplainHalt(status), "it is not ready")
	}
}
