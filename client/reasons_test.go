package client_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func wantReason(t *testing.T, err error, want message.ErrorReason) {
	t.Helper()

	if e, ok := errors.AsType[*client.Error](err); !ok || e.Reason != want {
		t.Errorf("got %#v, want the reason %s", err, want)
	}
}

func TestOutcomesDoNotDependOnTexts(t *testing.T) {
	t.Parallel()

	for name, d := range relaytest.Dialects() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			_, urls := startNodes(t, 1, atOnce)
			n := connect(t, relaytest.Start(t, urls[0], d))
			other := connect(t, urls...)

			// Another program takes the nonce between signing and sending.
			var once sync.Once
			o := client.SendOptions{Key: &payer, OnPending: func(client.Pending) error {
				once.Do(func() { pay(ctx, other, 10).want(t, client.Committed, "") })
				return nil
			}}
			transfer := &types.Record{Type: types.Transfer, Sender: payerAccount, Receiver: shop, Amount: 1}
			resultOf(n.Send(ctx, transfer, o)).want(t, client.Committed, "")

			// Other rejections are final.
			resultOf(n.Transfer(ctx, payer, shop, 100, make([]byte, 17))).want(t, client.Dropped, "")
			pay(ctx, n, 0).want(t, client.Dropped, "")
			wantBalance(t, n, shop, 11)
		})
	}
}

func TestErrorsHaveReasonsInAllDialects(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)
	pay(ctx, n, 1).want(t, client.Committed, "")

	used := client.NewAccount(payer, n.ID(), 0).Transfer(shop, 2)
	early := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: payerAccount, Amount: 1}
	early.Time = types.TimeOf(time.Now().Add(24 * time.Hour))

	for _, d := range relaytest.Dialects() {
		c, err := client.Dial(ctx, relaytest.Start(t, urls[0], d), client.Options{})
		if err != nil {
			t.Fatal(err)
		}

		wantReason(t, c.Merge(ctx, used), message.ReasonNonceConflict)
		wantReason(t, c.Merge(ctx, early.Finalize()), message.ReasonTimeOutOfRange)
		wantReason(t, c.Do(ctx, "dance", nil, nil), message.ReasonUnknownOperation)
		c.Close()
	}
}

// A node that stops may have forwarded the record, so the client must not sign it again.
func TestTemporaryErrorIsNoNonceConflict(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	var once sync.Once
	n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		if op == message.OpMerge {
			once.Do(func() { r.Status, r.Reason = message.StatusServiceUnavailable, message.ReasonNonceConflict })
		}
	}).url)

	pay(t.Context(), n, 1).want(t, client.Committed, "")
	wantBalance(t, n, shop, 1)
}

func TestRecordsHaveReasonCodes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes, urls := startNodes(t, 1, atOnce)
	id := connect(t, urls...).ID()
	c := nodes.Nodes[0].Dial()

	overdraft := client.NewAccount(payer, id, 0).Transfer(shop, funds+1)
	waiting := client.NewAccount(payer, id, 1).Transfer(shop, 1)
	if err := c.Merge(ctx, overdraft, waiting); err != nil {
		t.Fatal(err)
	}

	for record, want := range map[*types.Record]message.ErrorReason{
		overdraft: message.ReasonRejected,
		waiting:   message.ReasonNonceGap,
	} {
		await.NoError(t, "the record has the code "+string(want), func() error {
			found, err := c.Record(ctx, record.ID())
			if err == nil && found.ReasonCode != want {
				err = errors.New(found.Reason)
			}
			return err
		})
	}
}
