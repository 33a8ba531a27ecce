package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/nodestatus"
	"github.com/posnet/posnet/internal/nodeurl"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ErrOtherNetwork reports nodes with another network id than the expected one, as after a reset.
var ErrOtherNetwork = errors.New("the network was reset, or a URL belongs to another network")

const (
	// failoverTimeout is the time for a node to accept a connection, if there is another node to use.
	failoverTimeout = 2 * time.Second
	// requestTimeout is the time for a few requests, after which the node is given up. They take milliseconds.
	requestTimeout = 10 * time.Second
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

// isHealthy reports whether a node can commit blocks, as far as it knows.
func isHealthy(s message.Status) bool { return s.Ready && !nodestatus.IsBlocked(s) }

// isStalled reports whether another node should be tried, given the current status of this one.
func (c *connection) isStalled(s message.Status) bool {
	return !isHealthy(s) && c.hasAlternative && time.Since(c.opened) >= stallTimeout
}

// nodeSet opens connections to the nodes of one network. It is safe for concurrent use.
type nodeSet struct {
	id      types.Hash
	urls    func(context.Context) ([]string, error)
	members sync.Map // the URLs at which the network has responded
}

// dialOptions select a node.
type dialOptions struct {
	Options
	after string // this URL is tried last
	block uint64 // prefer nodes that have not pruned this height; 0: any
}

// Ranks of a node, which are added. Pruned blocks never return, so they weigh more.
const (
	rankHealthy = 1 << iota
	rankHasBlock
)

func (o dialOptions) rank(c *connection) (rank int) {
	if isHealthy(c.status) {
		rank += rankHealthy
	}
	if o.block == 0 || c.status.EarliestHeight <= o.block {
		rank += rankHasBlock
	}

	return rank
}

// dial connects to the best node. Nodes of other networks are skipped. The error is ErrOtherNetwork only if
// the network is gone: a wrong URL in the list must not turn a restart into a reset.
func (s *nodeSet) dial(ctx context.Context, o dialOptions) (*connection, error) {
	urls, err := s.urls(ctx)
	if err != nil {
		return nil, err
	}
	first := slices.Index(urls, o.after) + 1

	var best *connection
	var replaced, unreachable, foreign error
	for i, url := range slices.Concat(urls[first:], urls[:first]) {
		c, err := dialNode(ctx, url, o.Options, best != nil || i < len(urls)-1)
		if err != nil {
			unreachable = err
			continue
		}

		if c.status.NetworkID != s.id {
			c.Close()
			foreign = otherNetworkError(c, s.id)
			if _, wasMember := s.members.Load(url); wasMember {
				replaced = foreign
			}
			continue
		}

		s.members.Store(url, true)
		c.hasAlternative = len(urls) > 1
		if best = o.keepBetter(best, c); o.rank(best) == rankHealthy+rankHasBlock {
			break
		}
	}

	if best == nil {
		return nil, cmp.Or(replaced, unreachable, foreign, errNoURL)
	}
	return best, nil
}

var errNoURL = errors.New("no URL of a node: pass one, such as client.DefaultURL")

// checkURLs finds a malformed URL, which dial would skip like a node that is down.
func checkURLs(urls []string) error {
	for _, url := range urls {
		if _, err := nodeurl.Parse(url); err != nil {
			return fmt.Errorf("invalid URL %q: %w", nodeurl.Redact(url), err)
		}
	}

	return nil
}

// keepBetter closes one of two connections, and returns the other. best may be nil.
func (o dialOptions) keepBetter(best, next *connection) *connection {
	if best == nil {
		return next
	}
	if o.rank(next) > o.rank(best) {
		best.Close()
		return next
	}

	next.Close()
	return best
}

// identify sets the id to the one on which all responding nodes agree. Otherwise it would be a matter of
// chance on which network a payment is made.
func (s *nodeSet) identify(ctx context.Context) error {
	urls, err := s.urls(ctx)
	if err != nil {
		return err
	}

	unreachable := errNoURL
	for i, url := range urls {
		c, err := dialNode(ctx, url, Options{}, !s.id.IsZero() || i < len(urls)-1)
		if err != nil {
			unreachable = err
			continue
		}
		c.Close()

		s.id = cmp.Or(s.id, c.status.NetworkID)
		if c.status.NetworkID != s.id {
			return otherNetworkError(c, s.id)
		}
		s.members.Store(url, true)
	}

	if s.id.IsZero() {
		return unreachable
	}
	return nil
}

func dialNode(ctx context.Context, url string, o Options, hasFallback bool) (*connection, error) {
	timeout := requestTimeout
	if hasFallback {
		timeout = failoverTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	c, err := Dial(ctx, url, o)
	if err != nil {
		return nil, err
	}

	status, err := c.Status(ctx)
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("status of %s: %w", nodeurl.Redact(url), err)
	}

	return &connection{Client: c, url: url, status: status, opened: time.Now()}, nil
}

func otherNetworkError(c *connection, expected types.Hash) error {
	return fmt.Errorf("%w: %s has the network id %s, expected %s",
		ErrOtherNetwork, nodeurl.Redact(c.url), c.status.NetworkID, expected)
}
