package posnettest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

const fortnight = 14 * 24 * time.Hour

// expectAhead checks each node's times, in whole days, and that it takes a mint.
func expectAhead(t *testing.T, n *posnettest.Network, want time.Duration) {
	t.Helper()

	days := func(at time.Time) time.Duration { return time.Until(at).Round(24 * time.Hour) }
	if got := days(n.Time()); got != want {
		t.Fatalf("the chain is %v ahead, want %v", got, want)
	}

	for i, url := range n.URLs {
		c := must(client.Dial(t.Context(), url, client.Options{}))(t)
		defer c.Close()

		mint := client.Mint(client.AccountOf("shop"), 1)
		mint.Time = must(types.ParseTime(must(c.Status(t.Context()))(t).RecordTime))(t)
		mint.Finalize()
		check(t, c.Merge(t.Context(), mint))

		waiting := must(c.Status(t.Context()))(t)
		n.Mine(1)
		s := must(c.Status(t.Context()))(t)

		isChainAhead := days(types.Time(s.HeadTime).Std()) == want && days(mint.Time.Std()) == want && s.Advanced() == want
		isHostAhead := days(types.Time(s.StartedAt).Std()) != 0 || days(types.Time(waiting.PoolOldest).Std()) != 0
		if !isChainAhead || isHostAhead || s.Totals.Minted == waiting.Totals.Minted {
			t.Fatalf("%s, which should be %v ahead, has the status\n%+v\nafter\n%+v", n.Validators[i], want, s, waiting)
		}
	}
}

func TestAdvanceBelongsToTheChain(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Spec(`builder: {when: manual}`))
	before := n.Checkpoint()

	n.Stop("dave")
	deadline := n.Time().Add(fortnight)
	if got := n.Advance(fortnight); got.Before(deadline) {
		t.Errorf("the block has the time %v, want at least %v", got, deadline)
	}
	n.Start("dave")
	expectAhead(t, n, fortnight)

	after := n.Checkpoint()
	n.Advance(fortnight)
	expectAhead(t, n, 2*fortnight)

	n.Revert(before)
	expectAhead(t, n, 0)
	n.Revert(after)
	expectAhead(t, n, fortnight)

	n.Reset()
	expectAhead(t, n, 0)
}

func TestAdvanceKeepsWaitingRecords(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Sample("single"), posnettest.Spec(`builder: {when: manual}`))
	shop, payer := client.AccountOf("shop"), n.Account(0)

	must(n.Client.Submit(t.Context(), client.Mint(shop, 5), client.SendOptions{}))(t)
	r := record(t, func(t testing.TB) { n.ReportingTo(t).Advance(fortnight) })
	if !r.failed || !strings.Contains(r.output.String(), "expire") {
		t.Fatalf("the advance was not refused: %s", &r.output)
	}
	n.Advance(time.Hour)

	must(n.Client.Submit(t.Context(), client.Transfer(shop, 20, nil), client.SendOptions{Key: &payer.Key}))(t)
	n.Advance(fortnight - time.Hour)

	if got := must(n.Client.Balance(t.Context(), shop))(t); got.Balance != 25 || got.Head != 2 {
		t.Errorf("the shop has %+v, want 25 tokens at height 2", got)
	}
	expectAhead(t, n, fortnight)
}

// A block that was proposed before the advance has the old time.
func TestAdvanceOfBusyChain(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Spec(`{builder: {when: "true"}, consensus: {minBlockInterval: 0s}}`))
	for range 10 {
		deadline := n.Time().Add(fortnight)
		if got := n.Advance(fortnight); got.Before(deadline) {
			t.Fatalf("the block has the time %v, want at least %v", got, deadline)
		}
	}
}
