package dialogue

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/testreport"
)

const testTimeout = 10 * time.Second

// The correct responses of docs/lab.md.
const (
	accepted    = `{"status":202,"error":"Accepted"}`
	emptyPool   = `{"status":200,"error":"OK","response":{"pool":[]}}`
	poolOfOne   = `{"status":200,"error":"OK","response":{"pool":[{"amount":1}]}}`
	chainOfOne  = `{"status":200,"error":"OK","response":{"blocks":[{"items":[]}]}}`
	serverError = `{"status":500,"response":null}`
)

// reply is what a server does after a request: a string is a message, a duration is a pause, and an error ends the connection.
type reply []any

// conversation is a client with a server in memory, which gives its replies in order. It must run in virtual time.
type conversation struct {
	*Client
	t *testing.T

	replies  []reply
	refuses  bool  // new connections
	sendErr  error // of all requests
	requests []string
	sockets  []*socket

	slips         []*Mistake
	slipExchanges [][]testreport.Exchange
}

func converse(t *testing.T, replies ...reply) *conversation {
	c := &conversation{t: t, replies: replies}
	c.Client = NewClient(c.accept, testTimeout, func(m *Mistake, exchanges []testreport.Exchange) {
		c.slips = append(c.slips, m)
		c.slipExchanges = append(c.slipExchanges, exchanges)
	})
	t.Cleanup(c.Close)

	return c
}

func (c *conversation) accept(context.Context) (Socket, error) {
	if c.refuses {
		return nil, &Mistake{Cause: NotListening}
	}

	s := &socket{server: c, actions: make(chan any, 100), closed: make(chan struct{})}
	c.sockets = append(c.sockets, s)

	return s, nil
}

func (c *conversation) openSockets() (open int) {
	for _, s := range c.sockets {
		select {
		case <-s.closed:
		default:
			open++
		}
	}
	return open
}

// mustReadPool returns once all messages that follow the response at once have arrived.
func (c *conversation) mustReadPool() []Item {
	c.t.Helper()

	pool, err := c.Pool(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	synctest.Wait()

	return pool
}

func (c *conversation) expectRequests(want ...string) {
	c.t.Helper()

	if !slices.Equal(c.requests, want) {
		c.t.Errorf("the server has received %q, want %q", c.requests, want)
	}
}

// expectSlip requires that the client has reported one mistake, with one exchange.
func (c *conversation) expectSlip(op, problem string, exchange testreport.Exchange) {
	c.t.Helper()

	if len(c.slips) != 1 || c.slips[0].Op != op || !strings.Contains(c.slips[0].Error(), problem) {
		c.t.Fatalf("got the slips %v, want %q for %s", c.slips, problem, op)
	}
	if !slices.Equal(c.slipExchanges[0], []testreport.Exchange{exchange}) {
		c.t.Errorf("the slip shows %v, want %v", c.slipExchanges[0], exchange)
	}
}

func (c *conversation) expectNoSlip() {
	c.t.Helper()

	if len(c.slips) > 0 {
		c.t.Errorf("got the slips %v, want none", c.slips)
	}
}

type socket struct {
	server   *conversation
	actions  chan any
	closed   chan struct{}
	hasEnded bool // on the server's side, so requests are lost
}

func (s *socket) Send(request string) error {
	if s.hasEnded || s.server.sendErr != nil {
		return s.server.sendErr
	}

	s.server.requests = append(s.server.requests, request)
	if len(s.server.replies) == 0 {
		s.server.t.Fatalf("unexpected request %s", request)
	}

	for _, action := range s.server.replies[0] {
		_, s.hasEnded = action.(error)
		s.actions <- action
	}
	s.server.replies = s.server.replies[1:]

	return nil
}

func (s *socket) Receive() ([]byte, error) {
	actions := s.actions
	var resume <-chan time.Time

	for {
		select {
		case <-s.closed:
			return nil, net.ErrClosed
		case <-resume:
			actions = s.actions
		case action := <-actions:
			switch action := action.(type) {
			case string:
				return []byte(action), nil
			case error:
				return nil, action
			case time.Duration:
				actions = nil
				resume = time.After(action)
			}
		}
	}
}

func (s *socket) Close() { close(s.closed) }

func expectMistake(t *testing.T, err error, cause Cause, problem string) *Mistake {
	t.Helper()

	m, ok := errors.AsType[*Mistake](err)
	if !ok || m.Cause != cause || !strings.Contains(m.Error(), problem) {
		t.Fatalf("got %#v, want the cause %q with %q", err, cause, problem)
	}
	return m
}

// runVirtual runs a subtest in virtual time.
func runVirtual(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}
