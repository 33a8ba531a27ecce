package rpc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/message"
)

// conn is a websocket connection. A reader goroutine processes requests, and a writer goroutine
// sends the responses in the same order. Merges run concurrently. Other operations wait for earlier
// merges, so that a client finds its records in the pool after a merge.
type conn struct {
	caller
	ws       *websocket.Conn
	corkConn *corkConn // under ws
	cancel   context.CancelCauseFunc

	share       *quota.Share        // of the server's websockets
	queue       chan chan response  // unsent responses and events, in order; it has room for all
	window      *semaphore.Weighted // responses not yet sent; only the reader acquires it
	windowSize  int64               // Options.MaxInFlightRequests
	queryWeight int64               // of each response that can be long; the others have 1
	merges      sync.WaitGroup
	limiter     *rate.Limiter
	isEvicted   atomic.Bool // a quota has given its share to another client

	events, eventBytes atomic.Int64      // not yet sent; the bytes of streams count in Server.streamQuota
	poolSize           *message.PoolSize // of the last event, nil before the first; guarded by hub.mu

	streams map[message.Topic]context.CancelFunc // guarded by hub.mu

	// The following fields belong to the reader.
	buffer bytes.Buffer // of small frames
	submit submitFunc
	guest  *guestSession // nil if the client is not a guest
}

// closeTimeout is how long the server reads from a connection after sending a close frame. It lets
// the close reason reach a client that is busy sending.
const closeTimeout = time.Second

// evictionTimeout is how long a pending write to an evicted client may take. Its response stays in memory
// meanwhile, outside the quota. A client at the minimum speed can still finish a chunk, and gets the reason.
const evictionTimeout = time.Second * progressBytes / minReadBytesPerSecond

// maxCloseReasonBytes limits a reason, including an ellipsis, to the 123 bytes of a close frame
// (RFC 6455, section 5.5).
const maxCloseReasonBytes = 120

// closeError is the reason for which the server closes a connection: a status code of RFC 6455,
// section 7.4.1, and one sentence.
type closeError struct {
	code   int
	reason string
}

func (e *closeError) Error() string { return e.reason }

func newConn(
	ctx context.Context, cancel context.CancelCauseFunc, s *Server, ws *websocket.Conn, under *corkConn, share *quota.Share,
) *conn {
	size := int64(s.options.MaxInFlightRequests)
	c := &conn{
		caller: caller{server: s, ctx: ctx, address: ws.RemoteAddr().String()},
		ws:     ws, corkConn: under, cancel: cancel, share: share, queue: make(chan chan response, size+maxQueuedEvents),
		window: semaphore.NewWeighted(size), windowSize: size, queryWeight: max(1, size/maxUnreadResponses),
		limiter: rate.NewLimiter(rate.Limit(s.options.QueriesPerSecond), 2*s.options.QueriesPerSecond),
	}
	c.submit = s.backend.Submit
	if s.options.NewSubmitter != nil {
		c.submit = s.options.NewSubmitter()
	}

	c.conn = c
	c.streams = map[message.Topic]context.CancelFunc{}
	c.evict = func(reason string) {
		c.isEvicted.Store(true)
		c.closeWithReason(websocket.ClosePolicyViolation, reason)
	}
	under.IdleTimeout = s.options.IdleTimeout
	ws.SetPingHandler(c.pong)
	return c
}

// pong responds to a ping. The default handler sets a deadline of one second on the socket, which would
// also end a response that is being written.
func (c *conn) pong(data string) error {
	if c.ctx.Err() == nil { // otherwise it would extend the deadline of serve
		deadline := time.Now().Add(c.server.options.WriteTimeout)
		_ = c.ws.WriteControl(websocket.PongMessage, []byte(data), deadline) // the next write returns the error
	}

	return nil
}

// serve returns when the connection is closed and all its requests are done.
func (c *conn) serve() {
	readerDone, writerDone := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(writerDone)
		c.cancel(c.write())
		c.sendClose(readerDone)
	}()
	stop := context.AfterFunc(c.ctx, c.limitPendingWrite)
	defer stop()

	// Subscriptions and the guest must also end if an operation panics.
	defer func() {
		c.cancel(nil)
		close(readerDone)
		<-writerDone
		c.merges.Wait()
		c.server.hub.remove(c)
		c.leaveDraw()
	}()

	c.read()
}

// limitPendingWrite unblocks the writer soon after the connection has ended.
func (c *conn) limitPendingWrite() {
	timeout := closeTimeout
	if c.isEvicted.Load() {
		timeout = evictionTimeout
	}
	_ = c.corkConn.SetWriteDeadline(time.Now().Add(timeout)) // the write returns the error
}

// closeWithReason closes the connection. Only the first reason is sent.
func (c *conn) closeWithReason(code int, reason string) { c.cancel(&closeError{code, reason}) }

func (c *conn) closeAfterPanic() {
	c.closeWithReason(websocket.CloseInternalServerErr, "internal error: see the log of the node")
}

// sendClose closes the connection. If the server initiated it, the client receives the reason
// first.
func (c *conn) sendClose(readerDone <-chan struct{}) {
	defer c.ws.Close()
	var closing *closeError
	switch cause := context.Cause(c.ctx); {
	case errors.As(cause, &closing):
	case c.server.ctx.Err() != nil:
		closing = &closeError{websocket.CloseGoingAway, "the node is shutting down"}
	default:
		return
	}
	if c.corkConn.Uncork() != nil {
		return
	}
	text := websocket.FormatCloseMessage(closing.code, printable.Truncate(closing.reason, maxCloseReasonBytes))
	if err := c.ws.WriteControl(websocket.CloseMessage, text, time.Now().Add(closeTimeout)); err != nil {
		return
	}
	select {
	case <-readerDone:
	case <-time.After(closeTimeout):
	}
}

// read processes requests until the connection ends. Then it discards further frames until the
// client closes the connection.
func (c *conn) read() {
	for c.ctx.Err() == nil {
		if err := c.readRequest(); err != nil {
			c.cancel(err)
		}
	}
	for {
		if _, _, err := c.ws.NextReader(); err != nil {
			return
		}
	}
}

// readRequest processes one request. An error means that the connection has ended.
func (c *conn) readRequest() error {
	f, err := c.readFrame()
	switch {
	case err == nil:
		return c.handle(f)
	case errors.As(err, new(*message.Error)):
		return c.respond(request{}, err, time.Now())
	}
	return err
}

func (c *conn) handle(f frame) error {
	start := time.Now()
	c.share.Use()
	r, err := parseRequest(f.data)
	if err == nil && r.operation.Name == message.OpMerge {
		var m *merge
		if m, err = c.server.readMerge(r); err == nil {
			return c.handleMerge(f, r, m, start)
		}
	}
	defer f.release()
	return c.respond(r, err, start)
}

// respond processes an operation other than merge. First it waits for earlier merges, and until the client
// has read most of the earlier responses. If err is the reason for a rejection, it only responds.
func (c *conn) respond(r request, err error, start time.Time) error {
	if !c.limiter.Allow() {
		r.operation = nil
		err = message.Errorf(message.StatusTooManyRequests, "Too many requests: one connection may make %d a second in addition to merges; wait for responses before sending more", c.server.options.QueriesPerSecond)
	}
	weight := int64(1) // an error is short
	if err == nil {
		weight = c.queryWeight
		c.merges.Wait()
	}
	reply, closed := c.reserveReply(weight)
	if closed != nil {
		return closed
	}
	var out response
	if err == nil {
		out, err = c.runOperation(r)
	}
	out = c.finish(r, out, err, start)
	out.weight = weight
	reply <- out
	return c.awaitLargeResponse(out)
}

// maxPipelinedRecords is the number of records above which merges with details are processed one at
// a time. A client that reads no responses can have Options.MaxInFlightRequests smaller ones
// pending, so their responses have to be short.
const maxPipelinedRecords = 2

// handleMerge submits the records of a merge. It returns without waiting for the result, unless the
// response is long.
func (c *conn) handleMerge(f frame, r request, m *merge, start time.Time) error {
	r.id = bytes.Clone(r.id) // the next frame overwrites the buffer
	weight, isLong := int64(1), m.details && len(m.records) > maxPipelinedRecords
	if isLong {
		weight = c.queryWeight
	}
	reply, err := c.reserveReply(weight)
	if err != nil {
		f.release()
		return err
	}
	m.submit(c.submit)
	finish := func() response {
		defer f.release()
		out, err := c.mergeResponse(m, r.id)
		out = c.finish(r, out, err, start)
		out.weight = weight
		reply <- out
		return out
	}
	if isLong || m.result == nil {
		return c.awaitLargeResponse(finish())
	}
	c.merges.Go(func() {
		defer c.server.log.Recover(string(message.OpMerge), c.closeAfterPanic)
		finish()
	})
	return nil
}

// reserveReply reserves the next position in the order of responses. It waits if too many responses
// are unsent.
func (c *conn) reserveReply(weight int64) (chan<- response, error) {
	if err := c.window.Acquire(c.ctx, weight); err != nil {
		return nil, context.Cause(c.ctx)
	}
	reply := make(chan response, 1)
	c.queue <- reply
	return reply, nil
}

// awaitWindow waits until reserveReply will not block.
func (c *conn) awaitWindow(weight int64) error {
	if err := c.window.Acquire(c.ctx, weight); err != nil {
		return context.Cause(c.ctx)
	}
	c.window.Release(weight)
	return nil
}

// awaitLargeResponse waits until a large response is sent, and then releases its memory. A connection
// has at most one at a time.
func (c *conn) awaitLargeResponse(out response) error {
	if out.share == nil {
		return nil
	}
	defer out.share.Release()
	return c.awaitWindow(c.windowSize)
}

// write sends what is queued until the connection ends.
func (c *conn) write() error {
	ping := time.NewTicker(c.server.options.PingInterval)
	defer ping.Stop()
	for {
		select {
		case <-c.ctx.Done():
			return nil
		case <-ping.C:
			if err := c.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(c.server.options.WriteTimeout)); err != nil {
				return err
			}
		case next := <-c.queue:
			if err := c.send(next); err != nil {
				var timeout net.Error
				if errors.As(err, &timeout) && timeout.Timeout() && c.ctx.Err() == nil {
					c.server.metrics.slowClients.Inc()
				}
				return err
			}
		}
	}
}

// send writes a response, and those that are queued behind it, with as few system calls as possible.
func (c *conn) send(next <-chan response) error {
	c.corkConn.Cork()
	for {
		var out response
		select {
		case out = <-next:
		default: // send the earlier ones meanwhile
			if err := c.corkConn.Uncork(); err != nil {
				return err
			}
			select {
			case out = <-next:
			case <-c.ctx.Done():
				return context.Cause(c.ctx)
			}
			c.corkConn.Cork()
		}
		// The client needs the reason of the close, not errors of canceled requests. Each write would also
		// extend the deadline of serve. A merge ends with the server, whose context ends before that of c.
		if err := cmp.Or(c.ctx.Err(), c.server.ctx.Err()); err != nil {
			return err
		}
		if err := c.writeFrame(out); err != nil {
			return err
		}
		switch {
		case out.weight > 0:
			c.window.Release(out.weight)
		case out.sent != nil:
			c.events.Add(-1)
			close(out.sent)
		default:
			c.events.Add(-1)
			c.eventBytes.Add(-int64(len(out.body)))
		}
		select {
		case next = <-c.queue:
		default:
			return c.corkConn.Uncork()
		}
	}
}

// pushEvent sends an event. It returns false if the subscriber has too many unsent ones. The caller holds
// hub.mu.
func (c *conn) pushEvent(event []byte) bool {
	queued := c.eventBytes.Load()
	if c.events.Load() >= maxQueuedEvents || queued > 0 && queued+int64(len(event)) > maxQueuedEventBytes {
		return false
	}

	c.eventBytes.Add(int64(len(event)))
	c.enqueueEvent(response{body: event})
	return true
}

// enqueueEvent requires that the caller holds hub.mu, and that fewer than maxQueuedEvents are queued.
func (c *conn) enqueueEvent(event response) {
	c.events.Add(1)

	item := make(chan response, 1)
	item <- event
	c.queue <- item
}

func (c *conn) closeSlowSubscriber() {
	c.server.metrics.slowClients.Inc()
	c.closeWithReason(websocket.ClosePolicyViolation, "the client reads events too slowly: connect and subscribe again")
}

// writeFrame sends a response. The share of a large one is in use while the client reads.
func (c *conn) writeFrame(out response) error {
	c.share.Use()
	size := len(out.prefix) + len(out.body)
	timeout := c.server.options.WriteTimeout + time.Duration(size/minReadBytesPerSecond)*time.Second
	_ = c.ws.SetWriteDeadline(time.Now().Add(timeout)) // the write returns the error
	if out.share == nil && out.prefix == nil {
		return c.ws.WriteMessage(websocket.TextMessage, out.body)
	}
	w, err := c.ws.NextWriter(websocket.TextMessage)
	if err != nil {
		return err
	}
	for _, chunk := range out.chunks() {
		if err := c.ctx.Err(); err != nil { // each write would extend the deadline of serve
			return err
		}
		out.share.Use()
		if _, err := w.Write(chunk); err != nil {
			return err
		}
	}
	return w.Close()
}
