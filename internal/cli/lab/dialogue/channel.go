package dialogue

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// The limits of a transcript. They leave room for a request, and for the pool and the blocks after it.
	maxExchanges    = 3
	maxExcerptBytes = 1600

	// successorTimeout is how long a message that is no correct response waits for one that is. The lab has no ids, so
	// only a successor shows that the message was unsolicited.
	successorTimeout = 2 * time.Second
	// lastChanceTimeout replaces it if the message would end the check. A greeting can be long before a first response.
	lastChanceTimeout = 6 * time.Second
)

// request is a message to a server, and how to read its response.
type request struct {
	op, text string
	parse    func([]byte) *response
}

// channel pairs each request with its response.
type channel struct {
	dial       Dialer
	timeout    time.Duration
	connection *connection // nil: there is none

	// knownDefects has the wrong forms that have turned out to be responses, so that each is waited for only once.
	knownDefects map[string]bool
	unsolicited  string // the first such message
	surplus      surplus
	transcript   []testreport.Exchange
}

func (c *channel) connect(ctx context.Context) error {
	if c.connection != nil {
		return nil
	}

	socket, err := c.dial(ctx)
	if err == nil {
		c.connection = newConnection(socket)
	}
	return err
}

func (c *channel) close() {
	if c.connection != nil {
		c.connection.close()
		c.connection = nil
	}
}

// roundTrip never returns nil: if no message arrives, the response has only a failure.
func (c *channel) roundTrip(ctx context.Context, req request) *response {
	if c.connect(ctx) != nil {
		return &response{failure: &Mistake{
			Cause:   NotListening,
			Problem: phrase.Of("the server no longer accepts connections"),
			Hint:    phrase.Of("The server has probably crashed. Look for an exception in its output."),
		}}
	}
	if message := c.connection.pending(); message != nil {
		c.skip(message)
	}

	var r *response
	var message []byte
	err := c.connection.socket.Send(req.text)
	if err == nil {
		r, message, err = c.receive(ctx, req)
	}

	c.record(req.text, message)
	if err != nil {
		c.close()
		return &response{failure: c.explain(err)}
	}
	return r
}

// receive returns the first message that is a correct response. If none comes, it returns the last one.
func (c *channel) receive(ctx context.Context, req request) (*response, []byte, error) {
	deadline := time.Now().Add(c.timeout)

	message, err := c.connection.next(ctx, deadline)
	if err != nil {
		return nil, nil, err
	}

	for {
		r := req.parse(message)
		defects := req.op + ": " + r.defects()
		isRejection := req.op == opMerge && r.hasFailed(ErrorStatus)
		if r.defects() == "" || isRejection || c.knownDefects[defects] {
			return r, message, nil
		}

		timeout := successorTimeout
		if r.hasFailed(Unreadable) || r.hasFailed(Malformed) {
			timeout = lastChanceTimeout
		}

		successor, err := c.connection.next(ctx, time.Now().Add(min(timeout, time.Until(deadline))))
		if err != nil { // if the connection has ended, the next request reports it
			c.knownDefects[defects] = true
			return r, message, nil
		}

		c.skip(message)
		message = successor
	}
}

// linger notices a message that follows the last response of a connection at once.
func (c *channel) linger(ctx context.Context) {
	const timeout = 200 * time.Millisecond

	if message, err := c.connection.next(ctx, time.Now().Add(timeout)); err == nil {
		c.skip(message)
	}
}

func (c *channel) skip(message []byte) {
	c.surplus.observe(message)

	if c.unsolicited == "" {
		c.unsolicited = excerptOf(message, 2*maxValueBytes)
	}
}

// indentation removes the line breaks of indented JSON, which would be shown as escape sequences.
var indentation = strings.NewReplacer("\r", "", "\n", " ", "\t", "")

func excerptOf(message []byte, maxBytes int) string {
	return Excerpt(indentation.Replace(string(message)), maxBytes)
}

// record keeps the last of equal requests, so that polling does not fill the transcript.
func (c *channel) record(request string, message []byte) {
	c.transcript = slices.DeleteFunc(c.transcript, func(e testreport.Exchange) bool { return e.Request == request })
	c.transcript = append(c.transcript, testreport.Exchange{Request: request, Response: excerptOf(message, maxExcerptBytes)})
	c.transcript = c.transcript[max(0, len(c.transcript)-maxExchanges):]
}

func (c *channel) explain(err error) *Mistake {
	switch {
	case errors.Is(err, websocket.ErrReadLimit):
		return tooLarge()
	case errors.Is(err, context.DeadlineExceeded):
		return &Mistake{
			Cause:   Unanswered,
			Problem: phrase.Of("no complete response arrived within %v", c.timeout),
			Hint:    phrase.Of("Respond to every request, and do not block the server. If it is only slow, increase --timeout."),
		}
	}

	return &Mistake{
		Cause:   Disconnected,
		Problem: phrase.Of("the connection ended: %s", err.Error()),
		Hint:    phrase.Of("Keep the connection open for further requests. Look for an exception in the server's output."),
	}
}
