package clients_test

import (
	"bytes"
	"sync/atomic"

	"github.com/posnet/posnet/internal/testkits/relaytest"
)

// customer has a key, but no tokens.
const customer = "dev99"

func (r request) from(key string) request {
	r.Key = key
	return r
}

func (r request) to(receiver string) request {
	r.Receiver = receiver
	return r
}

func fundAndSpend(f *fixture) {
	f.useManualNetwork(4)
	f.open(f.address())

	for _, funding := range []request{f.transfer(10), f.mint(10)} {
		f.expect(pooled, funding.to(customer).withoutWaiting())
		f.expectFailure("amount is 11", f.transfer(11).from(customer).withoutWaiting())
		f.expect(pooled, f.transfer(5).from(customer).withoutWaiting().times(2))
		f.expectFailure("amount is 1:", f.transfer(1).from(customer).withoutWaiting())
	}

	f.mine()
	f.expectIncome(20)
}

// A block comes after the client has read the balance, so the funds are neither in that nor in the pool.
func fundsDuringBlock(f *fixture) {
	f.useManualNetwork(1)

	var isArmed atomic.Bool
	f.open(relaytest.Start(f.T, f.address(), relaytest.Observe(func(response []byte) {
		if bytes.Contains(response, []byte(`"pendingNonce"`)) && isArmed.Swap(false) {
			f.mine()
		}
	})))

	f.expect(pooled, f.transfer(10).to(customer).withoutWaiting())
	isArmed.Store(true)
	f.expect(pooled, f.transfer(10).from(customer).withoutWaiting())
	if isArmed.Load() {
		f.Error("the gateway has seen no balance")
	}

	f.mine()
	f.expectIncome(10)
}

// Such a payment needs its amount, but neither adds tokens nor takes any.
func pooledSelfPayment(f *fixture) {
	f.useManualNetwork(1)
	f.open(f.address())

	f.expect(pooled, f.transfer(funds).to(f.payer).withoutWaiting())
	f.expectFailure("has 1000", f.transfer(funds+1).withoutWaiting())
	f.expect(pooled, f.transfer(funds).withoutWaiting())

	f.mine()
	f.expectIncome(funds)
}
