package client

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// poll is one read of an account for all calls of its key that wait. It begins after each of them has joined it.
type poll struct {
	due        chan struct{} // closed by hurry
	hurry      func()        // makes it begin without waiting for pollInterval
	noticeTime time.Time     // the earliest of its calls; guarded by poller.mu

	done      chan struct{}   // closed when the following fields are set
	nextBlock <-chan struct{} // the first block after its beginning
	conn      *connection
	account   message.Balance
	reason    string // why records wait; only read from noticeTime on
	retry     bool
	err       error
}

// poller makes the polls of one key, one at a time.
type poller struct {
	network *Network
	account types.Account
	ctx     context.Context
	stop    context.CancelFunc // the key has no more calls
	running sync.Mutex

	mu       sync.Mutex
	upcoming *poll // nil if no call waits for one
}

func newPoller(n *Network, key types.PublicKey) *poller {
	p := &poller{network: n, account: types.KeyedAccount(key)}
	if key.IsZero() { // calls with unsigned records only need a response
		p.account = types.Genesis
	}
	p.ctx, p.stop = context.WithCancel(n.lifetime)

	return p
}

// await returns the next poll. That begins within pollInterval, or when wake is closed. The error is that of ctx.
func (p *poller) await(ctx context.Context, wake <-chan struct{}, noticeTime time.Time) (*poll, error) {
	next := p.join(noticeTime)

	for {
		select {
		case <-wake:
			next.hurry()
			wake = nil
		case <-next.done:
			return next, nil
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// immediately is a closed channel, for poller.await.
var immediately = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

func (p *poller) join(noticeTime time.Time) *poll {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.upcoming == nil {
		due := make(chan struct{})
		p.upcoming = &poll{due: due, hurry: sync.OnceFunc(func() { close(due) }), noticeTime: noticeTime, done: make(chan struct{})}
		go p.run(p.upcoming)
	}
	if noticeTime.Before(p.upcoming.noticeTime) {
		p.upcoming.noticeTime = noticeTime
	}

	return p.upcoming
}

func (p *poller) run(next *poll) {
	defer close(next.done)
	pause(p.ctx, pollInterval, next.due)

	p.running.Lock()
	defer p.running.Unlock()

	p.mu.Lock()
	p.upcoming = nil
	p.mu.Unlock()

	next.nextBlock = p.network.nextBlock()
	next.retry, next.err = p.network.attempt(p.ctx, func(ctx context.Context, c *connection) (err error) {
		next.conn = c
		next.account, err = c.Balance(ctx, p.account)

		if err == nil && time.Now().After(next.noticeTime) {
			next.reason, err = c.readDelayReason(ctx, true)
		}
		return err
	})
}
