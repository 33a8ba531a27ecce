package mining

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestPollAcceptsOnlyTheExpectedNode(t *testing.T) {
	for name, tt := range map[string]struct {
		change     func(*fakeNode)
		isAccepted bool
	}{
		"the expected node":    {func(*fakeNode) {}, true},
		"another network":      {func(f *fakeNode) { f.status.NetworkID[0]++ }, false},
		"another validator":    {func(f *fakeNode) { f.status.Key[0]++ }, false},
		"an impossible height": {func(f *fakeNode) { f.status.Height = types.MaxHeight + 1 }, false},
		"a status above 32 KiB": {
			func(f *fakeNode) { f.status.Withholding = make([]string, 16<<10) }, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
				tt.change(n.nodes[0])

				l := n.link(t, 0)
				l.send(t.Context(), message.Mining{Height: 11}, n.view.Authority)
				if orders := len(n.nodes[0].orders); (l.status != nil) != tt.isAccepted || (orders == 1) != tt.isAccepted {
					t.Errorf("the node has %d orders, and the status %+v", orders, l.status)
				}
			})
		})
	}
}

func TestOrderIsSignedForTheChallengeAndTheOwnNetwork(t *testing.T) {
	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		l := n.link(t, 0)
		n.nodes[0].status.NetworkID = types.Hash{9} // which its challenge then names
		l.send(t.Context(), message.Mining{Height: 11}, n.view.Authority)

		order := n.nodes[0].lastOrder()
		want := message.Challenge{Network: n.view.ID, Challenge: types.Hash{1}}
		if order.Challenge != want || !order.IsSignedBy(n.view.Authority.Public()) {
			t.Errorf("the order is %+v", order)
		}
	})
}

func TestOrderIsLimitedForALaggingNode(t *testing.T) {
	withNetwork(t, []uint64{10, 4}, func(t *testing.T, n *fakeNetwork) {
		for i, want := range []string{"to 100010 for 0s", "to 100004 for 0s"} {
			n.link(t, i).send(t.Context(), message.Mining{Height: 10 + message.MaxMiningBlocks}, n.view.Authority)
			n.nodes[i].wantOrders(t, want)
		}
	})
}

func TestOrderIsRenewedEverySecond(t *testing.T) {
	for age, want := range map[time.Duration]int{time.Second - 1: 1, time.Second: 2} {
		withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
			order := message.Mining{Height: 20, Duration: orderDuration}
			l := n.link(t, 0)
			l.send(t.Context(), order, n.view.Authority)

			l.orderedAt = l.orderedAt.Add(-age)
			l.send(t.Context(), order, n.view.Authority)
			if got := len(n.nodes[0].orders); got != want {
				t.Errorf("after %v, the node has %d orders, want %d", age, got, want)
			}
		})
	}
}

func TestLostConnectionIsNoRefusal(t *testing.T) {
	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		l := n.link(t, 0)
		n.nodes[0].isDown = true

		l.send(t.Context(), message.Mining{Height: 11}, n.view.Authority)
		if l.refusal != nil || l.status != nil {
			t.Errorf("the refusal is %v, and the status %+v", l.refusal, l.status)
		}
	})
}

func TestFrozenNodeIsLeftOutForTwoSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l link
		start := time.Now()

		checkError(t, l.request(t.Context(), func(context.Context) error { return errors.New("refused") }), "refused")
		if l.retryAt.After(start) {
			t.Errorf("after a quick failure, the node is left out for %v", l.retryAt.Sub(start))
		}

		err := l.request(t.Context(), func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(start) != 2*time.Second || time.Until(l.retryAt) != 2*time.Second {
			t.Errorf("got %v after %v, and a retry in %v", err, time.Since(start), time.Until(l.retryAt))
		}
	})

	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		for left, isPolled := range map[time.Duration]bool{1: false, 0: true} {
			l := &link{Node: n.view.Nodes[0], network: n.view.ID, connections: &Connections{}, retryAt: time.Now().Add(left)}
			l.poll(t.Context())
			if (l.status != nil) != isPolled {
				t.Errorf("%v before the retry, the status is %+v", left, l.status)
			}
			l.close()
		}
	})
}
