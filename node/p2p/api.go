package p2p

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/node/types"
)

// Peer is a configured validator.
type Peer struct {
	Name    string
	Key     types.PublicKey // the key expected at Address
	Address string          // host:port
}

// Config configures a Mesh.
type Config struct {
	Key     types.PrivateKey // the validator's signing key
	Network types.Hash       // the network's id
	Name    string           // the validator's name, at most types.MaxNameBytes bytes
	Listen  string           // host:port; port 0 takes any free one
	Peers   []Peer           // the initial peers; SetPeers replaces them
	Handler Handler
	Logger  *slog.Logger // nil: nothing is logged

	// Allowed reports whether a validator that is not in Peers may connect. It is called for each
	// new connection and every 1 to 4 seconds per link, concurrently, and must not block. nil: only
	// Peers may connect.
	Allowed func(types.PublicKey) bool
	// Listener replaces Listen if set. The mesh closes it.
	Listener net.Listener
	// Dial replaces a plain TCP dial if set.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Metrics registers the mesh's metrics if set.
	Metrics prometheus.Registerer
}

// Handler receives messages and link changes. LinkUp and LinkDown calls for one peer are sequential
// and ordered, as are the Message calls for one link; all others may be concurrent. A Handler may
// call Send, Broadcast and Peers, but not Close. A Handler that blocks stops reading from that
// link.
type Handler interface {
	// Message handles one message. The callee owns the payload. Message may be called shortly
	// before the peer's LinkUp or shortly after its LinkDown.
	Message(from types.PublicKey, kind Kind, payload []byte)
	// LinkUp reports that both links to a peer are up and at least one is new: messages queued on
	// its predecessor may be lost. If only the bulk link reconnects, LinkUp is called again without
	// a LinkDown.
	LinkUp(peer types.PublicKey)
	// LinkDown reports that the vote link is down. The loss of the bulk link alone does not affect
	// consensus and is not reported.
	LinkDown(peer types.PublicKey)
}

// Sender sends messages to peers.
type Sender interface {
	// Send queues a message. It reports false if the peer is not connected.
	Send(to types.PublicKey, kind Kind, payload []byte) bool
}

// ErrUnsolicited is the error of a Handler for a response that the node did not request.
var ErrUnsolicited = errors.New("unsolicited response")

// PeerInfo is the state of a peer that is configured or connected.
type PeerInfo struct {
	Name           string // as configured, else from the peer's hello
	Key            types.PublicKey
	Address        string    // as last configured, else its remote address
	Up             bool      // both links to the peer are up
	ConnectedSince time.Time // when the second link came up; zero unless both are up
	LastError      string    // why a link is down; empty if both are up or the cause is unknown
	Disconnected   bool      // by a Fault
}
