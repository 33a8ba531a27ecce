package engine

import (
	"sync"

	"github.com/posnet/posnet/node/types"
)

// maxCommitTimes is the number of heights whose commit times a node remembers. It covers the time between two polls
// of a test, even on the fastest chain.
const maxCommitTimes = 2048

// commitTimes remembers when consensus decided the newest blocks at this node. A header has the time of the proposal,
// which can be far earlier. It is safe for concurrent use.
type commitTimes struct {
	mu      sync.Mutex
	entries [maxCommitTimes]commitTime // by height, modulo their number
}

type commitTime struct {
	height uint64
	time   types.Time
}

func (c *commitTimes) add(height uint64, time types.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.entries[height%maxCommitTimes] = commitTime{height, time}
}

// get returns 0 if the block is too old, or if this process has not decided it.
func (c *commitTimes) get(height uint64) types.Time {
	c.mu.Lock()
	defer c.mu.Unlock()

	if e := c.entries[height%maxCommitTimes]; e.height == height {
		return e.time
	}

	return 0
}
