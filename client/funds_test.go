package client_test

import (
	"errors"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestUnpayableTransfersShareReadOfPool(t *testing.T) {
	t.Parallel()
	const calls, unpayable = 200, 40

	for _, waits := range []bool{false, true} {
		_, urls := startNodes(t, 1, "pool.size >= 160")
		r := startCountingRelay(t, urls[0], promptly)
		n := connect(t, r.url)

		send, accepted := n.Submit, client.Pooled
		if waits {
			send, accepted = n.Send, client.Committed
		}

		payments := newPayments(calls)
		for i := range unpayable {
			payments[i*calls/unpayable].record.Amount = funds + 1
		}
		sendAll(t.Context(), send, payments)

		for i, p := range payments {
			_, isRefused := errors.AsType[*client.FundsError](p.err)
			if isRefused != (p.record.Amount > funds) || isRefused == (p.State == accepted) {
				t.Errorf("call %d of %d tokens: got %+v, %v", i, p.record.Amount, p.Outcome, p.err)
			}
		}
		if got := r.requests(); got[message.OpPool] > unpayable/4 {
			t.Errorf("%d unpayable transfers that end as %s take these requests: %v", unpayable, accepted, got)
		}
	}
}

// Income changes neither the balance nor the nonces, so only a new read of the pool shows it.
func TestRefusalDoesNotHideLaterIncome(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, "false")
	r := startCountingRelay(t, urls[0], promptly)
	n := connect(t, r.url)

	customer, _ := client.DevKey("dev99") // without tokens
	spend := func() result {
		return resultOf(n.Submit(t.Context(), client.Transfer(shop, 1, nil), client.SendOptions{Key: &customer}))
	}

	for range 2 {
		before := r.requests()[message.OpPool]
		spend().want(t, client.Dropped, "has 0")
		if reads := r.requests()[message.OpPool] - before; reads != 1 {
			t.Errorf("a refusal reads the pool %d times", reads)
		}

		income := client.Transfer(types.KeyedAccount(customer.Public()), 1, nil)
		if _, err := n.Submit(t.Context(), income, client.SendOptions{Key: &payer}); err != nil {
			t.Fatal(err)
		}
		if paid := spend(); paid.State != client.Pooled {
			t.Fatalf("got %+v, %v", paid.Outcome, paid.err)
		}
	}
}

// Calls that share a read of the pool spend its income to the last token, also if the node rejects some of their records.
func TestConcurrentCallsSpendExactFunds(t *testing.T) {
	t.Parallel()
	const income = 20
	_, urls := startNodes(t, 1, "false")
	n := connect(t, urls...)

	customer, _ := client.DevKey("dev99")
	gift := client.Transfer(types.KeyedAccount(customer.Public()), income, nil)
	if _, err := n.Submit(t.Context(), gift, client.SendOptions{Key: &payer}); err != nil {
		t.Fatal(err)
	}

	var calls sync.WaitGroup
	pooled := make(chan struct{}, 3*income)
	for i := range 3 * income {
		record := client.Transfer(shop, 1, nil)
		if i%3 == 0 {
			record.Data = make([]byte, 17) // too long
		}

		calls.Go(func() {
			if _, err := n.Submit(t.Context(), record, client.SendOptions{Key: &customer}); err == nil {
				pooled <- struct{}{}
			}
		})
	}
	calls.Wait()

	if len(pooled) != income {
		t.Errorf("%d tokens pay %d transfers of one token", income, len(pooled))
	}
}
