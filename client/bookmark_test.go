package client_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// withEvents lets a delegation cause an event. No epoch ends during a test, so nothing else does.
const withEvents = "staking: {epochBlocks: 1000, unbondingBlocks: 1000}"

// A bookmarkLoop follows one topic from a bookmark. Its items are the amounts of the delegations.
type bookmarkLoop func(ctx context.Context, n *client.Network, o client.FollowOptions) iter.Seq2[uint64, error]

var bookmarkLoops = map[string]bookmarkLoop{
	"records": func(ctx context.Context, n *client.Network, o client.FollowOptions) iter.Seq2[uint64, error] {
		o.Account = payerAccount
		return amountsOf(n.Follow(ctx, o), func(r message.CommittedRecord) uint64 { return r.Record.Amount })
	},
	"events": func(ctx context.Context, n *client.Network, o client.FollowOptions) iter.Seq2[uint64, error] {
		options := client.FollowEventsOptions{Bookmark: o.Bookmark, OnHeight: o.OnHeight, OnWait: o.OnWait}
		return amountsOf(n.FollowEvents(ctx, options), func(e message.ChainEvent) uint64 { return e.Amount })
	},
}

func amountsOf[Item any](items iter.Seq2[Item, error], amount func(Item) uint64) iter.Seq2[uint64, error] {
	return func(yield func(uint64, error) bool) {
		for item, err := range items {
			if err != nil {
				yield(0, err)
				return
			}
			if !yield(amount(item), nil) {
				return
			}
		}
	}
}

// The reasons for which step ends a loop without an item.
var (
	errEndOfBlock     = errors.New("the block has ended")
	errWaitsForBlocks = errors.New("the loop waits for the nodes to reach its bookmark")
)

// step resumes at a bookmark, and stops at the next item or at the end of the next block, as a program that exits there.
func (loop bookmarkLoop) step(t *testing.T, n *client.Network, bookmark *string) (amount uint64, err error) {
	limited, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()
	ctx, end := context.WithCancelCause(limited)
	defer end(nil)

	o := client.FollowOptions{Bookmark: bookmark, OnHeight: func(uint64) error { return errEndOfBlock }}
	o.OnWait = func(reason error) {
		if errors.Is(reason, client.ErrBeyondHead) {
			end(errWaitsForBlocks)
		}
	}

	next, stop := iter.Pull2(loop(ctx, n, o))
	defer stop()

	amount, err, _ = next()
	return amount, err
}

// readAll reads the chain in single steps, and checks that it has exactly some amounts. It returns all bookmarks on the way.
func (loop bookmarkLoop) readAll(t *testing.T, n *client.Network, want ...uint64) (bookmarks []string) {
	t.Helper()

	var bookmark string
	var got []uint64
	for len(got) < len(want) {
		amount, err := loop.step(t, n, &bookmark)
		if err == nil {
			got = append(got, amount)
		} else if !errors.Is(err, errEndOfBlock) {
			t.Fatalf("after the bookmarks %q: %v", bookmarks, err)
		}

		if slices.Contains(bookmarks, bookmark) || !slices.Equal(got, want[:len(got)]) {
			t.Fatalf("got the amounts %v and the bookmark %q after %q, want %v", got, bookmark, bookmarks, want)
		}
		bookmarks = append(bookmarks, bookmark)
	}

	return bookmarks
}

// wantRefusal checks that each bookmark ends the loop with an error, and stays as it is.
func (loop bookmarkLoop) wantRefusal(t *testing.T, n *client.Network, bookmarks []string, want error) {
	t.Helper()

	for _, stored := range bookmarks {
		bookmark := stored
		amount, err := loop.step(t, n, &bookmark)

		isReverted := errors.Is(err, client.ErrReverted) // which also matches ErrOtherNetwork
		if !errors.Is(err, want) || isReverted != errors.Is(want, client.ErrReverted) || bookmark != stored {
			t.Fatalf("the bookmark %q gives %d, %v, and becomes %q; want %v", stored, amount, err, bookmark, want)
		}
	}
}

// delegateInPairs commits one block for each two amounts.
func (r *revertibleNode) delegateInPairs(t *testing.T, n *client.Network, amounts ...uint64) {
	t.Helper()

	validator := r.design.Keys[r.node.Name].Sign.Public()
	for pair := range slices.Chunk(amounts, 2) {
		first := &types.Record{Type: types.Delegate, Validator: validator, Amount: pair[0]}
		if _, err := n.Submit(t.Context(), first, client.SendOptions{Key: &payer}); err != nil {
			t.Fatal(err)
		}
		resultOf(n.Delegate(t.Context(), payer, r.node.Name, pair[1])).want(t, client.Committed, "")
	}
}

// Each history has other amounts at the same positions, so only the bookmark can reveal that it is of an earlier one.
func TestBookmarksHoldOnlyInTheirHistory(t *testing.T) {
	t.Parallel()

	for topic, loop := range bookmarkLoops {
		t.Run(topic, func(t *testing.T) {
			t.Parallel()
			r := startRevertibleNode(t, inPairs, withEvents)
			old := connect(t, r.url)

			var abandoned []string
			for _, amounts := range [][]uint64{{11, 12, 13, 14}, {21, 22, 23, 24}} {
				r.delegateInPairs(t, old, amounts...)
				loop.wantRefusal(t, old, abandoned, client.ErrReverted)
				loop.wantRefusal(t, connect(t, r.url), abandoned, client.ErrReverted)
				abandoned = append(abandoned, loop.readAll(t, connect(t, r.url), amounts...)...)

				// The chain is now shorter than the bookmarks, and the old client has not seen the revert.
				r.revert(t)
				loop.wantRefusal(t, old, abandoned, client.ErrReverted)
			}

			// After a reset, the number of reverts is that of the first bookmarks again.
			r.reset(t, inPairs, withEvents)
			loop.wantRefusal(t, old, abandoned, client.ErrOtherNetwork)

			next := connect(t, r.url)
			r.delegateInPairs(t, next, 31, 32, 33, 34)
			loop.wantRefusal(t, next, abandoned, client.ErrOtherNetwork)
		})
	}
}

// Without a bookmark, a position beyond the head could be of another history, and ends the loop.
func TestBookmarkOfTheSameHistoryWaitsForLaggingNodes(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, atOnce)
	r.revert(t)
	n := connect(t, r.url)

	var wg sync.WaitGroup // each loop takes seconds
	for topic, loop := range bookmarkLoops {
		wg.Go(func() {
			bookmark := fmt.Sprintf("%s:5000:0:1:%s", topic, n.ID())
			if _, err := loop.step(t, n, &bookmark); !errors.Is(err, errWaitsForBlocks) {
				t.Errorf("the bookmark %q gives %v", bookmark, err)
			}
		})
	}
	wg.Wait()
}

func TestDamagedBookmarksAreRefused(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, inPairs, withEvents)
	n := connect(t, r.url)
	r.delegateInPairs(t, n, 11, 12)

	valid := map[string]string{}
	for topic, loop := range bookmarkLoops {
		valid[topic] = loop.readAll(t, n, 11)[0]
	}

	for topic, otherTopic := range map[string]string{"records": "events", "events": "records"} {
		damaged := []string{valid[otherTopic], valid[topic] + "0", "\n"}
		for length := 1; length < len(valid[topic]); length++ {
			if length != strings.LastIndex(valid[topic], ":") { // that is a bookmark of release 0.6.0
				damaged = append(damaged, valid[topic][:length])
			}
		}

		for _, bookmark := range damaged {
			if _, err := bookmarkLoops[topic].step(t, n, &bookmark); !strings.Contains(fmt.Sprint(err), "bookmark is invalid") {
				t.Errorf("a loop over %s from %q gives %v", topic, bookmark, err)
			}
		}
	}
}
