package simnet

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// slowClient lets the network run before each read of the state, as a real one does.
type slowClient struct {
	poll.Client
	wait func()
}

func (c slowClient) Balance(ctx context.Context, a types.Account) (message.Balance, error) {
	c.wait()
	return c.Client.Balance(ctx, a)
}

func (c slowClient) Staking(ctx context.Context) (message.Staking, error) {
	c.wait()
	return c.Client.Staking(ctx)
}

type slowTransport struct {
	transport
	wait func()
}

func (t slowTransport) Query(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Client)) {
	t.transport.Query(ctx, n, func(ctx context.Context, c poll.Client) { requests(ctx, slowClient{c, t.wait}) })
}

// These sums hold after each block, and for no mix of two heights.
func TestExpressionsReadOneHeight(t *testing.T) {
	t.Parallel()

	const sums = "balance.dev0 + balance.dev1 == 10000 && rewards.a + rewards.b == 10 * height && " +
		"ownStake.a + ownStake.b == 2000 + 10 * height"
	m, err := manifest.Read("net", strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: a, stake: 1000}, {name: b, stake: 1000}]
  builder: {when: "true"}
  consensus: {minBlockInterval: 100ms}
  ledger: {blockReward: 10, devAccounts: {count: 2, balance: 5000}}
  staking: {}
`))
	if err != nil {
		t.Fatal(err)
	}

	first := suitetest.FirstSeed(t)
	for seed := first; seed < first+3; seed++ {
		step := v1alpha1.TestStep{Name: "pay", After: sums + " && balance.dev1 > 5000"}
		step.For.Duration = 10 * time.Second
		test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Always: sums, Steps: []v1alpha1.TestStep{step}}}

		runWithSlowReads(t, Options{Network: m, Test: test, Seed: seed})
		if test.Status.Verdict != v1alpha1.VerdictPassed {
			t.Errorf("seed %d: %s", seed, test.Status.Conditions[0].Message)
		}
	}
}

// runWithSlowReads lets dev0 pay dev1 while the test reads their accounts.
func runWithSlowReads(t *testing.T, o Options) {
	test, errs := nettest.New(o.Test)
	n, err := newNetwork(o)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	payer, _ := topology.DevKeyByName("dev0")
	payee, _ := topology.DevKeyByName("dev1")
	payment := types.Record{
		Type: types.Transfer, Sender: types.KeyedAccount(payer.Public()), Receiver: types.KeyedAccount(payee.Public()), Amount: 1,
	}

	rng := rand.New(rand.NewPCG(o.Seed, 0))
	slow := slowTransport{transport{n}, func() {
		if r := payment; n.Merge(0, r.Sign(n.id, payer)) == nil {
			payment.Nonce++
		}
		if err := n.Advance(between(rng, 0, 60*time.Millisecond)); err != nil {
			t.Fatal(err)
		}
	}}

	err = n.run(t.Context(), o, func(status *v1alpha1.PosTestStatus, observation nettest.Observation) nettest.Orders {
		observation.Ledger = n.inspector.Ledger(t.Context(), slow, n.poller.View(), n.orders.Ledger)
		return test.Update(status, observation)
	})
	if err != nil {
		t.Fatal(err)
	}
}
