package statesync

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

var testTime = time.Unix(1_700_000_000, 0)

// peerWith returns a peer that reports a range of blocks.
func peerWith(earliest, head uint64) peers.Peer { return peers.Peer{Earliest: earliest, Height: head} }

func TestMayInstall(t *testing.T) {
	for name, c := range map[string]struct {
		local    localChain
		snapshot uint64
		want     bool
	}{
		"a node that prunes":                    {localChain{earliest: 1, head: 8, keepBlocks: 1}, 9, true},
		"a snapshot of the head":                {localChain{earliest: 1, head: 8, keepBlocks: 1}, 8, false},
		"an older snapshot":                     {localChain{earliest: 1, head: 8, keepBlocks: 1}, 7, false},
		"an archive at the genesis":             {localChain{earliest: 1, head: 0}, 100, true},
		"an archive with the first block":       {localChain{earliest: 1, head: 1}, 100, false},
		"an archive with all blocks":            {localChain{earliest: 1, head: 8}, 100, false},
		"an archive right after a snapshot":     {localChain{earliest: 20, head: 19}, 100, true},
		"an archive with a block after that":    {localChain{earliest: 20, head: 20}, 100, false},
		"an archive with many blocks after it":  {localChain{earliest: 20, head: 60}, 100, false},
		"an empty archive and its own snapshot": {localChain{earliest: 20, head: 19}, 19, false},
	} {
		if got := c.local.mayInstall(c.snapshot); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestWouldPrune(t *testing.T) {
	for name, c := range map[string]struct {
		keepBlocks, snapshot, confirmed uint64
		want                            bool
	}{
		"one block more than it keeps": {keepBlocks: 5, snapshot: 16, confirmed: 16, want: true},
		"as many blocks as it keeps":   {keepBlocks: 5, snapshot: 15, confirmed: 16},
		"an unconfirmed snapshot":      {keepBlocks: 5, snapshot: 17, confirmed: 16},
		"an archive":                   {keepBlocks: 0, snapshot: 16, confirmed: 16},
	} {
		local := localChain{earliest: 1, head: 10, keepBlocks: c.keepBlocks}
		if got := local.wouldPrune(c.snapshot, c.confirmed); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestSources(t *testing.T) {
	connected := []peers.Peer{
		{Key: types.PublicKey{'a'}, Snapshot: 11},
		{Key: types.PublicKey{'b'}, Snapshot: 10},
		{Key: types.PublicKey{'c'}, Snapshot: 11, SnapshotRetryAt: testTime},
	}

	for name, c := range map[string]struct {
		head   uint64
		offset int
		now    time.Time
		want   string
	}{
		"only newer snapshots":   {head: 10, now: testTime, want: "ac"},
		"no snapshot is newer":   {head: 11, now: testTime},
		"before the retry":       {head: 10, now: testTime.Add(-1), want: "a"},
		"from another offset on": {head: 9, offset: 4, now: testTime, want: "bca"},
	} {
		var got []byte
		for _, p := range (localChain{head: c.head}).sources(connected, c.offset, c.now) {
			got = append(got, p.Key[0])
		}
		if string(got) != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSourcesWithTheWantedBlocksComeFirst(t *testing.T) {
	connected := []peers.Peer{
		{Key: types.PublicKey{'a'}, Snapshot: 90, Height: 100, Earliest: 91},
		{Key: types.PublicKey{'b'}, Snapshot: 90, Height: 100, Earliest: 51},
		{Key: types.PublicKey{'c'}, Snapshot: 90, Height: 100, Earliest: 1},
	}

	for keepBlocks, want := range map[uint64]string{10: "abc", 11: "bca", 50: "bca", 51: "cba", 200: "cba", 0: "cba"} {
		var got []byte
		for _, p := range (localChain{keepBlocks: keepBlocks}).sources(connected, 0, testTime) {
			got = append(got, p.Key[0])
		}
		if string(got) != want {
			t.Errorf("keepBlocks %d: got %q, want %q", keepBlocks, got, want)
		}
	}
}

func TestBlocksTimeout(t *testing.T) {
	hasNext, hasPruned, isLevel := peerWith(11, 20), peerWith(12, 20), peerWith(1, 10)
	failed := func(p peers.Peer) peers.Peer {
		p.BlocksFailedAt = testTime
		return p
	}

	for name, c := range map[string]struct {
		keepBlocks uint64
		connected  []peers.Peer
		behind     bool
		timeout    time.Duration
	}{
		"no peer is ahead":                  {5, []peers.Peer{isLevel}, false, blocksTimeout},
		"a peer has the next block":         {5, []peers.Peer{isLevel, hasNext}, true, announcedBlocksTimeout},
		"it did not deliver that block":     {5, []peers.Peer{failed(hasNext)}, false, blocksTimeout},
		"it has pruned that block":          {5, []peers.Peer{hasPruned}, true, blocksTimeout},
		"it failed, and has pruned":         {5, []peers.Peer{failed(hasPruned)}, true, blocksTimeout},
		"an archive, one peer has it":       {0, []peers.Peer{hasNext, hasPruned}, true, archiveBlocksTimeout},
		"an archive, that peer has failed":  {0, []peers.Peer{hasPruned, failed(hasNext)}, true, archiveBlocksTimeout},
		"an archive, no peer ahead has it":  {0, []peers.Peer{isLevel, hasPruned}, true, blocksTimeout},
		"an archive, no peer is up to date": {0, nil, false, blocksTimeout},
	} {
		behind, timeout := localChain{head: 10, keepBlocks: c.keepBlocks}.blocksTimeout(c.connected)
		if behind != c.behind || timeout != c.timeout {
			t.Errorf("%s: behind is %v, the timeout %v", name, behind, timeout)
		}
	}
}

func TestLastPrunedHeight(t *testing.T) {
	for name, c := range map[string]struct {
		connected []peers.Peer
		want      uint64
	}{
		"without peers":                   {nil, 0},
		"the next block is pruned":        {[]peers.Peer{peerWith(12, 20)}, 11},
		"one peer has the next block":     {[]peers.Peer{peerWith(12, 20), peerWith(11, 20)}, 0},
		"the oldest blocks count":         {[]peers.Peer{peerWith(18, 20), peerWith(14, 20), peerWith(16, 20)}, 13},
		"a level peer does not help":      {[]peers.Peer{peerWith(1, 10), peerWith(12, 20)}, 11},
		"nor one that reported no blocks": {[]peers.Peer{peerWith(0, 20), peerWith(12, 20)}, 11},
	} {
		if got := (localChain{head: 10}).lastPrunedHeight(c.connected); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestIsStranded(t *testing.T) {
	pruned := []peers.Peer{peerWith(12, 20)}
	withSilent := append(slices.Clone(pruned), peers.Peer{})
	hasNext := []peers.Peer{peerWith(11, 20)}

	for name, c := range map[string]struct {
		connected, configured []peers.Peer
		waited                time.Duration
		want                  bool
	}{
		"all configured peers have pruned":    {pruned, pruned, 0, true},
		"one needs a second to start":         {pruned, withSilent, time.Second, false},
		"one may be starting":                 {pruned, withSilent, blocksTimeout, false},
		"it has not started in time":          {pruned, withSilent, blocksTimeout + 1, true},
		"one has just reported that block":    {pruned, hasNext, 0, false},
		"a connected peer has the next block": {hasNext, pruned, time.Hour, false},
		"no peer is connected":                {nil, withSilent, time.Hour, false},
	} {
		if got := (localChain{head: 10}).isStranded(c.connected, c.configured, c.waited); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
