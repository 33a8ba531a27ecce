package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/internal/nodeaccess/transport"
	"github.com/posnet/posnet/node/rpc/message"
)

// eventPrefix distinguishes events from responses without parsing the frame twice.
const eventPrefix = `{"topic":`

// exactField is the only text of a node that keeps its tabs and line breaks. It is the builder rule, in which a line break
// ends a comment. In all other texts, a node could use them to add cells and lines to a program's tables and logs.
const exactField = "rule"

// maxReusedReads times Options.ReadBuffer is the maximum size of a receive buffer that is reused:
// 256 KiB by default.
const maxReusedReads = 16

// maxListItems limits all lists of a frame together, because each item can allocate a whole struct. The longest list
// that posnet writes has the 350,000 accounts of a snapshot, in a genesis.
const maxListItems = 500_000

// read handles received frames until the connection ends.
func (c *Client) read() {
	var text bytes.Buffer
	for {
		_ = c.extendReadDeadline() // an error also fails the read
		_, r, err := c.ws.NextReader()
		if err == nil {
			text.Reset()
			err = c.limits.Load().read(&text, r)
		}
		if err == nil {
			err = c.receive(jsonscan.Flatten(text.Bytes(), exactField))
		}
		if text.Cap() > c.maxReusedBytes {
			text = bytes.Buffer{}
		}
		if err != nil {
			c.fail(connectionError(err))
			return
		}
	}
}

// read reads a frame, or returns ErrTooLarge.
func (l *Limits) read(text *bytes.Buffer, r io.Reader) error {
	n, err := text.ReadFrom(io.LimitReader(r, int64(l.Bytes)+1))
	values := bytes.Count(text.Bytes(), []byte(","))

	switch {
	case err != nil:
		return err
	case n > int64(l.Bytes):
		return fmt.Errorf("%w: more than %d bytes", ErrTooLarge, l.Bytes)
	case values >= l.Values:
		return fmt.Errorf("%w: more than %d values", ErrTooLarge, l.Values)
	case values >= maxListItems && jsonscan.CountItems(text.Bytes()) > maxListItems:
		return fmt.Errorf("%w: more than %d items in its lists", ErrTooLarge, maxListItems)
	}
	return nil
}

// connectionError returns the reason of the node's close frame, if there is one.
func connectionError(err error) error {
	var closed *websocket.CloseError
	if errors.As(err, &closed) && closed.Text != "" {
		return fmt.Errorf("the node closed the connection: %s", transport.SanitizeText(closed.Text))
	}
	return fmt.Errorf("connection to the node lost: %w", err)
}

// receive passes an event to the subscription, or a response to its request.
func (c *Client) receive(text []byte) error {
	if bytes.HasPrefix(text, []byte(eventPrefix)) {
		e, err := decodeEvent(text)
		if err != nil {
			return fmt.Errorf("the node sent an invalid event: %s", transport.SanitizeText(err.Error()))
		}
		if !hasContent(&e) {
			return fmt.Errorf("the node sent an invalid event: topic %.64q without its content", e.Topic)
		}
		return c.publish(e)
	}
	var a message.Response
	if err := json.Unmarshal(text, &a); err != nil {
		return fmt.Errorf("the node sent an invalid response: %s", transport.SanitizeText(err.Error()))
	}
	if a.Topic != "" {
		return errors.New("the node sent an invalid event: topic is not the first field")
	}
	if !isFromNode(&a) {
		return fmt.Errorf("the node sent an invalid response: status %d, %s", a.Status, transport.SanitizeText(a.Error))
	}
	onResponse := c.takeRequest(&a)
	if onResponse == nil {
		return fmt.Errorf("the node sent an unexpected response: id %.64q, status %d, %s", a.ID, a.Status, transport.SanitizeText(a.Error))
	}
	if a.Status >= message.StatusBadRequest {
		onResponse(nil, transport.ResponseError(&a))
	} else {
		onResponse(&a, nil)
	}
	<-c.inFlight
	return nil
}

// takeRequest removes the pending request of a response and returns its function, or nil. An error has no
// id if the node rejected the request without parsing it. It then belongs to the oldest request, because
// responses are ordered.
func (c *Client) takeRequest(a *message.Response) responseFunc {
	c.mu.Lock()
	defer c.mu.Unlock()

	id, _ := strconv.ParseUint(string(a.ID), 10, 64) // no request has the id 0
	if a.ID == nil && a.Status >= message.StatusBadRequest {
		for candidate, r := range c.pending {
			if id == 0 || r.position < c.pending[id].position {
				id = candidate
			}
		}
	}

	r := c.pending[id]
	delete(c.pending, id)

	return r.onResponse
}

// forward passes a frame to a follower. The node sends a stream at the pace of its reader, so a full buffer
// is no error.
func forward[Frame any](c *Client, stream chan<- Frame, frame Frame) error {
	select {
	case stream <- frame:
		return nil
	case <-c.done:
		return c.Err() // the events that are still buffered must not follow a lost one
	}
}

// publish sends an event to the subscription.
func (c *Client) publish(e message.Event) error {
	c.observeEvent(&e)

	if stream := c.stream.Load(); stream != nil && e.Topic == message.TopicRecords {
		return forward(c, *stream, e.Records)
	}
	if stream := c.eventStream.Load(); stream != nil && e.Topic == message.TopicEvents {
		return forward(c, *stream, e.Events)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.events == nil || c.err != nil {
		return nil // sent before the subscription ended
	}
	if !slices.Contains(c.topics, e.Topic) {
		return fmt.Errorf("the node sent an event of topic %s, which was not requested", e.Topic)
	}
	select {
	case c.events <- e:
		return nil
	default:
		return fmt.Errorf("event buffer full (%d events): read faster or increase Options.EventBuffer", cap(c.events))
	}
}
