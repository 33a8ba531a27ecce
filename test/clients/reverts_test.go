package clients_test

import (
	"bytes"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/posnettest"
)

// startRevertible returns a network of posnet up with a builder rule.
func (f *fixture) startRevertible(rule string) *posnettest.Network {
	program, err := programtest.Build(f.TempDir())
	check(f.T, err)
	f.payer = "dev0"

	return posnettest.Start(f.T, posnettest.Program(program), posnettest.Spec(`builder: {when: "`+rule+`"}`))
}

// gatewayRevert is a revert that a gateway runs in the middle of a call. The call can end first, because the client
// reconnects as soon as its node is back.
type gatewayRevert struct {
	network *posnettest.Network
	to      posnettest.Checkpoint
	once    sync.Once
}

func (r *gatewayRevert) run() {
	r.once.Do(func() { r.network.Revert(r.to) })
}

// afterRecords returns a gateway that reverts at the first acceptance after the client has sent so many records.
func (r *gatewayRevert) afterRecords(count int) *relaytest.Relay {
	var isDue atomic.Bool

	return &relaytest.Relay{
		Requests: atRecord(count, func() { isDue.Store(true) }),
		Responses: relaytest.Observe(func(response []byte) {
			if isAcceptance(response) && isDue.Load() {
				r.run()
			}
		}),
	}
}

// wait returns when the revert has ended. It fails the test if none has begun.
func (r *gatewayRevert) wait(t *testing.T) {
	t.Helper()
	r.once.Do(func() { t.Fatal("the call ended before the gateway began the revert") })
}

// openThrough connects the client to the first node, behind a gateway.
func (f *fixture) openThrough(g *relaytest.Relay, network *posnettest.Network) {
	f.Helper()
	f.open(g.Start(f.T, strings.TrimSuffix(strings.TrimPrefix(network.URLs[0], "ws://"), "/ws")))
}

// expectMinedIncome checks the balance of the shop after a block has taken all that waits.
func (f *fixture) expectMinedIncome(network *posnettest.Network, want uint64) {
	f.Helper()

	network.Mine(1)
	if got, err := network.Client.Balance(f.Context(), f.shop); err != nil || got.Balance != want {
		f.Errorf("the shop has %d tokens, want %d: %v", got.Balance, want, err)
	}
}

func (f *fixture) expectReverted(got result) {
	f.Helper()

	if !strings.Contains(got.Text, "reverted to a checkpoint") {
		f.Errorf("the result does not mention the revert: %s", got.Text)
	}
}

// The client has seen a height and nonces that are gone.
func revertUnderClient(f *fixture) {
	network := f.startRevertible("pool.size >= 1")
	f.open(network.URLs...)
	f.expect(committed, f.transfer(1))
	saved := network.Checkpoint()

	for range 2 {
		network.Mine(20)
		f.expect(committed, f.transfer(10).times(3))
		network.Revert(saved)

		if got := f.expect(committed, f.transfer(100))[0]; got.Height != saved.Height+1 {
			f.Errorf("the payment is in block %d, want %d", got.Height, saved.Height+1)
		}
	}
	f.expectMinedIncome(network, 101)
}

// After a restart, the client would send its record again.
func revertDuringPayment(f *fixture) {
	network := f.startRevertible("manual")
	saved := network.Checkpoint()

	for _, payment := range []request{f.transfer(7), f.mint(7)} {
		revert := &gatewayRevert{network: network, to: saved}
		g := &relaytest.Relay{Responses: relaytest.Observe(func(response []byte) {
			if isAcceptance(response) {
				revert.run()
			}
		})}
		f.openThrough(g, network)

		abandoned := f.expect(unknown, payment)[0]
		f.expectReverted(abandoned)
		revert.wait(f.T)

		f.open(network.URLs[1])
		f.expectReverted(f.expect(unknown, request{Op: "resolve", Pending: abandoned.Pending})[0])
		f.expectMinedIncome(network, 0)
	}
}

// Up to half of the payments still wait for their nonce. The client learns of the revert only from the nodes.
func revertWithQueue(f *fixture) {
	const payments = 60

	network := f.startRevertible("manual")
	revert := &gatewayRevert{network: network, to: network.Checkpoint()}

	f.openThrough(revert.afterRecords(payments/2), network)

	for _, got := range f.call(f.transfer(1).withoutWaiting().times(payments)) {
		if got.State != pooled {
			f.expectReverted(got)
		}
	}
	revert.wait(f.T)

	f.expect(pooled, f.transfer(100).withoutWaiting())
	f.expectMinedIncome(network, 100)
}

// beforeFirstMerge returns an edit of the requests.
func beforeFirstMerge(action func()) relaytest.Edit {
	var once sync.Once

	return relaytest.Observe(func(request []byte) {
		if bytes.Contains(request, []byte(`"merge"`)) {
			once.Do(action)
		}
	})
}

// No check of the client can close this gap: the record is on its way.
func revertBeforeMerge(f *fixture) {
	network := f.startRevertible("manual")
	saved := network.Checkpoint()

	for _, payment := range []request{f.transfer(7), f.mint(7)} {
		revert := &gatewayRevert{network: network, to: saved}
		f.openThrough(&relaytest.Relay{Requests: beforeFirstMerge(revert.run)}, network)

		f.expectReverted(f.call(payment.withoutWaiting())[0])
		revert.wait(f.T)
		f.expectMinedIncome(network, 0)
	}
}

// A mint has no signature that ties it to its network.
func resetBeforeMerge(f *fixture) {
	old := f.address()
	f.network = inprocess.Start(f.T, newDesign(f.T, 1), 0)

	g := &relaytest.Relay{}
	g.Requests = beforeFirstMerge(func() { g.ReplaceTarget(f.address()) })
	f.open(g.Start(f.T, old))

	if got := f.call(f.mint(7))[0]; !strings.Contains(got.Text, "reset") {
		f.Errorf("the mint is %s, and does not report the reset: %s", got.State, got.Text)
	}
	f.expectIncome(0)
}

// Only the records of the abandoned future are lost.
func resolveAcrossRevert(f *fixture) {
	network := f.startRevertible("manual")
	f.open(network.URLs...)

	before := f.expect(pooled, f.transfer(1).withoutWaiting())[0]
	network.Mine(1)
	saved := network.Checkpoint()
	abandoned := f.expect(pooled, f.transfer(10).withoutWaiting())[0]
	network.Mine(1)

	network.Revert(saved)
	f.expect(committed, f.resolve(before))
	f.expectReverted(f.expect(unknown, f.resolve(abandoned))[0])

	after := f.expect(pooled, f.transfer(100).withoutWaiting())[0]
	f.expectMinedIncome(network, 101)
	f.expect(committed, f.resolve(after))
}

// The other history is longer, so no height reveals it.
func revertUnderFollower(f *fixture) {
	network := f.startRevertible("pool.size >= 1")
	saved := network.Checkpoint()
	next := request{Op: "next", Receiver: f.shop.String()}

	f.open(network.URLs...)
	f.expect(committed, f.transfer(1))
	f.expect(committed, next)

	network.Revert(saved)
	network.Mine(5)
	paid := f.expect(committed, f.transfer(2))[0]
	f.expectReverted(f.expect(failed, next)[0])

	f.open(network.URLs...)
	if got := f.expect(committed, next)[0]; got.ID != paid.ID {
		f.Errorf("a new follower begins with record %s, want %s", got.ID, paid.ID)
	}
}
