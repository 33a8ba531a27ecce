package statesync

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
)

const (
	// blocksTimeout is how long a node that is behind looks for a peer with the missing
	// blocks before it uses a snapshot. The peers that have them may just be starting.
	blocksTimeout = 5 * time.Second
	// announcedBlocksTimeout applies if a peer announces the missing blocks.
	announcedBlocksTimeout = time.Minute
	// archiveBlocksTimeout applies to an archive without blocks, if a peer may have the missing ones. After a snapshot,
	// it would lack them forever. An archive with blocks has no timeout.
	archiveBlocksTimeout = 30 * time.Minute
)

// localChain describes the blocks of this node. Its methods decide whether a snapshot may replace them, and are pure.
type localChain struct {
	earliest   uint64 // head+1 if the node has no block: at the genesis, and right after a state sync
	head       uint64
	keepBlocks uint64 // see Config.KeepBlocks
}

func (l localChain) isArchive() bool { return l.keepBlocks == 0 }

// keepsHistory reports whether a snapshot would delete blocks of an archive. They may be the only copy, also if the
// archive itself began at a snapshot.
func (l localChain) keepsHistory() bool { return l.isArchive() && l.earliest <= l.head }

// mayInstall reports whether the snapshot of a height may replace the chain. That deletes all blocks.
func (l localChain) mayInstall(snapshot uint64) bool { return snapshot > l.head && !l.keepsHistory() }

// sources returns the peers that can be asked for a newer snapshot now. The list is rotated by an offset, so that
// nodes that start together choose different peers.
//
// Peers that have all blocks which the node should keep come first, and then those that have most. Such a peer also sends
// the validator sets of those blocks, which backfill would otherwise have to fetch.
func (l localChain) sources(connected []peers.Peer, offset int, now time.Time) []peers.Peer {
	var sources []peers.Peer
	for i := range connected {
		p := connected[(i+offset)%len(connected)]
		if p.Snapshot > l.head && !now.Before(p.SnapshotRetryAt) {
			sources = append(sources, p)
		}
	}

	slices.SortStableFunc(sources, func(a, b peers.Peer) int { return cmp.Compare(l.shortfall(a), l.shortfall(b)) })
	return sources
}

// shortfall returns how many of the blocks that the node should keep are below the oldest one of a peer.
func (l localChain) shortfall(p peers.Peer) uint64 {
	wanted := uint64(1)
	if !l.isArchive() && p.Height > l.keepBlocks {
		wanted = p.Height - l.keepBlocks + 1
	}
	return p.Earliest - min(p.Earliest, wanted)
}

// wouldPrune reports whether block sync up to a newer snapshot would fetch more blocks than the node keeps. A snapshot
// above the confirmed height of the network does not count, since its announcement may be false.
func (l localChain) wouldPrune(snapshot, confirmed uint64) bool {
	return !l.isArchive() && snapshot <= confirmed && snapshot-l.head > l.keepBlocks
}

// blocksTimeout reports whether a peer announces more blocks than the node has, and how long to wait
// for the next one.
func (l localChain) blocksTimeout(connected []peers.Peer) (behind bool, timeout time.Duration) {
	timeout = blocksTimeout
	mayHaveNext := false
	for _, p := range connected {
		hasPruned := p.Earliest > l.head+1
		if p.Height <= l.head {
			continue
		}
		mayHaveNext = mayHaveNext || !hasPruned
		switch {
		case hasPruned: // whether earlier requests failed no longer matters
			behind = true
		case p.BlocksFailedAt.IsZero():
			behind, timeout = true, announcedBlocksTimeout
		}
	}
	if l.isArchive() && mayHaveNext {
		timeout = archiveBlocksTimeout
	}
	return behind, timeout
}

// lastPrunedHeight returns the height below the oldest block of the peers that are ahead. It returns 0 if no peer is
// ahead, or if one has the next block.
func (l localChain) lastPrunedHeight(connected []peers.Peer) (last uint64) {
	for _, p := range connected {
		switch {
		case p.Height <= l.head || p.Earliest == 0: // it has not reported its blocks yet
		case p.Earliest <= l.head+1:
			return 0
		default:
			last = min(cmp.Or(last, p.Earliest), p.Earliest-1)
		}
	}
	return last
}

// isStranded reports whether an archive, which has waited that long for its next block, cannot get it from any peer.
func (l localChain) isStranded(connected, configured []peers.Peer, waited time.Duration) bool {
	mayHaveNext := func(p peers.Peer) bool { return p.Earliest <= l.head+1 } // or is still starting
	hasWaited := waited > blocksTimeout || !slices.ContainsFunc(configured, mayHaveNext)

	return hasWaited && l.lastPrunedHeight(connected) > 0
}
