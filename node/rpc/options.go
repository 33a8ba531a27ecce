package rpc

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Options configures a server. The zero value is valid.
type Options struct {
	Version    string                // of the program, for GET /version and the page
	Logger     *slog.Logger          // nil disables logging
	Registerer prometheus.Registerer // nil disables metrics

	// MaxConnections is the maximum number of websockets. The default is 1000, which take about 250
	// MB with full buffers. Beyond it, a new websocket replaces one of the address that has the
	// most.
	MaxConnections int
	// ReplaceAfter is how long a websocket must be idle before another one of the same address may
	// replace it. The default is 10 s.
	ReplaceAfter time.Duration
	// AllowedHosts are the host names by which web pages may use the API, in addition to IP
	// addresses and localhost: see docs/api.md.
	AllowedHosts []string
	// IsLoopback states that the server is configured for a loopback address. It then serves only the
	// names of config.AdmitsHost, also to requests without an origin. So does a server with
	// AllowedHosts, outside a cluster.
	IsLoopback bool
	// ListenName is the host of the configured address, which the server always serves. It can be a name.
	ListenName string
	// ServiceName is the name of the node's Service in a cluster, without a domain. A request to that
	// name may have the same name as its origin. Outside a cluster, leave it empty.
	ServiceName string
	// Guests adds guests to the draw. If it is nil, op join is rejected.
	Guests *console.Guests
	// Faults follows the orders of tests. If it is nil, op challenge and op faults are rejected.
	Faults FaultInjector
	// Index serves op history and searches for blocks. If it is nil, they are rejected.
	Index Index
	// NewSubmitter returns what one websocket calls instead of Backend.Submit, so that the node can
	// tell its clients apart. It may be nil.
	NewSubmitter func() func([]*types.Record) (<-chan error, error)
	// OfferTime uses up a time for Status.RecordTime, if there is one. Only op status calls it, so that the node's own
	// reads of the status have no effect. It may be nil.
	OfferTime func() (types.Time, bool)
	// RoundTrips returns those between the regions, for op peers. It may be nil.
	RoundTrips func() []message.RoundTrip
	// GuestIdleTimeout is how long a guest may enter no reading. The default is 30 minutes, as on
	// the line console.
	GuestIdleTimeout time.Duration
	// MaxInFlightRequests is the maximum number of unanswered requests of one connection, beyond
	// which the server stops reading from it. The default is 512, enough for an efficient
	// batch of signatures.
	MaxInFlightRequests int
	// QueriesPerSecond limits the requests of one connection, merges excepted, with bursts of twice
	// as many. The default is 10,000, which a client that waits for each response rarely reaches.
	QueriesPerSecond int

	// PingInterval is the interval of websocket pings. The default is 30 s.
	PingInterval time.Duration
	// IdleTimeout is how long a connection may send nothing, not even a pong. The default is ten
	// minutes, because simple clients respond to pings only while they read. TCP keepalive detects
	// a dead host within a minute.
	IdleTimeout time.Duration
	// FrameTimeout is how long a large frame may take to arrive. The default is 30 s.
	FrameTimeout time.Duration
	// WriteTimeout is how long a write may block, plus one second per minReadBytesPerSecond bytes.
	// The default is 10 s.
	WriteTimeout time.Duration
	// QueueTimeout is how long a request waits for resources that all connections share, or for the
	// block of its minHeight. The default is 5 s: a node that is in sync has the block sooner.
	QueueTimeout time.Duration

	// Reverts is how often the network went back to a checkpoint.
	Reverts uint32
	// LastRevert is where the newest revert led, if that is known.
	LastRevert *message.Revert
}

// Limits of a server. They bound the memory that all clients together can use.
const (
	// maxSmallFrameBytes is the read buffer of each connection. Larger frames need a share of
	// maxLargeFrames.
	maxSmallFrameBytes = 16 << 10
	// maxInFlightFrameBytes is the total size of small requests in progress, over all connections.
	maxInFlightFrameBytes = 64 << 20
	// maxLargeFrames is the number of requests above maxSmallFrameBytes in progress.
	maxLargeFrames = 16
	// maxSmallResponseBytes is the size above which a response counts toward maxLargeResponseBytes.
	// Only lists and records with much data exceed it.
	maxSmallResponseBytes = 8 << 10
	// maxLargeResponseBytes is the total size of large responses not yet sent, over all
	// connections. The largest one fits, and so do two blocks of the largest size. Garbage collection doubles it.
	maxLargeResponseBytes = message.MaxResponseBytes
	// maxWaitingResponseBytes is the total size of large responses that wait for a list slot. Beyond it,
	// a response is computed twice.
	maxWaitingResponseBytes = 4 << 20
	// maxUnreadResponses is the number of responses, except to merges, that a connection may leave
	// unread before its next request waits.
	maxUnreadResponses = 16
	// stallTimeout is how long a client may transfer no data of a large frame or response while
	// another client waits for the memory.
	stallTimeout = time.Second
	// maxConcurrentQueries is the number of requests, except merges, that are processed
	// concurrently. The limit leaves CPU time to consensus.
	maxConcurrentQueries = 4
	// maxConcurrentLists is the number of concurrent requests for long lists. They have slots of
	// their own, so that short requests never wait for long ones.
	maxConcurrentLists = 2
	// maxShortListItems is the number of items above which a list counts as long.
	maxShortListItems = 20
	// maxDiscardBytes is the size up to which an oversized frame is discarded and answered with an
	// error. A longer one closes the connection.
	maxDiscardBytes = 64 << 20
	// maxQueuedEvents and maxQueuedEventBytes limit the unsent events of a subscriber. One event of
	// any size may always wait.
	maxQueuedEvents, maxQueuedEventBytes = 1024, 16 << 20
	// minReadBytesPerSecond is the minimum speed at which a client must read.
	minReadBytesPerSecond = 256 << 10
	// maxHTTPConnections is the number of connections that are not websockets. Beyond it, a new
	// connection replaces one of the address that has the most.
	maxHTTPConnections = 256
)

func (o Options) withDefaults() Options {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.MaxConnections = cmp.Or(o.MaxConnections, 1000)
	o.MaxInFlightRequests = cmp.Or(o.MaxInFlightRequests, 512)
	o.QueriesPerSecond = cmp.Or(o.QueriesPerSecond, 10_000)
	o.ReplaceAfter = cmp.Or(o.ReplaceAfter, 10*time.Second)
	o.GuestIdleTimeout = cmp.Or(o.GuestIdleTimeout, 30*time.Minute)
	o.PingInterval = cmp.Or(o.PingInterval, 30*time.Second)
	o.IdleTimeout = cmp.Or(o.IdleTimeout, 10*time.Minute)
	o.FrameTimeout = cmp.Or(o.FrameTimeout, 30*time.Second)
	o.WriteTimeout = cmp.Or(o.WriteTimeout, 10*time.Second)
	o.QueueTimeout = cmp.Or(o.QueueTimeout, 5*time.Second)
	return o
}
