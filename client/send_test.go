package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Three programs share a key, and request more than it has. One of their nodes stops meanwhile.
func TestSharedKeyPaysEachCallAtMostOnce(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 4, atOnce)
	const amount = 40

	var results []<-chan result
	for _, n := range []*client.Network{connect(t, urls...), connect(t, urls[1]), connect(t, urls[2])} {
		for range 10 {
			results = append(results, startPayment(t.Context(), n, amount))
		}
	}

	committed := map[types.Hash]bool{}
	for i, done := range results {
		if r := <-done; r.State == client.Committed && !committed[r.ID] {
			committed[r.ID] = true
		} else {
			r.want(t, client.Dropped, "amount is 40")
		}

		if i == 0 {
			nodes.Nodes[0].Stop()
		}
	}
	if len(committed) != funds/amount {
		t.Errorf("%d payments are committed, want %d", len(committed), funds/amount)
	}

	// New tokens revive no dropped payment, and no nonce is missing.
	n := connect(t, urls...)
	resultOf(n.Mint(t.Context(), payerAccount, funds)).want(t, client.Committed, "")
	pay(t.Context(), n, 1).want(t, client.Committed, "")
	wantBalance(t, n, shop, funds+1)
}

func TestInvalidRecordsLeaveNoGap(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	transfer := &types.Record{Type: types.Transfer, Sender: payerAccount, Receiver: shop, Amount: 1}
	fullDisk := func(client.Pending) error { return errors.New("disk full") }

	for reason, r := range map[string]result{
		"has 1000":            pay(ctx, n, funds+1),
		"amount is 0":         pay(ctx, n, 0),
		"ledger.maxDataBytes": resultOf(n.Transfer(ctx, payer, shop, 1, make([]byte, 17))),
		"receiver":            resultOf(n.Transfer(ctx, payer, types.Account{}, 1, nil)),
		"must be signed":      resultOf(n.Send(ctx, transfer, client.SendOptions{})),
		"cannot sign":         resultOf(n.Send(ctx, transfer, client.SendOptions{Key: new(topology.DevKey(1))})),
		"disk full":           resultOf(n.Send(ctx, transfer, client.SendOptions{Key: &payer, OnPending: fullDisk})),
		"staking":             resultOf(n.Delegate(ctx, payer, "v-0", 1)),
	} {
		r.want(t, client.Dropped, reason)
	}

	pay(ctx, n, 7).want(t, client.Committed, "")
	if b, _ := n.Balance(ctx, payerAccount); b.Nonce != 1 || b.Balance != funds-7 {
		t.Errorf("got %+v, want the effect of one payment", b)
	}
}

func TestFailedMergePaysOnce(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	for i, status := range []int{lostResponse, message.StatusServiceUnavailable, message.StatusTooManyRequests} {
		var once sync.Once
		n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
			if op == message.OpMerge {
				once.Do(func() { r.Status = status })
			}
		}).url)

		pay(t.Context(), n, 1).want(t, client.Committed, "")
		wantBalance(t, n, shop, uint64(i+1))
	}
}

func TestDroppedRecordIsCanceled(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	overdraft := client.NewAccount(payer, n.ID(), 0).Transfer(shop, funds+1)
	pending := client.Pending{NetworkID: n.ID(), Record: overdraft}

	resultOf(n.Resolve(t.Context(), pending, client.SendOptions{})).want(t, client.Unknown, "may still include")
	resultOf(n.Resolve(t.Context(), pending, client.SendOptions{Key: &payer})).want(t, client.Dropped, "has 1000")

	resultOf(n.Mint(t.Context(), payerAccount, 1)).want(t, client.Committed, "")
	if err := nodes.Nodes[0].Dial().Merge(t.Context(), overdraft); err == nil {
		t.Error("the node accepts the dropped record")
	}
}

// The node of the client has dropped a record that a validator still has.
func TestRecordThatOneNodeDroppedCommits(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, inPairs)
	direct := nodes.Nodes[0].Dial()

	merges := 0
	n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		replaceIn(r, `"state":"pooled"`, `"state":"dropped"`)
		replaceIn(r, `"nonce":0,"pendingNonce":1`, `"nonce":0,"pendingNonce":0`)

		if op == message.OpMerge {
			merges++
			if merges == 2 { // the cancellation
				direct.Merge(t.Context(), client.Mint(payerAccount, 1))
			}
		}
	}).url)

	pay(t.Context(), n, 5).want(t, client.Committed, "")
	wantBalance(t, n, shop, 5)
}

func TestResolveAfterRestart(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, inPairs)

	n := connect(t, urls...)
	done := startPayment(t.Context(), n, 5)
	awaitPool(t, nodes.Nodes[0], 1)
	n.Close()
	unknown := (<-done).want(t, client.Unknown, "")

	var pending client.Pending
	stored, _ := json.Marshal(unknown.Pending)
	if err := json.Unmarshal(stored, &pending); err != nil || !errors.Is(unknown.err, client.ErrClosed) {
		t.Fatal(err, unknown.err)
	}

	nodes.Nodes[0].Stop() // loses the pool
	nodes.Nodes[0].Start()
	n = connect(t, urls...)
	go n.Mint(t.Context(), payerAccount, 1)

	for range 2 {
		r := resultOf(n.Resolve(t.Context(), pending, client.SendOptions{})).want(t, client.Committed, "")
		if r.ID != unknown.ID {
			t.Errorf("record %s is committed, want %s", r.ID, unknown.ID)
		}
	}
	wantBalance(t, n, shop, 5)
}

// A program that retries with the record of an unknown outcome must not get a second payment.
func TestSendRefusesSignedRecord(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	n := connect(t, urls...)

	var stored client.Pending
	o := client.SendOptions{Key: &payer, OnPending: func(p client.Pending) error {
		stored = p
		return nil
	}}

	transfer := &types.Record{Type: types.Transfer, Receiver: shop, Amount: 5}
	resultOf(n.Send(t.Context(), transfer, o)).want(t, client.Committed, "")
	resultOf(n.Send(t.Context(), stored.Record, o)).want(t, client.Unknown, "use Resolve")
	wantBalance(t, n, shop, 5)
}

// Otherwise the mistake would show only when the other nodes fail.
func TestConnectRefusesInvalidURL(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	_, err := client.Connect(t.Context(), append(urls, "ftp://me:secret@127.0.0.1"), client.NetworkOptions{})
	if err == nil || !strings.Contains(err.Error(), "scheme") || strings.Contains(err.Error(), "secret") {
		t.Errorf("got %v", err)
	}
}

func TestOnlyAllBlocksProveAbsence(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	prunedURL := startRelay(t, urls[0], pruned).url
	prunedOnly := connect(t, prunedURL)
	withArchive := connect(t, prunedURL, urls[0])

	resolve := func(n *client.Network, r *types.Record) result {
		return resultOf(n.Resolve(t.Context(), client.Pending{NetworkID: n.ID(), Record: r}, client.SendOptions{}))
	}

	paid := pay(t.Context(), prunedOnly, 5).want(t, client.Unknown, "pruned")
	resolve(withArchive, paid.Pending.Record).want(t, client.Committed, "")

	expired := client.Mint(shop, 1)
	expired.Time = types.TimeOf(time.Now().Add(-3 * time.Hour))

	for reason, r := range map[string]*types.Record{
		"its nonce 0": client.NewAccount(payer, prunedOnly.ID(), 0).Transfer(shop, 6),
		"expired":     expired.Finalize(),
	} {
		resolve(prunedOnly, r).want(t, client.Unknown, "pruned")
		resolve(withArchive, r).want(t, client.Dropped, reason)
	}
	wantBalance(t, withArchive, shop, 5)
}

// A node skips the block of the record in a state sync, and still has the record in its pool for a moment.
func TestStateSyncDoesNotRepeatPayment(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	hasSynced := false
	n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		switch {
		case hasSynced && op == message.OpRecord:
			r.Status = message.StatusNotFound
		case hasSynced:
			replaceIn(r, `"oldest":1,`, `"oldest":2,`)
		case op == message.OpRecord:
			hasSynced = bytes.Contains(r.Response, []byte(`"committed"`))
			replaceIn(r, `"committed"`, `"pooled"`)
		}
	}).url)

	pay(t.Context(), n, 5).want(t, client.Unknown, "pruned")
	wantBalance(t, n, shop, 5)
}

// A node backfills the block of the record between a lookup and the next status.
func TestBackfillDoesNotRepeatPayment(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	var hasMissed, hasBlock atomic.Bool
	n := connect(t, startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		switch {
		case hasBlock.Load():
		case op == message.OpRecord && bytes.Contains(r.Response, []byte(`"committed"`)):
			r.Status = message.StatusNotFound
			hasMissed.Store(true)
		case op == message.OpStatus && hasMissed.Load():
			hasBlock.Store(true)
		default:
			replaceIn(r, `"oldest":1,`, `"oldest":2,`)
		}
	}).url)

	pay(t.Context(), n, 5).want(t, client.Committed, "")
	wantBalance(t, n, shop, 5)
}

func TestVerifyNeedsRecordThatTookNonce(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	denying := startRelay(t, urls[0], func(op message.Op, r *message.Response) {
		if op == message.OpRecord {
			r.Status = message.StatusNotFound
		}
	})

	n, err := client.Connect(t.Context(), []string{denying.url}, client.NetworkOptions{
		Verify: func(context.Context, *client.Client, types.Hash) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	pay(t.Context(), n, 5).want(t, client.Unknown, "shows no record")
	wantBalance(t, n, shop, 5)
}

func TestVerifyHasTimeOfWholeCall(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)

	var deadline time.Time
	n, err := client.Connect(t.Context(), urls, client.NetworkOptions{
		Timeout: 2 * time.Hour,
		Verify: func(ctx context.Context, _ *client.Client, _ types.Hash) error {
			deadline, _ = ctx.Deadline()
			return errors.New("invalid proof")
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	pay(t.Context(), n, 5).want(t, client.Unknown, "invalid proof")
	if time.Until(deadline) < time.Hour {
		t.Errorf("the verification must end at %v", deadline)
	}
}

func TestOtherNetworkIsNeverUsed(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes, urls := startNodes(t, 1, inPairs)
	_, others := startNodes(t, 1, atOnce)

	mixed := []string{others[0], urls[0]}
	if _, err := client.Connect(ctx, mixed, client.NetworkOptions{}); !errors.Is(err, client.ErrOtherNetwork) {
		t.Fatalf("URLs of two networks: got %v", err)
	}

	// With an id, the wrong URL is skipped, also while it is the only one that responds.
	pinned, err := client.Connect(ctx, mixed, client.NetworkOptions{ID: nodes.Genesis.Network(), Timeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer pinned.Close()

	address := startRelay(t, urls[0], unchanged)
	n := connect(t, address.url)
	done := startPayment(ctx, n, 5)
	awaitPool(t, nodes.Nodes[0], 1)

	address.SetTarget(others[0]) // a reset
	nodes.Nodes[0].Stop()

	unknown := (<-done).want(t, client.Unknown, "reset")
	pay(ctx, n, 5).want(t, client.Dropped, "reset")
	if err := followError(ctx, n, client.FollowOptions{}); !errors.Is(err, client.ErrOtherNetwork) {
		t.Errorf("follow: got %v", err)
	}
	if r := pay(ctx, pinned, 5).want(t, client.Dropped, ""); !errors.Is(r.err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a timeout", r.err)
	}

	other := connect(t, others...)
	resultOf(other.Resolve(ctx, unknown.Pending, client.SendOptions{Key: &payer})).want(t, client.Unknown, "reset")
	wantBalance(t, other, shop, 0)
}

// BenchmarkConcurrentTransfers measures calls of 200 goroutines with one key.
func BenchmarkConcurrentTransfers(b *testing.B) {
	_, urls := startNodes(b, 4, atOnce)
	n := connect(b, urls...)

	b.SetParallelism(max(1, 200/runtime.GOMAXPROCS(0)))
	b.ResetTimer()
	b.RunParallel(func(calls *testing.PB) {
		for calls.Next() {
			if _, err := n.Transfer(b.Context(), payer, payerAccount, 1, nil); err != nil {
				b.Error(err)
			}
		}
	})
}
