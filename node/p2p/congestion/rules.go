package congestion

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

const (
	// gossipWindow is how long the queued gossip may take to leave. It must bridge the pause of a refused client.
	gossipWindow = 750 * time.Millisecond
	// regossipTime is how much of a link's time repeated gossip may take in each second.
	regossipTime = 100 * time.Millisecond

	// recordsDelay is the wait before each request for missing records on a busy line. It outlasts the gossipWindow of their sender.
	recordsDelay = time.Second
	// blockDelay is the wait before a request for the next block. It outlasts recordsDelay, and the response.
	blockDelay = 2 * time.Second

	// minBlockRecords is the lowest limit for a proposal. It takes less than one packet.
	minBlockRecords = 32
	// waitingBlocks is how many full proposals may wait in the pool.
	waitingBlocks = 2
	idBytes       = len(types.Hash{})

	// maxRegossipBacklog is more than a fast line usually has in flight.
	maxRegossipBacklog = 64 << 10
	// maxVoteBacklog is more than the votes of a round take. A longer backlog probably has a proposal.
	maxVoteBacklog = 512
)

// bytesWithin returns what each link carries in some time.
func (s speed) bytesWithin(d time.Duration) int64 {
	return int64(float64(s.bytesPerSecond) * d.Seconds())
}

// isFull reports whether the links have enough gossip, if each has this backlog.
func (s speed) isFull(backlog int64) bool {
	return s.isKnown && backlog > s.bytesWithin(gossipWindow)
}

// isClogged reports whether a link has far more than the gossip that clients may queue.
func (s speed) isClogged(backlog int64) bool { return s.isFull(backlog / 2) }

// blockRecords returns how many ids a proposal may list. The other half of the timeout is left for gossip that shares the line.
func (s speed) blockRecords(proposeTimeout time.Duration) (limit int, isLimited bool) {
	return max(minBlockRecords, int(s.bytesWithin(proposeTimeout/2))/idBytes), s.isKnown
}

// unsent returns the newest records of the gossip that a backlog can contain.
func unsent(gossip []*types.Record, backlog int64) []*types.Record {
	for i, r := range slices.Backward(gossip) {
		if backlog <= 0 {
			return gossip[i+1:]
		}
		backlog -= int64(len(r.Raw()))
	}
	return gossip
}

// mayCarryProposal reports whether a vote link is too full to repeat a proposal.
func mayCarryProposal(votes p2p.Traffic) bool { return votes.Backlog > maxVoteBacklog }

// mayCarryGossip reports whether a bulk link is too full to repeat gossip.
func mayCarryGossip(bulk p2p.Traffic) bool { return bulk.Backlog > maxRegossipBacklog }
