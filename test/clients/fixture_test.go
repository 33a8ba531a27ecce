package clients_test

import (
	"crypto/rand"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

const (
	funds = 1000 // of each dev account
	// secret is a part of all passwords and tokens.
	secret = "s3cret"
)

// newDesign returns the sample dev with its first validators.
func newDesign(t *testing.T, validators int) *topologytest.Design {
	d, err := topologytest.Sample("dev")
	check(t, err)

	d.Spec.Validators = d.Spec.Validators[:validators]
	d.Spec.Ledger.DevAccounts.Count = 99 // all but customer
	d.Spec.Ledger.DevAccounts.Balance = funds
	d.Spec.Ledger.MaxUnsignedPerSecond = 1000

	return d
}

// fixture is one client in one situation.
type fixture struct {
	*testing.T
	client  string // its name
	adapter adapter
	network *inprocess.Network // shared with other situations, unless this one has replaced it
	payer   string             // a dev account that no other situation uses
	shop    types.Account      // likewise, without tokens
}

// newFixture must get another dev account for each situation of a client.
func newFixture(t *testing.T, name string, a adapter, shared *inprocess.Network, devAccount int) *fixture {
	return &fixture{
		T: t, client: name, adapter: a, network: shared,
		payer: fmt.Sprintf("dev%d", devAccount), shop: client.AccountOf(rand.Text()),
	}
}

// address returns HOST:PORT of the first node.
func (f *fixture) address() string { return f.network.Nodes[0].Addresses().API }

// expect makes the calls of a request, which must all end in a state. No result may show a secret.
func (f *fixture) expect(state string, r request) []result {
	f.Helper()

	results := f.call(r)
	for _, got := range results {
		if got.State != state {
			f.Fatalf("%s %q is %s, want %s: %s", r.Op, r.Addresses, got.State, state, got.Text)
		}
	}
	return results
}

func (f *fixture) call(r request) []result {
	f.Helper()

	results := f.adapter(f.T, r)
	for _, got := range results {
		if strings.Contains(got.Text, secret) {
			f.Errorf("the result of %s shows a secret: %s", r.Op, got.Text)
		}
	}
	return results
}

// expectFailure is like expect for a call that fails for a reason.
func (f *fixture) expectFailure(reason string, r request) {
	f.Helper()

	if text := f.expect(failed, r)[0].Text; !strings.Contains(text, reason) {
		f.Errorf("the failure of %s %q does not mention %q: %s", r.Op, r.Addresses, reason, text)
	}
}

func opening(timeout time.Duration, addresses ...string) request {
	return request{Op: "open", Addresses: addresses, TimeoutMillis: timeout.Milliseconds()}
}

func (f *fixture) open(addresses ...string) {
	f.Helper()
	f.expect(opened, opening(await.Timeout, addresses...))
}

// withShortTimeout repeats an attempt with a longer timeout until it reports that the host was fast enough.
func (f *fixture) withShortTimeout(attempt func(timeout time.Duration) bool) {
	f.Helper()

	for timeout := 300 * time.Millisecond; !attempt(timeout); timeout *= 2 {
		if timeout > await.Timeout/4 {
			f.Fatalf("no success with timeouts up to %v", timeout)
		}
	}
}

func (f *fixture) transfer(amount uint64) request {
	return request{Op: "transfer", Key: f.payer, Receiver: f.shop.String(), Amount: amount}
}

func (f *fixture) mint(amount uint64) request {
	return request{Op: "mint", Receiver: f.shop.String(), Amount: amount}
}

func (f *fixture) resolve(earlier result) request {
	return request{Op: "resolve", Key: f.payer, Pending: earlier.Pending}
}

func (r request) times(calls int) request {
	r.Copies = calls - 1
	return r
}

func (r request) withoutWaiting() request {
	r.NoWait = true
	return r
}

// expectIncome checks the balance of the shop when all nodes are at the same height with empty pools.
func (f *fixture) expectIncome(want uint64) {
	f.Helper()

	await.NoError(f, "the pools are empty", func() error {
		for _, node := range f.network.Nodes {
			s, err := node.Backend().Status(f.Context())
			if err != nil || s.PoolSize > 0 || s.Height != f.network.Nodes[0].Backend().Head() {
				return fmt.Errorf("%s has %d records at height %d: %v", node.Name, s.PoolSize, s.Height, err)
			}
		}
		return nil
	})

	got, err := f.network.Nodes[0].Backend().Balance(f.Context(), f.shop)
	if err != nil || got.Balance != want {
		f.Errorf("the shop has %d tokens, want %d: %v", got.Balance, want, err)
	}
}

// useManualNetwork replaces the network by one that makes blocks only in mine.
func (f *fixture) useManualNetwork(validators int) {
	d := newDesign(f.T, validators)
	d.Spec.Builder.When = "false"
	f.network = inprocess.Start(f.T, d, 0)
}

// mine makes one block.
func (f *fixture) mine() {
	d := f.network.Design
	view := mining.Network{ID: f.network.Genesis.Network(), Authority: d.Authority}
	for _, v := range f.network.Nodes {
		view.Nodes = append(view.Nodes, mining.Node{Name: v.Name, Key: d.Keys[v.Name].Sign.Public(), Address: v.Addresses().API})
	}

	check(f.T, mining.Run(f.Context(), mining.Progress{Blocks: 1}, mining.Options{
		Network: func() mining.Network { return view }, Interval: 5 * time.Millisecond, Report: func(mining.Progress) {},
	}))
}

// shiftedClock differs from that of the clients.
type shiftedClock struct {
	clock.System
	shift atomic.Int64
}

func (c *shiftedClock) Now() time.Time { return time.Now().Add(time.Duration(c.shift.Load())) }

func (c *shiftedClock) advance(d time.Duration) { c.shift.Add(int64(d)) }

// useShiftedNetwork replaces the network by one whose clock is ahead. To a client, its own clock is then behind.
func (f *fixture) useShiftedNetwork(shift time.Duration) *shiftedClock {
	c := &shiftedClock{}
	c.advance(shift)

	d := newDesign(f.T, 1)
	d.Time = types.TimeOf(c.Now())
	f.network = inprocess.Start(f.T, d, 0)

	node := f.network.Nodes[0]
	node.Stop()
	node.Clock = c
	node.Start()
	f.network.AwaitConnected()

	return c
}

// withOtherProgram returns the same situation for a new program, which has not opened a client yet.
func (f *fixture) withOtherProgram() *fixture {
	other := *f
	other.adapter = adapters[f.client](f.T)

	return &other
}
