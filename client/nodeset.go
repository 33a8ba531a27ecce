package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/internal/nodeaccess/transport"
	"github.com/posnet/posnet/node/rpc/message"
)

// ErrOtherNetwork reports nodes with another network id than the expected one, as after a reset.
var ErrOtherNetwork = errors.New("the network was reset, or a URL belongs to another network")

// ErrReverted ends the loops and the payments that were running when the network went back to a checkpoint. Later calls use
// the new history. It also ends a loop whose last block is gone, as after the network's files were restored from a copy.
// The error also matches ErrOtherNetwork, because what a program has seen may be gone, as after a reset.
var ErrReverted error = revertedError{}

type revertedError struct{}

func (revertedError) Error() string { return "the network was reverted to a checkpoint" }
func (revertedError) Unwrap() error { return ErrOtherNetwork }

const (
	// requestTimeout is the time for a few requests, after which the node is given up. They take milliseconds.
	requestTimeout = failover.RequestTimeout
	// stallTimeout is the time without progress after which a node that cannot commit blocks is given up.
	stallTimeout = 3 * time.Second
	// retryDelay is the pause after a failed attempt.
	retryDelay = 200 * time.Millisecond
)

// connection is a connection to a node of the expected network.
type connection struct {
	*Client
	url            string
	status         message.Status // at the time opened
	opened         time.Time
	hasAlternative bool // other URLs are known
}

// isStalled reports whether another node should be tried, given the current status of this one.
func (c *connection) isStalled(s message.Status) bool {
	return !failover.IsHealthy(s) && c.hasAlternative && time.Since(c.opened) >= stallTimeout
}

// nodeSet opens connections to the nodes of one network. It is safe for concurrent use.
type nodeSet struct {
	dialer  *failover.Dialer[*Client, Options]
	urls    func(context.Context) ([]string, error)
	heights *HeightTracker
}

// dialOptions select a node.
type dialOptions struct {
	Options
	after string // this URL is tried last
	block uint64 // prefer nodes that have not pruned this height; 0: any

	needsEvents bool // of that block
}

// dial connects to the best node. The error is ErrOtherNetwork only if the network is gone.
func (s *nodeSet) dial(ctx context.Context, o dialOptions) (*connection, error) {
	urls, err := s.urls(ctx)
	if err != nil {
		return nil, err
	}

	n, err := s.dialer.DialBest(ctx, urls, o.Options, failover.Preference{After: o.after, Block: o.block, NeedsEvents: o.needsEvents})
	if err != nil {
		return nil, explainDialError(err)
	}
	n.Client.reverts.Store(s.heights.observeReverts(n.Status.Reverts))

	return &connection{
		Client: n.Client, url: n.URL, status: n.Status, opened: time.Now(), hasAlternative: len(urls) > 1,
	}, nil
}

// identify sets the id to the one on which all responding nodes agree.
func (s *nodeSet) identify(ctx context.Context) error {
	urls, err := s.urls(ctx)
	if err != nil {
		return err
	}

	return explainDialError(s.dialer.Identify(ctx, urls, Options{}))
}

// explainDialError returns the form of an error that callers of this package can test for.
func explainDialError(err error) error {
	if other, ok := errors.AsType[*failover.OtherNetworkError](err); ok {
		return fmt.Errorf("%w: %s has the network id %s, expected %s",
			ErrOtherNetwork, nodeurl.Redact(other.URL), other.Found, other.Expected)
	}

	return err
}

// checkURLs finds a malformed URL, which dial would skip like a node that is down.
func checkURLs(urls []string) error {
	for _, url := range urls {
		if _, err := nodeurl.Parse(url); err != nil {
			return fmt.Errorf("invalid URL %.200q: %w", nodeurl.Redact(url), transport.SanitizeError(err))
		}
	}

	return nil
}
