package peering

import (
	"maps"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// maxAskedPeers limits the requests for the dropped messages of one height. Each peer responds with the votes of all
// validators, so one response is usually enough.
const maxAskedPeers = 3

// Dropped remembers whose messages arrived too early to be verified, so that the node can recover them.
//
// For example, a node pauses after block 10, and the others continue until it is the proposer of height 15. It knows the
// validators of heights 11 and 12, and drops all later messages. No peer sends them again by itself. So the node must
// fetch blocks 13 and 14, and then request the messages of height 15.
//
// The heights are unverified claims of each peer about itself, like the height in a round status. The zero value is
// ready, and safe for concurrent use.
type Dropped struct {
	mu      sync.Mutex
	heights map[types.PublicKey]uint64 // of the highest dropped message, by peer
	asked   []types.PublicKey          // for the messages of the current height
}

// Add records a dropped message, and reports whether it is the peer's highest so far.
func (d *Dropped) Add(peer types.PublicKey, height uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()

	if height <= d.heights[peer] {
		return false
	}
	if d.heights == nil {
		d.heights = map[types.PublicKey]uint64{}
	}
	d.heights[peer] = height
	return true
}

// OnDisconnect forgets a peer. A new connection begins with an exchange of round statuses.
func (d *Dropped) OnDisconnect(peer types.PublicKey) {
	d.mu.Lock()
	defer d.mu.Unlock()

	delete(d.heights, peer)
}

// OnCommit forgets the messages up to the new head, and reports whether later ones remain to be recovered.
func (d *Dropped) OnCommit(head uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.asked = nil
	maps.DeleteFunc(d.heights, func(_ types.PublicKey, height uint64) bool { return height <= head })
	return len(d.heights) > 0
}

// Recover returns whether to fetch the block above head at once, and which peers to ask for the messages of that height.
// It returns a peer at most once per height.
func (d *Dropped) Recover(head uint64, tracker *peers.Tracker) (fetch bool, ask []types.PublicKey) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if len(d.heights) == 0 {
		return false, nil
	}

	for _, p := range tracker.Connected() {
		switch {
		case d.heights[p.Key] <= head: // no message of this peer is missing
		case p.Height > head:
			fetch = fetch || p.BlocksFailedAt.IsZero()
		case len(d.asked) < maxAskedPeers && !slices.Contains(d.asked, p.Key):
			d.asked = append(d.asked, p.Key)
			ask = append(ask, p.Key)
		}
	}

	return fetch, ask
}
