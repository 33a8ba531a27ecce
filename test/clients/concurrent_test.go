package clients_test

import (
	"bytes"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
)

// A client may send concurrent transfers of one key in one merge. These situations hold however it divides them.

const (
	concurrentCalls = 24
	// lastAmount is that of the transfer which follows the concurrent ones.
	lastAmount = 100
	// maxData is the limit of useStrictNetwork. Only a node knows it.
	maxData = 16
)

// distinctTransfers returns concurrent transfers of 1, 2, 3 and more tokens, so that the chain shows which call has paid.
func (f *fixture) distinctTransfers() (r request) {
	for i := range concurrentCalls {
		r.Calls = append(r.Calls, f.transfer(uint64(i+1)))
	}
	return r
}

// withRefusals gives too much data to some calls in the middle, of which two are neighbors.
func (r request) withRefusals() request {
	for _, i := range []int{7, 8, 15} {
		r.Calls[i].Data = strings.Repeat("x", maxData+1)
	}
	return r
}

func (f *fixture) useStrictNetwork(rule string) {
	d := newDesign(f.T, 1)
	d.Spec.Builder.When = rule
	d.Spec.Ledger.MaxDataBytes = new(int32(maxData))
	f.network = inprocess.Start(f.T, d, 0)
}

// atRecord returns an edit of the requests. It runs an action before the merge with the nth signed record.
func atRecord(n int, action func()) relaytest.Edit {
	var sent atomic.Int64

	return relaytest.Observe(func(request []byte) {
		records := bytes.Count(request, []byte(`"signature"`))
		if total := int(sent.Add(int64(records))); total >= n && total-records < n {
			action()
		}
	})
}

// expectStates checks that the calls with too much data have failed, and that all others but the canceled ones are in a state.
func (f *fixture) expectStates(state string, r request, results []result) {
	f.Helper()

	for i, call := range r.Calls {
		want := state
		if len(call.Data) > maxData {
			want = failed
		}

		if got := results[i]; got.State != want && call.CancelAfter == 0 {
			f.Fatalf("the transfer of %d is %s, want %s: %s", call.Amount, got.State, want, got.Text)
		}
	}
}

// expectTrueOutcomes compares the results with the chain: a committed call has paid once, and a failed one never.
func (f *fixture) expectTrueOutcomes(r request, results []result) {
	f.Helper()

	want := map[uint64]result{} // by amount
	income := uint64(lastAmount)
	for i, got := range results {
		if got.State == unknown || got.State == pooled {
			got = f.call(f.resolve(got))[0]
		}

		if got.State == committed {
			want[r.Calls[i].Amount] = got
			income += r.Calls[i].Amount
		} else if got.State != failed {
			f.Fatalf("the transfer of %d is still %s: %s", r.Calls[i].Amount, got.State, got.Text)
		}
	}
	f.expectIncome(income)

	history, err := f.network.Nodes[0].Dial().History(f.Context(), f.shop, client.HistoryArgs{Limit: 100})
	check(f.T, err)
	for _, paid := range history.Records {
		amount := paid.Record.Amount
		if got := want[amount]; amount != lastAmount && (got.ID != paid.ID.String() || got.Height != paid.Height) {
			f.Errorf("block %d has the transfer %s of %d, but its call reports %+v", paid.Height, paid.ID, amount, got)
		}
	}
}

// payConcurrently makes the calls, and then one more transfer. That would release any record that waits behind a gap.
func (f *fixture) payConcurrently(r request) {
	f.Helper()

	results := f.call(r)
	f.expectStates(committed, r, results)

	f.expect(committed, f.transfer(lastAmount))
	f.expectTrueOutcomes(r, results)
}

func refusedAmongOthers(f *fixture) {
	f.useStrictNetwork("pool.size >= 1")
	f.open(f.address())

	f.payConcurrently(f.distinctTransfers().withRefusals())
}

// No call remains that could close a gap, so one block must take all records.
func refusedAmongPooled(f *fixture) {
	f.useStrictNetwork("false")
	f.open(f.address())

	r := f.distinctTransfers().withRefusals()
	for i := range r.Calls {
		r.Calls[i].NoWait = true
	}
	results := f.call(r)
	f.expectStates(pooled, r, results)

	f.expect(pooled, f.transfer(lastAmount).withoutWaiting())
	f.mine()
	f.expectTrueOutcomes(r, results)
}

func rivalAmongOthers(f *fixture) {
	const middle = concurrentCalls / 2

	key, err := client.DevKey(f.payer)
	check(f.T, err)
	rival := client.NewAccount(key, f.network.Genesis.Network(), middle-1).Transfer(client.AccountOf("rival"), 1)
	node := f.network.Nodes[0].Dial()

	g := &relaytest.Relay{Requests: atRecord(middle, func() {
		if err := node.Merge(f.Context(), rival); err != nil {
			f.Error(err)
		}
	})}
	f.open(g.Start(f.T, f.address()))

	f.payConcurrently(f.distinctTransfers())
}

// One call ends before its record has a place among the others, and two just after that.
func canceledAmongOthers(f *fixture) {
	f.open(f.address())

	r := f.distinctTransfers()
	r.Calls[0].CancelAfter = 2
	r.Calls[8].CancelAfter = 1
	r.Calls[15].CancelAfter = 2
	f.payConcurrently(r)
}

func lostResponseAmongOthers(f *fixture) {
	g, loseNext := newLosingGateway(f)
	g.Requests = atRecord(concurrentCalls/2, loseNext)
	f.open(g.Start(f.T, f.address()))

	f.payConcurrently(f.distinctTransfers())
}

// The client cannot know that the node would have refused the merge.
func lostRequestAmongOthers(f *fixture) {
	f.useStrictNetwork("pool.size >= 1")

	g := &relaytest.Relay{}
	g.Requests = atRecord(concurrentCalls/2, func() { g.ReplaceTarget(f.address()) }) // ends the websocket
	f.open(g.Start(f.T, f.address()))

	f.payConcurrently(f.distinctTransfers().withRefusals())
}

// All calls have sent their records, and wait for a block.
func revertAmongOthers(f *fixture) {
	network := f.startRevertible("manual")
	revert := &gatewayRevert{network: network, to: network.Checkpoint()}
	f.openThrough(revert.afterRecords(concurrentCalls), network)

	for _, got := range f.expect(unknown, f.distinctTransfers()) {
		f.expectReverted(got)
	}
	revert.wait(f.T)

	f.expect(pooled, f.transfer(lastAmount).withoutWaiting())
	f.expectMinedIncome(network, lastAmount)
}
