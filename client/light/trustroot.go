package light

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"sync"
	"weak"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// trustRoot is a parsed genesis. Callers get text and genesis in their results, so a proof is verified only with the other fields.
type trustRoot struct {
	text    json.RawMessage
	genesis *genesis.Genesis

	network    types.Hash
	version    uint32
	validators *types.ValidatorSet
}

func parseRoot(text json.RawMessage) (*trustRoot, error) {
	g, err := genesis.Parse(text)
	if err != nil {
		return nil, err
	}
	set, err := g.ValidatorSet()
	if err != nil {
		return nil, err
	}

	return &trustRoot{text: text, genesis: g, network: g.Network(), version: g.Version(), validators: set}, nil
}

// newTracker returns a tracker that trusts the validators of the genesis.
func (r *trustRoot) newTracker() *validation.ValidatorTracker {
	tracker := validation.NewValidatorTracker(r.network, r.validators, 1)
	tracker.SetProtocolVersion(r.version)
	return tracker
}

// rootCache has the genesis of one connection. That never changes, because a node restarts for a new chain.
type rootCache struct {
	lock chan struct{} // full while a call uses root; unlike a mutex, it lets a context end the wait
	root *trustRoot    // nil until a read succeeds
}

// rootCaches maps a weak.Pointer[client.Client] to its *rootCache, until the client is garbage collected.
var rootCaches sync.Map

// fetchRoot returns the genesis of a connection. Only the first call reads it: 35,000 accounts take about 150 ms.
func fetchRoot(ctx context.Context, c *client.Client) (*trustRoot, error) {
	cache := rootCacheOf(c)
	select {
	case cache.lock <- struct{}{}:
		defer func() { <-cache.lock }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	if cache.root != nil {
		return cache.root, nil
	}

	response, err := c.Genesis(ctx)
	if err != nil {
		return nil, err
	}
	if cache.root, err = parseRoot(response.Genesis); err != nil {
		return nil, fmt.Errorf("invalid proof from the node: %w", err)
	}
	return cache.root, nil
}

func rootCacheOf(c *client.Client) *rootCache {
	key := weak.Make(c)
	cache, isKnown := rootCaches.LoadOrStore(key, &rootCache{lock: make(chan struct{}, 1)})
	if !isKnown {
		runtime.AddCleanup(c, rootCaches.Delete, any(key))
	}

	return cache.(*rootCache)
}
