// Package failover selects a node of a network, and connects to it. Its types are generic because package client
// imports it.
package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// RequestTimeout is the time for a few requests, after which a node is given up. They take milliseconds.
	RequestTimeout = 10 * time.Second
	// failoverTimeout is the time for a node to accept a connection, if there is another node to use.
	failoverTimeout = 2 * time.Second
)

var errNoURL = errors.New("no URL of a node: pass one, such as client.DefaultURL")

// OtherNetworkError reports a node with another network id than the expected one.
type OtherNetworkError struct {
	URL             string     // can contain credentials
	Found, Expected types.Hash // equal after a revert, see KeepHistory
}

// Error names both networks.
func (e *OtherNetworkError) Error() string {
	if e.Found == e.Expected {
		return "the network was reverted to a checkpoint"
	}
	return fmt.Sprintf("the node belongs to network %s, expected %s", e.Found, e.Expected)
}

// IsHealthy reports whether a node can commit blocks, as far as it knows.
func IsHealthy(s message.Status) bool { return s.Ready && !nodestatus.IsBlocked(s) }

// IsFetching reports whether a node lacks a block, and its backfill will bring it.
func IsFetching(s message.Status, height uint64) bool {
	return s.Backfill.IsActive() && height < s.EarliestHeight && s.EarliestHeight-height <= s.Backfill.Remaining
}

// Client is a connection to a node: a *client.Client.
type Client interface {
	Status(ctx context.Context) (message.Status, error)
	Close()
}

// Node is a connection to a node of the expected network. The caller closes its client.
type Node[C Client] struct {
	Client C
	URL    string
	Status message.Status // when the connection was opened
}

// Dialer opens connections with options of type O to the nodes of one network. It is safe for concurrent use while
// its fields do not change.
type Dialer[C Client, O any] struct {
	Network types.Hash    // required id; zero: any
	Timeout time.Duration // for a node to respond if there is no other one to use

	dial       func(context.Context, string, O) (C, error)
	maxReverts uint32   // see KeepHistory
	members    sync.Map // the URLs at which the network has responded
}

// New returns a dialer for a network. dial is client.Dial.
func New[C Client, O any](dial func(context.Context, string, O) (C, error), network types.Hash) *Dialer[C, O] {
	return &Dialer[C, O]{Network: network, Timeout: RequestTimeout, dial: dial, maxReverts: math.MaxUint32}
}

// KeepHistory requires the network of a status. After a revert to a checkpoint, that counts as another one.
func (d *Dialer[C, O]) KeepHistory(s message.Status) {
	d.Network = s.NetworkID
	d.maxReverts = s.Reverts
}

// Preference selects among nodes. Of those that are equally good, the first one is used.
type Preference struct {
	After string // this URL is tried last
	Block uint64 // prefer nodes that have this height, and then those that are fetching it; 0: any

	// NeedsEvents means that a backfilled Block does not count, because it lacks its events.
	NeedsEvents bool
}

// Ranks of a node, which are added. Missing blocks may never return, so they weigh most.
const (
	rankReady = 1 << iota
	rankHealthy
	rankFetchesBlock // instead of rankHasBlock
	rankHasBlock

	topRank = rankReady + rankHealthy + rankHasBlock
)

func (p Preference) rank(s message.Status) (rank int) {
	if s.Ready {
		rank += rankReady
	}
	if IsHealthy(s) {
		rank += rankHealthy
	}

	switch {
	case p.Block == 0 || p.firstUsefulHeight(s) <= p.Block:
		rank += rankHasBlock
	case !p.NeedsEvents && IsFetching(s, p.Block):
		rank += rankFetchesBlock
	}

	return rank
}

func (p Preference) firstUsefulHeight(s message.Status) uint64 {
	if p.NeedsEvents {
		return s.FirstExecutedHeight()
	}
	return s.EarliestHeight
}

// DialBest connects to the best node. Nodes of other networks are skipped. The error is an *OtherNetworkError only
// if the network is gone: a wrong URL in the list must not turn a restart into a reset.
func (d *Dialer[C, O]) DialBest(ctx context.Context, urls []string, o O, p Preference) (*Node[C], error) {
	first := slices.Index(urls, p.After) + 1

	var best *Node[C]
	var replaced, unreachable, foreign error
	for i, url := range slices.Concat(urls[first:], urls[:first]) {
		n, err := d.dialNode(ctx, url, o, best != nil || i < len(urls)-1)
		_, wasMember := d.members.Load(url)

		switch {
		case err == nil:
			if best = keepBetter(p, best, n); p.rank(best.Status) == topRank {
				return best, nil
			}
		case !isOtherNetwork(err):
			unreachable = err
		case wasMember:
			replaced = err
		default:
			foreign = err
		}
	}

	if best == nil {
		return nil, cmp.Or(replaced, unreachable, foreign, errNoURL)
	}
	return best, nil
}

// keepBetter closes one of two connections, and returns the other. best may be nil.
func keepBetter[C Client](p Preference, best, next *Node[C]) *Node[C] {
	if best == nil {
		return next
	}
	if p.rank(next.Status) > p.rank(best.Status) {
		best.Client.Close()
		return next
	}

	next.Client.Close()
	return best
}

// Dial connects to one node, whether it is healthy or not.
func (d *Dialer[C, O]) Dial(ctx context.Context, url string, o O) (*Node[C], error) {
	return d.dialNode(ctx, url, o, false)
}

// TryOthers connects to each node but one, until try reports a success. It skips a node that does not respond soon.
func (d *Dialer[C, O]) TryOthers(ctx context.Context, urls []string, except string, o O, try func(*Node[C]) bool) bool {
	for _, url := range urls {
		if url == except {
			continue
		}
		n, err := d.dialNode(ctx, url, o, true)
		if err != nil {
			continue
		}

		hasSucceeded := try(n)
		n.Client.Close()
		if hasSucceeded {
			return true
		}
	}
	return false
}

// Identify sets Network to the id on which all responding nodes agree. Otherwise it would be a matter of chance on
// which network a payment is made.
func (d *Dialer[C, O]) Identify(ctx context.Context, urls []string, o O) error {
	unreachable := errNoURL
	for i, url := range urls {
		n, err := d.dialNode(ctx, url, o, !d.Network.IsZero() || i < len(urls)-1)
		switch {
		case isOtherNetwork(err):
			return err
		case err != nil:
			unreachable = err
		default:
			n.Client.Close()
			d.Network = n.Status.NetworkID
		}
	}

	if d.Network.IsZero() {
		return unreachable
	}
	return nil
}

func (d *Dialer[C, O]) dialNode(ctx context.Context, url string, o O, hasFallback bool) (*Node[C], error) {
	if !hasFallback {
		return d.dialRepeatedly(ctx, url, o)
	}

	ctx, cancel := context.WithTimeout(ctx, failoverTimeout)
	defer cancel()

	return d.dialOnce(ctx, url, o)
}

func (d *Dialer[C, O]) dialOnce(ctx context.Context, url string, o O) (*Node[C], error) {
	c, err := d.dial(ctx, url, o)
	if err != nil {
		return nil, err
	}

	status, err := c.Status(ctx)
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("status of %s: %w", nodeurl.Redact(url), err)
	}

	hasOtherID := !d.Network.IsZero() && status.NetworkID != d.Network
	if hasOtherID || status.Reverts > d.maxReverts {
		c.Close()
		return nil, &OtherNetworkError{URL: url, Found: status.NetworkID, Expected: d.Network}
	}
	d.members.Store(url, true)

	return &Node[C]{Client: c, URL: url, Status: status}, nil
}

func isOtherNetwork(err error) bool { return errors.As(err, new(*OtherNetworkError)) }
