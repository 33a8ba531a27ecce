package client_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// countingRelay counts the responses of a node by operation.
type countingRelay struct {
	*relay

	counts map[message.Op]int
}

// startCountingRelay passes each response to a merge, and its number from 1 on, to onMerge.
func startCountingRelay(t *testing.T, target string, onMerge func(int, *message.Response)) *countingRelay {
	r := &countingRelay{counts: map[message.Op]int{}}
	r.relay = startRelay(t, target, func(op message.Op, response *message.Response) {
		r.counts[op]++
		if op == message.OpMerge {
			onMerge(r.counts[op], response)
		}
	})

	return r
}

func (r *countingRelay) requests() map[message.Op]int {
	r.mu.Lock()
	defer r.mu.Unlock()

	return maps.Clone(r.counts)
}

// slowly delays each response more than the one before, so that records gather in the outbox on any host.
func slowly(merges int, _ *message.Response) {
	time.Sleep(time.Duration(min(merges, 30)) * time.Millisecond)
}

func promptly(int, *message.Response) {}

// sendFunc is Network.Send or Network.Submit.
type sendFunc func(context.Context, *types.Record, client.SendOptions) (client.Outcome, error)

// payment is one of several concurrent calls.
type payment struct {
	result

	record     *types.Record
	storeError error            // of OnPending
	signed     []client.Pending // the arguments of OnPending
}

func newPayments(count int) []*payment {
	payments := make([]*payment, count)
	for i := range payments {
		payments[i] = &payment{record: client.Transfer(shop, 1, nil)}
	}
	return payments
}

func sendAll(ctx context.Context, send sendFunc, payments []*payment) {
	var calls sync.WaitGroup
	for _, p := range payments {
		store := func(pending client.Pending) error {
			p.signed = append(p.signed, pending)
			return p.storeError
		}
		calls.Go(func() { p.result = resultOf(send(ctx, p.record, client.SendOptions{Key: &payer, OnPending: store})) })
	}
	calls.Wait()
}

func wantAllPaid(t *testing.T, n *client.Network, payments []*payment) {
	t.Helper()

	for _, p := range payments {
		p.want(t, client.Committed, "")
	}
	wantBalance(t, n, shop, uint64(len(payments)))
}

func TestConcurrentTransfersShareRequests(t *testing.T) {
	t.Parallel()
	const calls = 200
	_, urls := startNodes(t, 1, fmt.Sprintf("pool.size >= %d", calls))
	r := startCountingRelay(t, urls[0], slowly)
	n := connect(t, r.url)

	payments := newPayments(calls)
	sendAll(t.Context(), n.Send, payments)
	wantAllPaid(t, n, payments)

	got := r.requests()
	lookups := got[message.OpRecord]
	others := got[message.OpMerge] + got[message.OpBalance] + got[message.OpStatus] + got[message.OpPool]
	if lookups > calls*3/2 || others > calls {
		t.Errorf("%d transfers take these requests: %v", calls, got)
	}
}

func TestLoopOfSubmitDoesNotRereadPool(t *testing.T) {
	t.Parallel()
	const calls = 20
	_, urls := startNodes(t, 1, "false")
	customer, _ := client.DevKey("dev99") // without tokens

	for _, c := range []struct {
		key       *types.PrivateKey
		poolReads int
	}{{&payer, 0}, {&customer, 1}} { // the customer spends what the payer has put into the pool
		r := startCountingRelay(t, urls[0], promptly)
		n := connect(t, r.url)

		transfer := client.Transfer(shop, 1, nil)
		if c.key == &payer {
			transfer.Receiver = types.KeyedAccount(customer.Public())
		}
		for range calls {
			if _, err := n.Submit(t.Context(), transfer, client.SendOptions{Key: c.key}); err != nil {
				t.Fatal(err)
			}
		}

		if got := r.requests(); got[message.OpPool] != c.poolReads || got[message.OpBalance] != calls {
			t.Errorf("%d calls take these requests: %v", calls, got)
		}
	}
}

// What a client remembers of a key does not hide the records of another program.
func TestSubmitCountsRecordsOfOthers(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, "false")
	n := connect(t, urls...)

	submitPayment(t, n, 100)
	submitPayment(t, connect(t, urls...), 800)

	overdraft := client.Transfer(shop, 101, nil)
	resultOf(n.Submit(t.Context(), overdraft, client.SendOptions{Key: &payer})).want(t, client.Dropped, "has 100 after")
	submitPayment(t, n, 100)
}

// A stored copy with another nonce could pay a second time.
func TestFailedCallLeavesOthersAsSigned(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, startCountingRelay(t, urls[0], slowly).url)

	payments := newPayments(20)
	payments[5].record.Data = make([]byte, 17)
	payments[6].record.Data = make([]byte, 17)
	payments[12].storeError = errors.New("disk full")
	sendAll(t.Context(), n.Send, payments)

	for i, p := range payments {
		switch {
		case len(p.signed) != 1:
			t.Errorf("call %d has signed %d records", i, len(p.signed))
		case p.record.Data != nil:
			p.want(t, client.Dropped, "pool[0].data")
		case p.storeError != nil:
			p.want(t, client.Dropped, "disk full")
		default:
			p.want(t, client.Committed, "")
		}
	}
	wantBalance(t, n, shop, 17)
}

// The node has accepted the records, whatever the response says.
func TestFailedBatchPaysOnce(t *testing.T) {
	t.Parallel()

	for _, status := range []int{lostResponse, message.StatusServiceUnavailable, message.StatusTooManyRequests} {
		_, urls := startNodes(t, 1, atOnce)
		n := connect(t, startCountingRelay(t, urls[0], func(merges int, r *message.Response) {
			slowly(merges, r)
			if merges == 2 {
				r.Status, r.Reason = status, message.ReasonNonceConflict
			}
		}).url)

		payments := newPayments(20)
		sendAll(t.Context(), n.Send, payments)
		wantAllPaid(t, n, payments)
	}
}

// The node accepts a batch, but responds with 503 from then on, so that no retry can correct a false outcome.
func TestAcceptedBatchIsNeverDropped(t *testing.T) {
	t.Parallel()
	network, urls := startNodes(t, 1, "false")
	node := network.Nodes[0].Backend()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	var merges, pooled, failures int
	n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		isBatch := false
		if op == message.OpMerge {
			merges++
			slowly(merges, r)

			size := node.PoolSize().Records
			isBatch, pooled = size > pooled+1, size
		}

		if isBatch || failures > 0 {
			r.Status = message.StatusServiceUnavailable
			failures++
		}
		if failures > 2 { // the calls have tried again
			cancel()
		}
	}).url)

	payments := newPayments(50)
	sendAll(ctx, n.Submit, payments)
	if ctx.Err() == nil {
		t.Fatal("no merge had several records")
	}

	for i, p := range payments {
		for _, pending := range p.signed {
			if _, err := node.Record(t.Context(), pending.Record.ID()); err == nil && p.State == client.Dropped {
				t.Errorf("call %d is dropped, but the node has its record: %s", i, p.Reason)
			}
		}
	}
}

// A refusal ends the connection that the calls share, and so the requests of the other calls.
func TestEachCallLearnsWhyANodeIsUnavailable(t *testing.T) {
	t.Parallel()

	network, urls := startNodes(t, 1, atOnce)
	inprocess.LimitStorage(inprocess.SizeWithoutRecords, network.Nodes...)
	n := connect(t, urls[0])

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	const calls = 20
	reasons := make(chan string)
	report := func(reason string) {
		select {
		case reasons <- reason:
		case <-ctx.Done():
		}
	}

	var wg sync.WaitGroup
	for range calls {
		wg.Go(func() {
			_, _ = n.Send(ctx, client.Mint(client.AccountOf("shop"), 1), client.SendOptions{OnWait: report})
		})
	}

	for range calls {
		select {
		case reason := <-reasons:
			if !strings.Contains(reason, "storage.size") {
				t.Errorf("a call waits because %s", reason)
			}
		case <-time.After(testTimeout):
			t.Fatal("no call reports why it waits")
		}
	}

	cancel()
	wg.Wait()
}

// The call ends while its merge is in flight.
func TestCanceledCallKeepsItsNonce(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	n := connect(t, startCountingRelay(t, urls[0], func(int, *message.Response) { cancel() }).url)

	canceled := pay(ctx, n, 1).want(t, client.Unknown, "")
	pay(t.Context(), n, 10).want(t, client.Committed, "")
	resultOf(n.Resolve(t.Context(), canceled.Pending, client.SendOptions{})).want(t, client.Committed, "")
	wantBalance(t, n, shop, 11)
}

func TestVerifySendsSingleRecords(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	r := startCountingRelay(t, urls[0], slowly)

	n, err := client.Connect(t.Context(), []string{r.url}, client.NetworkOptions{
		Timeout: await.Timeout,
		Verify:  func(context.Context, *client.Client, types.Hash) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	payments := newPayments(10)
	sendAll(t.Context(), n.Send, payments)
	wantAllPaid(t, n, payments)

	if merges := r.requests()[message.OpMerge]; merges != len(payments) {
		t.Errorf("%d payments take %d merges", len(payments), merges)
	}
}

// One frame cannot hold the records, and the client does not fall back to single ones.
func TestBatchIsLimitedByBytes(t *testing.T) {
	t.Parallel()
	d := newDesign(t, 1, "false")
	d.Spec.Ledger.MaxDataBytes = new(int32(types.MaxDataBytes))
	node := inprocess.Start(t, d, 0).Nodes[0]

	payments := newPayments(message.MaxFrameBytes/(2*types.MaxDataBytes) + 100)
	for _, p := range payments {
		p.record.Data = make([]byte, types.MaxDataBytes)
	}

	r := startCountingRelay(t, node.Addresses().API, func(merges int, r *message.Response) { slowly(10*merges, r) })
	sendAll(t.Context(), connect(t, r.url).Submit, payments)

	awaitPool(t, node, len(payments))
	if merges := r.requests()[message.OpMerge]; merges > len(payments)/4 {
		t.Errorf("%d payments take %d merges", len(payments), merges)
	}
}

// The calls share their reads of the status, but each has to say why it waits.
func TestConcurrentCallsExplainTheirWait(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, "manual")
	n := connect(t, urls...)

	var calls sync.WaitGroup
	var explained sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	for range 3 {
		explained.Add(1)
		done := sync.OnceFunc(explained.Done)
		calls.Go(func() {
			defer done()

			r := resultOf(n.Send(ctx, client.Transfer(shop, 1, nil), client.SendOptions{Key: &payer, OnWait: func(string) { done() }}))
			if r.State != client.Unknown || !errors.Is(r.err, context.Canceled) || !strings.Contains(r.Reason, "mine a block") {
				t.Errorf("got %+v, %v", r.Outcome, r.err)
			}
		})
	}

	explained.Wait()
	cancel()
	calls.Wait()
}
