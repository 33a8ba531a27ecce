package faults_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// testNetwork is four real nodes that commit blocks all the time, with a client for each.
type testNetwork struct {
	*testing.T
	authority types.PrivateKey
	clients   []*client.Client
}

const alice, bob, carol, dave = 0, 1, 2, 3

func startNetwork(t *testing.T) *testNetwork {
	d, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Builder.When = "idle >= duration('50ms')"
	d.Spec.Builder.Interval.Duration = 50 * time.Millisecond
	d.Spec.Consensus.MinBlockInterval.Duration = 50 * time.Millisecond

	n := &testNetwork{T: t, authority: d.Authority}
	for _, node := range inprocess.Start(t, d, 0).Nodes {
		n.clients = append(n.clients, node.Dial())
	}
	return n
}

func (n *testNetwork) order(f message.Faults, nodes ...int) {
	n.Helper()
	f.Test = "byzantine"
	f.Duration = cmp.Or(f.Duration, message.MaxFaultDuration)

	for _, node := range nodes {
		if _, err := n.clients[node].SetFaults(n.Context(), n.authority, f); err != nil {
			n.Fatal(err)
		}
	}
}

// await returns the first status of a node for which a condition holds.
func (n *testNetwork) await(node int, what string, holds func(message.Status) bool) (s message.Status) {
	n.Helper()
	await.NoError(n.T, what, func() (err error) {
		if s, err = n.clients[node].Status(n.Context()); err == nil && !holds(s) {
			err = fmt.Errorf("the status is %+v", s)
		}
		return err
	})
	return s
}

// awaitEffect renews an order until its effect satisfies a condition.
func (n *testNetwork) awaitEffect(f message.Faults, node int, holds func(*message.FaultStatus) bool) message.Status {
	n.Helper()
	return n.await(node, "the order has an effect", func(s message.Status) bool {
		n.order(f, node)
		return s.Faults != nil && holds(s.Faults)
	})
}

func TestEquivocate(t *testing.T) {
	t.Parallel()

	n := startNetwork(t)

	for range 2 {
		s := n.awaitEffect(message.Faults{Equivocate: true}, dave, func(f *message.FaultStatus) bool {
			return f.Equivocate.Proposals > 0 && f.Equivocate.Votes > 10
		})
		effect := s.Faults.Equivocate

		for node := range dave {
			n.await(node, "it has new evidence", func(s message.Status) bool {
				n.order(message.Faults{Equivocate: true}, dave)
				list, _ := n.clients[node].ProposalEvidence(t.Context())
				return len(list) > 0 && list[0].Height >= effect.FirstHeight && list[0].Valid(s.NetworkID) &&
					len(s.Equivocators) == 1 && s.Equivocators[0].Name == "dave" && s.Equivocators[0].Height >= effect.LastHeight
			})
		}
		n.order(message.Faults{}, dave)
	}
}

func TestWithholdUntilTheOrderExpires(t *testing.T) {
	t.Parallel()

	n := startNetwork(t)
	withhold := message.Faults{Withhold: true}
	s := n.awaitEffect(withhold, dave, func(f *message.FaultStatus) bool { return f.Withhold.Votes > 0 })
	if text := s.Faults.String(); !strings.HasPrefix(text, "made to withhold by test byzantine") {
		t.Errorf("the faults are %q", text)
	}

	withhold.Duration = 200 * time.Millisecond
	n.order(withhold, carol, dave)
	n.order(message.Faults{Withhold: true}, alice)

	ended := n.await(dave, "the order expires", func(s message.Status) bool { return s.Faults == nil })
	n.await(bob, "blocks have the votes of dave", func(s message.Status) bool { return s.Height >= ended.Height+2 })
}

func TestCensor(t *testing.T) {
	t.Parallel()

	n := startNetwork(t)
	censor := message.Faults{Censor: true}
	n.order(censor, alice, bob, carol, dave)
	n.await(alice, "it is ready", func(s message.Status) bool { return s.Ready })

	mint := &types.Record{
		Type: types.Transfer, Time: types.TimeOf(time.Now()), Amount: 1,
		Sender: types.Genesis, Receiver: types.KeyedAccount(n.authority.Public()),
	}
	if err := n.clients[alice].Merge(t.Context(), mint.Finalize()); err != nil {
		t.Fatal(err)
	}

	s := n.awaitEffect(censor, alice, func(f *message.FaultStatus) bool {
		n.order(censor, bob, carol, dave)
		return f.Censor.Proposals >= 2
	})
	if s.Totals.Records != 0 || s.PoolSize != 1 {
		t.Errorf("%d records are committed, and %d wait", s.Totals.Records, s.PoolSize)
	}

	n.order(message.Faults{}, alice, bob)
	n.await(alice, "the record is committed", func(s message.Status) bool { return s.Totals.Records == 1 })
}

// A refused order leaves the previous one as it is.
func TestRefusedMisbehavior(t *testing.T) {
	t.Parallel()

	n := startNetwork(t)
	type order = message.FaultOrder

	for name, c := range map[string]struct {
		beforeSigning, afterSigning func(*order)
		want                        string
	}{
		"another key":    {nil, func(o *order) { o.Signature = types.GenerateKey().Sign(o.SignBytes()) }, "not signed"},
		"flag added":     {func(o *order) { o.Equivocate = false }, func(o *order) { o.Equivocate = true }, "not signed"},
		"second flag":    {nil, func(o *order) { o.Censor = true }, "not signed"},
		"flag removed":   {nil, func(o *order) { o.Equivocate = false }, "not signed"},
		"no expiry":      {func(o *order) { o.Duration = 0 }, nil, "The duration is 0s"},
		"late expiry":    {func(o *order) { o.Duration = time.Hour }, nil, "The duration is 1h"},
		"no name":        {func(o *order) { o.Test = "" }, nil, "The name of the test"},
		"unknown peer":   {func(o *order) { o.Disconnect = []string{"erin"} }, nil, "no peer"},
		"also withholds": {func(o *order) { o.Withhold = true }, nil, "cannot also equivocate"},
	} {
		n.order(message.Faults{Censor: true}, dave)

		o := order{Faults: message.Faults{Test: "refused", Equivocate: true, Duration: time.Second}}
		if err := n.clients[dave].Do(t.Context(), message.OpChallenge, nil, &o.Challenge); err != nil {
			t.Fatal(err)
		}
		if c.beforeSigning != nil {
			c.beforeSigning(&o)
		}
		o.Signature = n.authority.Sign(o.SignBytes())
		if c.afterSigning != nil {
			c.afterSigning(&o)
		}

		err := n.clients[dave].Do(t.Context(), message.OpFaults, o, &message.FaultStatus{})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: the error is %v, want %q", name, err, c.want)
		}

		s, err := n.clients[dave].Status(t.Context())
		if err != nil || !strings.HasPrefix(s.Faults.String(), "made to censor by test byzantine") {
			t.Errorf("%s: the faults are %q (%v)", name, s.Faults, err)
		}
	}
}
