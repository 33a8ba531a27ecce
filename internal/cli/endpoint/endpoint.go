// Package endpoint connects commands to a node of a network.
package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Endpoint is the network that a command uses, through one of its nodes.
type Endpoint interface {
	// AddFlags adds the flags that select the network.
	AddFlags(cmd *cobra.Command)
	// NetworkID returns the id that the network must have; zero: any.
	NetworkID(ctx context.Context) (types.Hash, error)
	// Open returns the address of the node's client API. It is valid until close is called.
	Open(ctx context.Context) (url string, close func(), err error)
	// AdviseArchive says how to use an archive that meets a need. The connected node does not count.
	AdviseArchive(ctx context.Context, connected message.Status, need Need) (advice string, isFound bool)
}

func connectHint(dir string) string {
	return "start a network with " + admin.LinesFor(dir, "").Up() + ", or set --url"
}

// WithHint adds what to do to an error, if nothing accepts connections at the address.
func WithHint(e Endpoint, err error) error {
	if !isRefused(err) {
		return err
	}

	if flags, ok := e.(*Flags); ok && flags.isFallback {
		return flags.notRunningError(err)
	}
	return fmt.Errorf("%w: %s", err, connectHint(admin.StartDir()))
}

func isRefused(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial" && !failed.Timeout()
}

// IsRejected reports whether a node rejected a request, and would reject it again.
func IsRejected(err error) bool {
	e, ok := errors.AsType[*client.Error](err)
	return ok && !e.IsTemporary()
}

// RetryDelay is the time between two attempts to reach a node.
const RetryDelay = 500 * time.Millisecond

// Connection is a connection to a node of the required network.
type Connection struct {
	*client.Client
	URL     string         // valid until Close; it can contain credentials
	URLs    []string       // of all known nodes of the network
	Network types.Hash     // required id; zero: any
	Node    message.Status // when the connection was opened

	// OnSkippedSets, if set, is called for each valid proof of a record that has skipped validator sets.
	OnSkippedSets func()

	endpoint      Endpoint
	closeEndpoint func()
	keepsNetwork  bool
	dialer        *failover.Dialer[*client.Client, client.Options] // for Network, or the id at KeepNetwork
}

// ChainTime returns the present time for the ages of blocks. It differs from the clock after posnet mine --advance.
func (c *Connection) ChainTime() time.Time { return time.Now().Add(c.Node.Advanced()) }

// Connect connects to a node, and checks that it reports the required network.
func Connect(ctx context.Context, e Endpoint) (*Connection, error) {
	network, err := e.NetworkID(ctx)
	if err != nil {
		return nil, err
	}
	url, closeEndpoint, err := e.Open(ctx)
	if err != nil {
		return nil, err
	}

	c := &Connection{
		URL: url, Network: network,
		endpoint: e, closeEndpoint: closeEndpoint, dialer: failover.New(client.Dial, network),
	}
	if err := c.dialNetwork(ctx); err != nil {
		closeEndpoint()
		return nil, WithHint(e, err)
	}

	return c, nil
}

// KeepNetwork makes Reconnect fail on another network than the current one, even if none is required, and after a revert.
func (c *Connection) KeepNetwork() {
	c.keepsNetwork = true
	c.dialer.KeepHistory(c.Node)
}

// Reconnect waits for RetryDelay, and replaces the connection if it has ended. It fails when ctx ends, or
// if it finds another network than the expected one.
func (c *Connection) Reconnect(ctx context.Context) error {
	var err error
	for pause.For(ctx, RetryDelay) {
		if c.Err() == nil {
			return nil
		}

		err = c.dialNetwork(ctx)
		isOtherNetwork := errors.As(err, new(*failover.OtherNetworkError))
		if isOtherNetwork && c.followReset(ctx) {
			continue
		}
		if err == nil || isOtherNetwork || errors.As(err, new(unwantedNetworkError)) {
			return err
		}
	}

	return cmp.Or(err, ctx.Err())
}

// followReset reports whether the endpoint requires another id by now, as a cluster does after a reset, and adopts that id.
func (c *Connection) followReset(ctx context.Context) bool {
	if c.keepsNetwork {
		return false
	}

	id, err := c.endpoint.NetworkID(ctx)
	if err != nil || id == c.Network {
		return false
	}

	c.Network = id
	c.dialer = failover.New(client.Dial, id)
	return true
}

// unwantedNetworkError means that a node belongs to another network than the user means.
type unwantedNetworkError struct{ error }

// dialNetwork connects to the best node.
func (c *Connection) dialNetwork(ctx context.Context) (err error) {
	if c.URLs, err = c.discover(ctx); err != nil {
		return err
	}

	best, err := c.dialer.DialBest(ctx, c.URLs, client.Options{}, failover.Preference{})
	if err != nil {
		return err
	}

	if flags, ok := c.endpoint.(*Flags); ok {
		if err := flags.checkReached(ctx, c.URLs, best.Status); err != nil {
			best.Client.Close()
			return unwantedNetworkError{err}
		}
	}

	if c.Client != nil {
		c.Client.Close()
	}
	c.Client = best.Client
	c.URL = best.URL
	c.Node = best.Status

	return nil
}

// discover returns the current addresses of the network's nodes.
func (c *Connection) discover(ctx context.Context) ([]string, error) {
	if flags, ok := c.endpoint.(*Flags); ok {
		return flags.nodes(ctx, c.URL)
	}
	return []string{c.URL}, nil
}

// Close ends the connection.
func (c *Connection) Close() {
	c.Client.Close()
	c.closeEndpoint()
}

// OpenNetwork returns a client of the connected network, which must be closed before c. If a network is required,
// it verifies a proof of each record. Otherwise it relies on the nodes.
func (c *Connection) OpenNetwork(ctx context.Context, timeout time.Duration) (*client.Network, error) {
	o := client.NetworkOptions{ID: c.Node.NetworkID, Timeout: timeout, Discover: c.discover}
	if !c.Network.IsZero() {
		o.Verify = c.verifyInclusion
	}

	return client.Connect(ctx, nil, o)
}

func (c *Connection) verifyInclusion(ctx context.Context, node *client.Client, record types.Hash) error {
	_, verified, err := light.Fetch(ctx, node, record)
	if err == nil && verified.Network != c.Network {
		err = fmt.Errorf("the proof is valid for network %s, expected %s", verified.Network, c.Network)
	}
	if err == nil && verified.SkippedSets && c.OnSkippedSets != nil {
		c.OnSkippedSets()
	}
	return err
}

// RequestTimeout limits the time for all requests of a command. They take milliseconds.
const RequestTimeout = failover.RequestTimeout
