package faults_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// blockRecorder adds each block that a node announces to the history, across restarts, to detect lost blocks.
type blockRecorder struct {
	t       *testing.T
	history *history
	cancel  context.CancelFunc
	done    chan struct{}
	count   int // of blocks; valid after stop
}

// startRecorder subscribes to the blocks of a node whenever it runs.
func startRecorder(t *testing.T, p *processes.Process, h *history) *blockRecorder {
	ctx, cancel := context.WithCancel(context.Background())
	w := &blockRecorder{t: t, history: h, cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for ctx.Err() == nil {
			_ = w.subscribe(ctx, p) // the node is killed from time to time
			sleepContext(ctx, retryDelay)
		}
	}()
	t.Cleanup(w.stop)
	return w
}

func (w *blockRecorder) stop() {
	w.cancel()
	<-w.done
}

func (w *blockRecorder) subscribe(ctx context.Context, p *processes.Process) error {
	c, err := client.Dial(ctx, p.Config.Listen.API, client.Options{EventBuffer: 1 << 16})
	if err != nil {
		return err
	}
	defer c.Close()
	sub, err := c.Subscribe(ctx, message.TopicWinners)
	if err != nil {
		return err
	}
	for {
		select {
		case e, more := <-sub.Events:
			if !more {
				return c.Err()
			}
			w.count++
			if err := w.history.report(p.Name, e.Winner.Height, e.Winner.Hash); err != nil {
				w.t.Error(err)
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// verify stops the load. It checks that all nodes have the same chain, that each accepted record is
// in it exactly once, and that the balances are correct.
func (a *testbed) verify() {
	t := a.t
	t.Helper()
	a.load.stop()
	a.load.awaitCommitted(t, a.network.Nodes[0])
	last := a.awaitSameHead()
	for _, w := range a.recorders {
		w.stop()
	}
	if reported := a.history.height(); reported > last.Height {
		t.Errorf("a node has reported block %d, but the chain ends with block %d", reported, last.Height)
	}
	var chain []message.Block
	for _, p := range a.network.Nodes {
		c := dialNode(t, p)
		ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
		defer cancel()
		own, err := a.history.read(ctx, p.Name, c, 0, last.Height)
		if err != nil {
			t.Fatal(err)
		}
		if chain == nil {
			chain = own
			checkRecords(t, a.load, chain)
		}
		a.checkBalances(c, p.Name, chain, last.Totals.Minted)
		if e, err := c.Evidence(ctx); err != nil || len(e) > 0 {
			t.Errorf("%s has evidence %+v (%v)", p.Name, e, err)
		}
	}
	seen := 0
	for _, w := range a.recorders {
		seen += w.count
	}
	t.Logf("%d blocks with %d records; the nodes reported %d blocks", len(chain), a.load.total(), seen)
	if seen < len(chain) {
		t.Errorf("the nodes reported %[2]d of %[1]d blocks: want each from several nodes", len(chain), seen)
	}
}

// checkBalances computes all balances from the chain and compares them with the node's. Their sum
// must be the minted amount. Tokens come only from genesis and block rewards.
func (a *testbed) checkBalances(c *client.Client, name string, chain []message.Block, minted uint64) {
	a.t.Helper()
	balance, nonce := map[types.Account]uint64{}, map[types.Account]uint64{}
	for _, g := range a.network.Genesis.Accounts {
		balance[g.Account] = g.Balance
	}
	for _, b := range chain {
		for _, item := range b.Items {
			balance[item.Record.Sender] -= item.Record.Amount
			balance[item.Record.Receiver] += item.Record.Amount
			nonce[item.Record.Sender]++
		}
		balance[types.KeyedAccount(b.Validator)] += a.network.Genesis.Params.BlockReward
	}
	ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
	defer cancel()
	var sum uint64
	for account, want := range balance {
		b, err := c.Balance(ctx, account)
		if err != nil || b.Balance != want || b.Nonce != nonce[account] {
			a.t.Errorf("%s: %s has %d tokens and nonce %d (%v), want %d and %d", name, account, b.Balance, b.Nonce, err, want, nonce[account])
		}
		sum += b.Balance
	}
	if sum != minted || minted != senders*initialBalance+uint64(len(chain))*a.network.Genesis.Params.BlockReward {
		a.t.Errorf("%s: the sum of all balances is %d, but %d tokens were minted in %d blocks", name, sum, minted, len(chain))
	}
}

// checkRecords checks that the chain contains each accepted record exactly once, in the order of
// the nonces.
func checkRecords(t *testing.T, l *load, chain []message.Block) {
	t.Helper()
	next := map[types.Account]uint64{}
	bySender := map[types.Account]*sender{}
	for _, s := range l.senders {
		bySender[s.account()] = s
	}
	for _, b := range chain {
		for _, item := range b.Items {
			r := item.Record
			s, nonce := bySender[r.Sender], next[r.Sender]
			if s == nil || r.Nonce != nonce || nonce >= uint64(len(s.signed)) || r.ID() != s.signed[nonce].ID() {
				t.Fatalf("block %d has a record of %s with nonce %d, want %d", b.Index, r.Sender, r.Nonce, nonce)
			}
			next[r.Sender]++
		}
	}
	for i, s := range l.senders {
		if got := next[s.account()]; got < uint64(s.accepted) || s.accepted == 0 {
			t.Errorf("sender %d: %d records are committed, %d were accepted", i, got, s.accepted)
		}
	}
}

// awaitSameHead waits until all nodes have the same newest block and empty pools, and returns the
// status of one.
func (a *testbed) awaitSameHead() (first message.Status) {
	a.t.Helper()
	await.NoErrorWithin(a.t, stepTimeout, "all nodes have the same newest block", func() error {
		for i, p := range a.network.Nodes {
			s, err := fetchStatus(p)
			if i == 0 {
				first = s
			}
			if err != nil || s.HeadHash != first.HeadHash || s.PoolSize > 0 || s.Totals != first.Totals {
				return fmt.Errorf("%s is at height %d, %s at height %d with %d records in its pool (%w)", first.Name, first.Height, p.Name, s.Height, s.PoolSize, err)
			}
		}
		return nil
	})
	return first
}

func sleepContext(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
