// Package dialogue sends the requests of the lab to a server that may have any defect, and keeps a transcript.
package dialogue

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// The limits of a transcript. They leave room for the requests that make one block, and for that block.
const (
	maxExchanges    = 8
	maxExcerptBytes = 1600
)

// ProtocolError means that no readable response arrived. Its remedy is the same for all requests.
type ProtocolError struct{ Problem, Hint string }

func (e ProtocolError) Error() string { return e.Problem }

var errTooLarge = ProtocolError{
	Problem: fmt.Sprintf("the response is larger than %d MiB or %d values", maxResponseBytes>>20, maxValues),
	Hint:    "Restart the server with an empty ledger, and look for a loop that keeps adding records or blocks.",
}

// ErrGone means that a request could not be sent, because reconnecting failed.
var ErrGone = errors.New("the server no longer accepts connections")

// Client sends one request at a time.
type Client struct {
	URL     string
	Timeout time.Duration

	// Transcript has the latest exchanges. Of equal requests it keeps the last, so that polling does not fill it.
	Transcript []testreport.Exchange

	socket *endpoint.Socket // nil: not connected
}

// Connect opens a connection, unless the previous one is still usable.
func (c *Client) Connect(ctx context.Context) (err error) {
	if c.socket != nil {
		return nil
	}

	c.socket, err = endpoint.DialSocket(ctx, c.URL, c.Timeout)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the server does not complete the websocket handshake in time")
	case errors.Is(err, websocket.ErrBadHandshake): // the text of err is about nodes and gateways
		return errors.New("the server speaks HTTP, but accepts no websocket at this path")
	}
	return err
}

// Close ends the connection.
func (c *Client) Close() {
	if c.socket != nil {
		c.socket.Close()
		c.socket = nil
	}
}

// Pool returns the waiting records.
func (c *Client) Pool(ctx context.Context) ([]Item, error) {
	body, err := c.Call(ctx, `{"op":"pool"}`, http.StatusOK)
	if err != nil {
		return nil, err
	}
	return parsePool(body)
}

// Blocks returns the blocks from a position. For 0, it sends no argument.
func (c *Client) Blocks(ctx context.Context, start int) (Page, error) {
	request := `{"op":"blocks"}`
	if start > 0 {
		request = fmt.Sprintf(`{"op":"blocks","args":{"start":%d}}`, start)
	}

	body, err := c.Call(ctx, request, http.StatusOK)
	if err != nil {
		return Page{}, err
	}
	return parsePage(body)
}

// Merge sends records in one request.
func (c *Client) Merge(ctx context.Context, records ...Record) error {
	var list []string
	for _, r := range records {
		list = append(list, r.String())
	}

	_, err := c.Call(ctx, `{"op":"merge","args":{"pool":[`+strings.Join(list, ",")+`]}}`, http.StatusAccepted)
	return err
}

// Call sends a request, checks the status of the response, and returns its field "response".
func (c *Client) Call(ctx context.Context, request string, wantStatus int) (any, error) {
	if err := c.Connect(ctx); err != nil {
		return nil, ErrGone
	}

	frame, err := c.socket.RoundTrip(ctx, request)
	c.record(request, frame)
	if err != nil {
		c.Close()
		return nil, c.explain(err)
	}

	return parseResponse(frame, wantStatus)
}

// indentation removes the line breaks of indented JSON, which would be shown as escape sequences.
var indentation = strings.NewReplacer("\r", "", "\n", " ", "\t", "")

func (c *Client) record(request string, frame []byte) {
	response := Excerpt(indentation.Replace(string(frame)), maxExcerptBytes)

	c.Transcript = slices.DeleteFunc(c.Transcript, func(e testreport.Exchange) bool { return e.Request == request })
	c.Transcript = append(c.Transcript, testreport.Exchange{Request: request, Response: response})
	c.Transcript = c.Transcript[max(0, len(c.Transcript)-maxExchanges):]
}

// explain describes the error of a round trip.
func (c *Client) explain(err error) ProtocolError {
	switch {
	case errors.Is(err, websocket.ErrReadLimit):
		return errTooLarge
	case errors.Is(err, context.DeadlineExceeded):
		return ProtocolError{
			Problem: fmt.Sprintf("no complete response arrived within %v", c.Timeout),
			Hint:    "Respond to every request, and do not block the server. If it is only slow, increase --timeout.",
		}
	}

	return ProtocolError{
		Problem: "the connection ended: " + err.Error(),
		Hint:    "Keep the connection open for further requests. Look for an exception in the server's output.",
	}
}
