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
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// NetworkOptions configure a Network. The zero value is ready to use.
type NetworkOptions struct {
	// ID is the required network id. Default: the id that the nodes report to Connect.
	ID types.Hash
	// Timeout limits each call but Follow, in addition to its context. Default: one minute.
	Timeout time.Duration
	// Discover, if set, replaces the URLs before each new connection, for nodes whose addresses change.
	Discover func(context.Context) ([]string, error)
	// Verify, if set, must confirm that a record is in a block, for example with light.Fetch. It is called for
	// a committed record, and for the one that has taken the nonce of another. Without it, nodes are trusted.
	// Timeout includes the time for the proof, which grows with each change of the validator set.
	Verify func(ctx context.Context, c *Client, record types.Hash) error
}

// Network uses one network through any of its nodes. It reconnects when a node fails or cannot commit blocks,
// and never continues on a network with another id. It is safe for concurrent use.
type Network struct {
	options NetworkOptions
	nodes   nodeSet
	heights HeightTracker
	signers signerTable

	payments paymentTable

	lifetime context.Context // ends with Close
	stop     context.CancelFunc

	dialing semaphore   // guards current
	current *connection // shared by all calls but Follow

	mu       sync.Mutex
	newBlock chan struct{} // closed and replaced after each block
}

// Connect connects to a network. The URLs are as for Dial, and at least one of them must respond. Without
// NetworkOptions.ID, it fails with ErrOtherNetwork if they lead to different networks.
func Connect(ctx context.Context, urls []string, o NetworkOptions) (*Network, error) {
	o.Timeout = cmp.Or(o.Timeout, time.Minute)
	if o.Discover == nil {
		if err := checkURLs(urls); err != nil {
			return nil, err
		}

		urls = slices.Clone(urls)
		o.Discover = func(context.Context) ([]string, error) { return urls, nil }
	}

	n := &Network{
		options:  o,
		nodes:    nodeSet{dialer: failover.New(Dial, o.ID), urls: o.Discover},
		dialing:  make(semaphore, 1),
		newBlock: make(chan struct{}),
	}
	n.nodes.heights = &n.heights
	if o.ID.IsZero() {
		if err := n.nodes.identify(ctx); err != nil {
			return nil, err
		}
	}

	n.lifetime, n.stop = context.WithCancel(context.Background())
	if _, err := n.connection(ctx); err != nil {
		n.Close()
		return nil, err
	}

	return n, nil
}

// ID returns the network id.
func (n *Network) ID() types.Hash { return n.nodes.dialer.Network }

// Close closes the connections. Pending calls end with ErrClosed.
func (n *Network) Close() {
	n.stop()

	n.dialing <- struct{}{}
	defer n.dialing.release()

	if n.current != nil {
		n.current.Close()
	}
}

// Read calls read with a connection, and again if the node fails, is overloaded or takes more than ten seconds.
// While the node is still fetching the requested blocks, read is also called with the other nodes.
// The connection is shared: read must neither close it nor subscribe.
func (n *Network) Read(ctx context.Context, read func(context.Context, *Client) error) error {
	ctx, cancel := n.withTimeout(ctx)
	defer cancel()

	for {
		var url string
		retry, err := n.attempt(ctx, func(ctx context.Context, c *connection) error {
			url = c.url
			return read(ctx, c.Client)
		})
		if !retry {
			return err
		}
		if isBackfilling(err) && n.readElsewhere(ctx, url, read) {
			return nil
		}

		if pause(ctx, retryDelay, nil); ctx.Err() != nil {
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
	}
}

// readElsewhere reports whether a read has succeeded on another node. The errors of those nodes do not count: one that has
// pruned a block must not end the wait for the one that is fetching it. The shared connection stays, with its payments.
func (n *Network) readElsewhere(ctx context.Context, except string, read func(context.Context, *Client) error) bool {
	urls, err := n.options.Discover(ctx)
	if err != nil {
		return false
	}

	return n.nodes.dialer.TryOthers(ctx, urls, except, Options{HeightTracker: &n.heights}, func(other *failover.Node[*Client]) bool {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()

		other.Client.reverts.Store(n.heights.observeReverts(other.Status.Reverts))
		return read(ctx, other.Client) == nil
	})
}

// Balance is Client.Balance on any node.
func (n *Network) Balance(ctx context.Context, account types.Account) (message.Balance, error) {
	return readValue(ctx, n, func(c *Client, ctx context.Context) (message.Balance, error) {
		return c.Balance(ctx, account)
	})
}

// History is Client.History on any node.
func (n *Network) History(ctx context.Context, account types.Account, a HistoryArgs) (message.History, error) {
	return readValue(ctx, n, func(c *Client, ctx context.Context) (message.History, error) {
		return c.History(ctx, account, a)
	})
}

func readValue[T any](ctx context.Context, n *Network, read func(*Client, context.Context) (T, error)) (T, error) {
	var value T
	err := n.Read(ctx, func(ctx context.Context, c *Client) (err error) {
		value, err = read(c, ctx)
		return err
	})

	return value, err
}

// attempt calls f once, and reports whether its error is temporary. It gives up a node that has failed.
func (n *Network) attempt(ctx context.Context, f func(context.Context, *connection) error) (retry bool, err error) {
	c, err := n.connection(ctx)
	if err != nil {
		return !errors.Is(err, ErrOtherNetwork) && !errors.Is(err, ErrClosed), err
	}

	return c.attempt(ctx, f)
}

// attempt is Network.attempt on this connection.
func (c *connection) attempt(ctx context.Context, f func(context.Context, *connection) error) (retry bool, err error) {
	if ctx.Err() != nil { // the connection can be younger than the end of the call, and have another history
		return true, ctx.Err()
	}

	requestCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	err = f(requestCtx, c)
	switch {
	case err == nil || ctx.Err() != nil:
		return err != nil, err
	case requestCtx.Err() != nil || statusOf(err) == message.StatusServiceUnavailable:
		c.giveUp(err.Error())
		return true, err
	}

	return c.Err() != nil || isTemporary(err), err
}

var errNodeGivenUp = errors.New("the node makes no progress: trying another connection")

// giveUp ends a connection. The other calls that use it get the reason, which can name the remedy.
func (c *connection) giveUp(reason string) { c.fail(fmt.Errorf("%w: %s", errNodeGivenUp, reason)) }

// connection returns the shared connection, which it replaces if it has ended.
func (n *Network) connection(ctx context.Context) (*connection, error) {
	if err := n.dialing.acquire(ctx); err != nil {
		return nil, err
	}
	defer n.dialing.release()

	o := dialOptions{Options: Options{HeightTracker: &n.heights}}
	switch {
	case n.lifetime.Err() != nil:
		return nil, ErrClosed
	case n.current != nil && n.current.Err() == nil:
		return n.current, nil
	case n.current != nil:
		o.after = n.current.url
	}

	c, err := n.nodes.dial(ctx, o)
	if err != nil {
		return nil, err
	}

	n.current = c
	go n.announceBlocks(c)

	return c, nil
}

// announceBlocks wakes waiting calls after each block, until the connection ends.
func (n *Network) announceBlocks(c *connection) {
	blocks, err := c.Subscribe(n.lifetime, message.TopicWinners)
	if err != nil {
		return // the calls also poll
	}

	for range blocks.Events {
		n.mu.Lock()
		close(n.newBlock)
		n.newBlock = make(chan struct{})
		n.mu.Unlock()
	}
}

func (n *Network) nextBlock() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()

	return n.newBlock
}

// untilClosed returns a context that also ends with Close. Its cause is then ErrClosed.
func (n *Network) untilClosed(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(n.lifetime, func() { cancel(ErrClosed) })

	return ctx, func() {
		stop()
		cancel(nil)
	}
}

func (n *Network) withTimeout(ctx context.Context) (context.Context, func()) {
	cause := context.DeadlineExceeded
	if n.options.Timeout < 0 {
		cause = fmt.Errorf("%w: NetworkOptions.Timeout is %v: it must not be negative", cause, n.options.Timeout)
	}

	ctx, release := n.untilClosed(ctx)
	ctx, cancel := context.WithTimeoutCause(ctx, n.options.Timeout, cause)

	return ctx, func() {
		cancel()
		release()
	}
}

// statusOf returns the status of a node's error response, or 0.
func statusOf(err error) int {
	if response, ok := errors.AsType[*Error](err); ok {
		return response.Status
	}
	return 0
}

// isRejection reports whether a node has refused a request for its content.
func isRejection(err error) bool {
	return statusOf(err)/100 == 4 && !isTemporary(err)
}

// isTemporary reports whether a node has refused a request that can succeed later.
func isTemporary(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.IsTemporary()
}

// pause returns after d, when ctx ends, or when wake is closed.
func pause(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	case <-wake:
	}
}

// semaphore is a lock whose wait can be canceled. Its capacity is 1.
type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) error {
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (s semaphore) tryAcquire() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s semaphore) release() { <-s }
