package mining

import (
	"context"
	"sync"

	"github.com/posnet/posnet/client"
)

// Connections keeps those of one run for the next, because to open them takes as long as to make a block. It is safe for
// concurrent use.
type Connections struct {
	mu       sync.Mutex
	idle     map[string][]*client.Client // by address; a run has at most two for each
	isClosed bool
}

// Close closes the idle connections, and each one that a run returns later.
func (c *Connections) Close() {
	c.mu.Lock()
	idle := c.idle
	c.idle = nil
	c.isClosed = true
	c.mu.Unlock()

	var wg sync.WaitGroup
	for _, connections := range idle {
		for _, connection := range connections {
			wg.Go(connection.Close)
		}
	}
	wg.Wait()
}

// get returns an idle connection that is still open, or a new one.
func (c *Connections) get(ctx context.Context, address string) (*client.Client, error) {
	for {
		connection, exists := c.take(address)
		if !exists {
			return client.Dial(ctx, address, client.Options{Limits: responseLimits})
		}
		if connection.Err() == nil {
			return connection, nil
		}
		connection.Close()
	}
}

func (c *Connections) take(address string) (_ *client.Client, exists bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	idle := c.idle[address]
	if len(idle) == 0 {
		return nil, false
	}

	c.idle[address] = idle[1:]
	return idle[0], true
}

// put takes back a connection without pending requests.
func (c *Connections) put(address string, connection *client.Client) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.isClosed {
		connection.Close()
		return
	}

	if c.idle == nil {
		c.idle = map[string][]*client.Client{}
	}
	c.idle[address] = append(c.idle[address], connection)
}
