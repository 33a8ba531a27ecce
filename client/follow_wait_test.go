package client_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// followers run each kind of loop until its first error.
var followers = map[string]func(context.Context, *client.Network, client.FollowOptions) error{
	"records": followError,
	"events": func(ctx context.Context, n *client.Network, o client.FollowOptions) error {
		options := client.FollowEventsOptions{From: o.From, Index: o.Index, OnHeight: o.OnHeight, OnWait: o.OnWait}
		for _, err := range n.FollowEvents(ctx, options) {
			if err != nil {
				return err
			}
		}
		return nil
	},
}

// errReported marks the end of a loop that has reported a wait.
var errReported = errors.New("reported")

// wantEnd runs all kinds of loops, and ends each at its first wait. They run concurrently, because each takes seconds.
func wantEnd(t *testing.T, wg *sync.WaitGroup, n *client.Network, o client.FollowOptions, want string) {
	for name, run := range followers {
		wg.Go(func() {
			limited, cancel := context.WithTimeout(t.Context(), await.Timeout)
			defer cancel()
			ctx, stop := context.WithCancelCause(limited)
			defer stop(nil)

			o := o
			o.OnWait = func(reason error) { stop(errors.Join(errReported, reason)) }

			err := run(ctx, n, o)
			if err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s from %d.%d: got %v, want %q", name, o.From, o.Index, err, want)
			}
		})
	}
}

func TestFollowersNoticePositionBeyondHead(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)
	head := pay(t.Context(), n, 1).want(t, client.Committed, "").Height

	pinned, err := client.Connect(t.Context(), urls, client.NetworkOptions{ID: n.ID()})
	if err != nil {
		t.Fatal(err)
	}
	defer pinned.Close()

	var wg sync.WaitGroup
	beyond := client.ErrBeyondHead.Error()
	wantEnd(t, &wg, n, client.FollowOptions{From: head + 2}, beyond)
	wantEnd(t, &wg, n, client.FollowOptions{From: head + 1, Index: 1}, beyond)
	wantEnd(t, &wg, pinned, client.FollowOptions{From: 5000}, "reported\n"+beyond)
	if err := followError(t.Context(), n, client.FollowOptions{From: head + 2}); !errors.Is(err, client.ErrBeyondHead) {
		t.Errorf("the loop without OnWait has ended with %v", err)
	}
	wg.Wait()
}

// One node that lags does not make a position wrong.
func TestPositionCountsOnAnyNode(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	payments := connect(t, urls...)
	for amount := range uint64(2) {
		pay(t.Context(), payments, amount+1).want(t, client.Committed, "")
	}

	lagging := startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		if op == message.OpStatus {
			replaceIn(r, `"height":2,`, `"height":0,`)
		}
	})

	o := client.FollowOptions{From: 2, OnWait: func(reason error) { t.Errorf("the loop waits: %v", reason) }}
	follow(t, connect(t, lagging.url, urls[0]), o)(2)
}

func TestFollowersReportFailedNodes(t *testing.T) {
	t.Parallel()
	var wg sync.WaitGroup
	defer wg.Wait()

	// This node hangs after the first frame of a stream.
	nodes, urls := startNodes(t, 1, atOnce)
	pay(t.Context(), connect(t, urls...), 1).want(t, client.Committed, "")

	var streams atomic.Int64
	hangs := relaytest.Start(t, urls[0], func(frame []byte) relaytest.Action {
		if streams.Load() >= int64(len(followers)) {
			return relaytest.Drop()
		}
		if strings.HasPrefix(string(frame), `{"topic":`) {
			streams.Add(1)
		}
		return relaytest.Forward(frame)
	})
	n := connect(t, hangs)
	wantEnd(t, &wg, n, client.FollowOptions{}, "reported\nthe node does not respond")

	// This one has lost its quorum.
	pair, pairURLs := startNodes(t, 2, atOnce)
	alone := connect(t, pairURLs[0])
	pair.Nodes[1].Stop()
	wantEnd(t, &wg, alone, client.FollowOptions{}, "reported\nthe node cannot commit blocks")
	wg.Wait()

	stopped := connect(t, urls...)
	nodes.Nodes[0].Stop()
	wantEnd(t, &wg, stopped, client.FollowOptions{}, "reported\nno node responds")
}
