package clients_test

import (
	"bytes"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
)

// isAcceptance reports whether a message of a node is the response to a successful merge.
func isAcceptance(response []byte) bool { return bytes.HasPrefix(response, []byte(`{"status":202,`)) }

// losingGateway starts the gateway of newLosingGateway.
func losingGateway(f *fixture) (address string, loseNext func()) {
	g, loseNext := newLosingGateway(f)
	return g.Start(f.T, f.address()), loseNext
}

// newLosingGateway returns a gateway that closes the connection instead of confirming a record, once after each call of loseNext.
func newLosingGateway(f *fixture) (g *relaytest.Relay, loseNext func()) {
	var isArmed atomic.Bool
	g = &relaytest.Relay{Responses: func(response []byte) relaytest.Action {
		if isAcceptance(response) && isArmed.Swap(false) {
			return relaytest.Close()
		}
		return relaytest.Forward(response)
	}}

	f.Cleanup(func() {
		if isArmed.Load() {
			f.Error("the gateway has lost no response")
		}
	})
	return g, func() { isArmed.Store(true) }
}

func lostResponse(f *fixture) {
	address, loseNext := losingGateway(f)
	f.open(address)

	for _, r := range []request{f.transfer(3), f.mint(100)} {
		loseNext()
		f.expect(committed, r)
	}
	f.expectIncome(103)
}

// The node is unreachable from its acceptance of a payment until the client has given up.
func unknownOutcome(f *fixture) {
	var isDown atomic.Bool
	g := &relaytest.Relay{
		Responses: func(response []byte) relaytest.Action {
			if isAcceptance(response) {
				isDown.Store(true)
			}
			if isDown.Load() {
				return relaytest.Close()
			}
			return relaytest.Forward(response)
		},
		Refuse: func(*http.Request) int {
			if isDown.Load() {
				return http.StatusBadGateway
			}
			return 0
		},
	}
	address := "http://me:" + secret + "@" + g.Start(f.T, f.address())

	var payment result
	f.withShortTimeout(func(timeout time.Duration) bool {
		if f.call(opening(timeout, address))[0].State == opened {
			payment = f.call(f.transfer(7))[0]
		}
		return payment.State == unknown
	})

	// Another chain has the same dev accounts, but must neither get the payment nor report it as dropped.
	other := inprocess.Start(f.T, newDesign(f.T, 1), 0).Nodes[0]
	f.open(other.Addresses().API)
	f.expect(unknown, f.resolve(payment))

	f.open(f.address())
	for range 2 {
		if got := f.expect(committed, f.resolve(payment))[0]; got.ID != payment.ID {
			f.Errorf("resolve reports the record %s, want %s", got.ID, payment.ID)
		}
	}
	f.expectIncome(7)
}

func resetUnderClient(f *fixture) {
	g := &relaytest.Relay{}
	f.open(g.Start(f.T, f.address()))

	f.network = inprocess.Start(f.T, newDesign(f.T, 1), 0)
	g.ReplaceTarget(f.address())

	// The outcomes are not unknown, because a client reads from the node before it makes a record.
	f.expectFailure("reset", f.transfer(1))
	f.expectFailure("reset", f.mint(1))
	f.expectIncome(0)
}

func rejections(f *fixture) {
	f.open(f.address())

	f.expectFailure("has 1000", f.transfer(funds+1))
	f.expectFailure("amount", f.mint(1_000_001))

	// No nonce is missing.
	f.expect(committed, f.transfer(funds))
	f.expectIncome(funds)
}

func equalPayments(f *fixture) {
	const calls = 10
	f.open(f.address())

	ids := map[string]bool{}
	for _, r := range []request{f.transfer(1), f.mint(1)} {
		for _, got := range f.expect(committed, r.times(calls)) {
			ids[got.ID] = true
		}
	}

	if len(ids) != 2*calls {
		f.Errorf("%d payments have %d ids", 2*calls, len(ids))
	}
	f.expectIncome(2 * calls)
}

func concurrentOverdraft(f *fixture) {
	f.open(f.address())

	states := map[string]int{}
	results := f.call(f.transfer(400).times(4))
	for _, got := range results {
		states[got.State]++
	}
	if states[committed] != 2 || states[failed] != 2 {
		f.Errorf("the funds suffice for two of four payments, but the results are %+v", results)
	}

	f.expect(committed, f.transfer(7))
	f.expectIncome(807)
}

func oneBlock(f *fixture) {
	f.useManualNetwork(4)
	f.open(f.address())

	var sent []result
	for _, r := range []request{f.transfer(1), f.transfer(1), f.transfer(1).times(3), f.mint(10).times(2)} {
		sent = append(sent, f.expect(pooled, r.withoutWaiting())...)
	}
	f.mine()

	for _, record := range sent {
		if got := f.expect(committed, request{Op: "resolve", Pending: record.Pending})[0]; got.Height != 1 {
			f.Errorf("record %s is in block %d, want 1", got.ID, got.Height)
		}
	}
	f.expectIncome(25)
}

// A block would drop the second payment, and the third would wait for its nonce.
func pooledOverdraft(f *fixture) {
	f.useManualNetwork(1)
	f.open(f.address())

	f.expect(pooled, f.transfer(900).withoutWaiting())
	f.expectFailure("pending records", f.transfer(900).withoutWaiting())
	f.expect(pooled, f.transfer(100).withoutWaiting())

	f.mine()
	f.expectIncome(funds)
}

// The result is the same whether the record is still in the pool or already in a block.
func pooledAfterLostResponse(f *fixture) {
	for _, isManual := range []bool{false, true} {
		if isManual {
			f.useManualNetwork(1)
		}
		address, loseNext := losingGateway(f)
		f.open(address)

		loseNext()
		payment := f.expect(pooled, f.transfer(3).withoutWaiting())[0]
		if isManual {
			f.mine()
		}

		f.expect(committed, f.resolve(payment))
		f.expectIncome(3)
	}
}

// After a restart, a second payment takes the nonce of the first.
func lostPool(f *fixture) {
	f.useManualNetwork(1)
	f.open(f.address())
	first := f.expect(pooled, f.transfer(1).withoutWaiting())[0]

	f.network.Nodes[0].Stop()
	f.network.Nodes[0].Start()
	f.network.AwaitConnected()

	second := f.expect(pooled, f.transfer(20).withoutWaiting())[0]
	f.mine()

	f.expectFailure("nonce", f.resolve(first))
	f.expect(committed, f.resolve(second))
	f.expectIncome(20)
}
