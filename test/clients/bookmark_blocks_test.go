package clients_test

import (
	"bytes"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
)

const blockIsGone = "is no longer in the chain"

// endOfBlock resumes at a bookmark, and stops at the first report of a height unless an item precedes it.
func endOfBlock(topic, bookmark string) request {
	return request{Op: "first", Topic: topic, Bookmark: bookmark, EndsAtHeight: true}
}

// withOtherHash returns a bookmark for the same position in another chain.
func withOtherHash(bookmark string) string { return withoutHash(bookmark) + ":0123456789ab" }

func (f *fixture) expectHeight(want uint64, r request) {
	f.Helper()

	if got := f.expect(committed, r)[0]; got.Height != want {
		f.Errorf("the loop from %q resumes in block %d, want %d", r.Bookmark, got.Height, want)
	}
}

// restoreGenesis replaces the network by one with the same id and no blocks, as from a copy of its first files.
func (f *fixture) restoreGenesis() {
	for _, node := range f.network.Nodes {
		node.Stop()
	}
	f.network = inprocess.Start(f.T, f.network.Design, 0)
}

// The checkpoint has the block of the bookmarks. It is first the newest block, and then an older one.
func resumeAfterHarmlessRevert(f *fixture) {
	network := f.startStaking()
	f.mineDeposits(network, 2)
	saved := network.Checkpoint()
	f.open(network.URLs...)

	var middles, ends []request
	for _, topic := range topics {
		first := f.expect(committed, resuming(topic, ""))[0].Bookmark
		second := f.expect(committed, resuming(topic, first))[0].Bookmark
		middles = append(middles, resuming(topic, first))
		ends = append(ends, resuming(topic, f.expect(committed, endOfBlock(topic, second))[0].Bookmark))
	}

	network.Mine(2)
	network.Revert(saved)
	for _, r := range middles {
		f.expectHeight(1, r)
		f.expectFailure("reverted to a checkpoint", resuming(r.Topic, withoutHash(r.Bookmark)))
	}

	f.mineDeposits(network, 1)
	for i := range topics {
		f.expectHeight(1, middles[i])
		f.expectHeight(2, ends[i])
	}
}

// The restored chain is shorter than the bookmarks, then as long, and then longer.
func resumeOnRestoredCopy(f *fixture) {
	f.network = inprocess.Start(f.T, newDesign(f.T, 1), 0)
	f.open(f.address())
	f.expect(committed, f.transfer(1))

	middle := f.expect(committed, firstRecord)[0].Bookmark
	resumptions := []request{
		endOfBlock("records", middle),
		endOfBlock("records", f.expect(committed, endOfBlock("records", middle))[0].Bookmark),
		endOfBlock("events", f.expect(committed, endOfBlock("events", ""))[0].Bookmark),
	}

	f.restoreGenesis()
	f.open(f.address())
	for range 3 {
		for _, r := range resumptions {
			f.expectFailure(blockIsGone, r)
		}
		f.expect(committed, f.transfer(2))
	}
}

// Only time shows that none of several validators has the block.
func resumeOnShorterCopy(f *fixture) {
	f.network = inprocess.Start(f.T, newDesign(f.T, 2), 0)
	f.open(f.address())
	f.expect(committed, f.transfer(1))
	bookmark := f.expect(committed, firstRecord)[0].Bookmark

	f.restoreGenesis()
	f.open(f.address())
	f.expectFailure(blockIsGone, resuming("records", bookmark))
}

func restoreUnderFollower(f *fixture) {
	f.network = inprocess.Start(f.T, newDesign(f.T, 1), 0)
	g := &relaytest.Relay{}
	f.open(g.Start(f.T, f.address()))

	next := request{Op: "next", Receiver: f.shop.String()}
	f.expect(committed, f.transfer(1))
	f.expect(committed, next)

	f.restoreGenesis()
	f.network.MintUntil(3)
	g.ReplaceTarget(f.address())
	f.expect(committed, f.transfer(2))
	f.expectFailure(blockIsGone, next)
}

// The node of the client is alone at first, and lacks the block of the bookmark.
func resumeOnLaggingNode(f *fixture) {
	const polls = 8 // more than one attempt makes

	d := newDesign(f.T, 2)
	d.Spec.Validators[0].Stake *= 1000
	f.network = inprocess.Start(f.T, d, 0)
	ahead, behind := f.network.Nodes[0], f.network.Nodes[1]

	f.open(f.address())
	f.expect(committed, f.transfer(1))
	f.expectIncome(1)

	behind.Stop()
	f.expect(committed, f.transfer(1))
	second := f.expect(committed, resuming("records", f.expect(committed, firstRecord)[0].Bookmark))[0]
	f.expect(committed, f.transfer(1))
	ahead.Stop()
	behind.Start()

	var statuses atomic.Int32
	started := make(chan struct{})
	g := &relaytest.Relay{Requests: relaytest.Observe(func(request []byte) {
		if bytes.Contains(request, []byte(`"status"`)) && statuses.Add(1) == polls {
			defer close(started)
			ahead.Start()
		}
	})}

	f.open(g.Start(f.T, behind.Addresses().API))
	f.expectHeight(second.Height+1, resuming("records", second.Bookmark))
	<-started
}

// The node lacks the block of the bookmark, but has the next one.
func resumeAfterPrunedBlock(f *fixture) {
	holdBackfill(f, 2, f.transfer(1))

	f.open(f.network.Nodes[1].Addresses().API)
	second := f.expect(committed, resuming("records", f.expect(committed, firstRecord)[0].Bookmark))[0].Bookmark
	end := f.expect(committed, endOfBlock("records", second))[0].Bookmark

	f.open(f.address())
	f.expectHeight(3, resuming("records", end))
	f.expectFailure(blockIsGone, resuming("records", withOtherHash(end)))
}

// frameHash matches the hash of a frame's block.
var frameHash = regexp.MustCompile(`,"hash":"[0-9a-f]*"}}`)

// A frame without a hash yields a bookmark without one, which never reports a block as gone by mistake.
func resumeOnNodeWithoutHashes(f *fixture) {
	f.open(f.address())
	f.expect(committed, f.transfer(1).times(2))
	first := f.expect(committed, firstRecord)[0].Bookmark
	second := f.expect(committed, resuming("records", first))[0].Bookmark

	f.open(relaytest.Start(f.T, f.address(), func(response []byte) relaytest.Action {
		if !strings.HasPrefix(string(response), `{"topic":`) {
			return relaytest.Forward(response)
		}
		return relaytest.Forward(frameHash.ReplaceAll(response, []byte("}}")))
	}))

	for _, bookmark := range []string{first, withoutHash(first)} {
		if got := f.expect(committed, resuming("records", bookmark))[0].Bookmark; got != withoutHash(second) {
			f.Errorf("the bookmark after %q is %q, want %q", bookmark, got, withoutHash(second))
		}
	}
	f.expectFailure(blockIsGone, resuming("records", withOtherHash(first)))
}

// A loop that begins at the next block reports the newest one first, although it gets no frame for that.
func bookmarkOfStart(f *fixture) {
	f.network = inprocess.Start(f.T, newDesign(f.T, 1), 0)
	f.open(f.address())
	f.expect(committed, f.transfer(1))

	want := f.expect(committed, endOfBlock("records", f.expect(committed, firstRecord)[0].Bookmark))[0].Bookmark
	start := endOfBlock("records", "")
	start.AtNextBlock = true

	if got := f.expect(committed, start)[0].Bookmark; got != want {
		f.Errorf("the first bookmark is %q, want %q", got, want)
	}
}
