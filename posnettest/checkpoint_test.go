package posnettest_test

import (
	"reflect"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

// chainState is what a revert must restore on one node.
type chainState struct {
	Status      message.Status
	Staking     message.Staking
	Delegations message.Delegations
	History     []message.CommittedRecord
}

func readState(t *testing.T, n *posnettest.Network, node int) (s chainState) {
	t.Helper()

	c, err := client.Dial(t.Context(), n.URLs[node], client.Options{})
	check(t, err)
	defer c.Close()

	status, err := c.Status(t.Context())
	check(t, err)
	s.Status = message.Status{
		NetworkID: status.NetworkID, Height: status.Height, HeadHash: status.HeadHash,
		PoolSize: status.PoolSize, Evidence: status.Evidence, Faults: status.Faults, Voting: status.Voting,
	}

	s.Staking, err = c.Staking(t.Context())
	check(t, err)
	s.Delegations, err = c.Delegations(t.Context(), n.Account(0).Address)
	check(t, err)
	history, err := c.History(t.Context(), n.Account(0).Address, client.HistoryArgs{})
	check(t, err)
	s.History = history.Records

	return s
}

func expectState(t *testing.T, n *posnettest.Network, want chainState, nodes ...int) {
	t.Helper()

	for _, node := range nodes {
		if got := readState(t, n, node); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s has\n%+v\nwant\n%+v", n.Validators[node], got, want)
		}
	}
}

func TestRevertUndoesAllInAnyOrder(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Spec(`{builder: {when: manual}, staking: {epochBlocks: 4}}`))
	payer := n.Account(0)
	delegate := func() {
		validator := readState(t, n, 0).Staking.Validators[0].Key
		record := &types.Record{Type: types.Delegate, Validator: validator, Amount: 100}
		_, err := n.Client.Submit(t.Context(), record, client.SendOptions{Key: &payer.Key})
		check(t, err)
	}

	delegate()
	n.Mine(10)
	outer, outerState := n.Checkpoint(), readState(t, n, 0)

	delegate()
	n.Stop("dave")
	n.Mine(3)
	inner, innerState := n.Checkpoint(), readState(t, n, 0)

	n.Start("dave")
	n.Fault("wipe carol --yes")
	n.Fault("equivocate bob --for 1h --yes")
	n.Mine(5)
	n.WaitEvent(posnettest.Event{Kind: "slash"})
	n.Stop("carol")
	delegate()

	for range 2 {
		n.Revert(outer)
		expectState(t, n, outerState, 0, 1, 2, 3)
		n.Mine(20) // all sign the abandoned heights again
		if after := readState(t, n, 1); after.Status.Evidence > 0 || len(after.History) != len(outerState.History) {
			t.Fatalf("the abandoned future has left traces: %+v", after)
		}

		n.Revert(inner)
		expectState(t, n, innerState, 0, 1, 2)
		if _, err := client.Dial(t.Context(), n.URLs[3], client.Options{}); err == nil {
			t.Fatal("dave runs, although the checkpoint has it stopped")
		}
	}
}

func TestCheckpointLeavesWaitingRecords(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Spec(`builder: {when: manual}`))
	shop := client.AccountOf("shop")
	expectIncome := func(want uint64) {
		t.Helper()
		n.Mine(1)
		if got, err := n.Client.Balance(t.Context(), shop); err != nil || got.Balance != want {
			t.Fatalf("the shop has %d, want %d: %v", got.Balance, want, err)
		}
	}

	_, err := n.Client.Submit(t.Context(), client.Mint(shop, 5), client.SendOptions{})
	check(t, err)
	saved := n.Checkpoint()
	expectIncome(5)

	n.Revert(saved)
	expectIncome(0)
}

// Copies from different instants would make validators sign twice, or fork.
func TestCheckpointOfBusyChain(t *testing.T) {
	t.Parallel()

	n := posnettest.Start(t, posnettest.Spec(`{builder: {when: "true"}, staking: {}}`))
	n.WaitHeight(5)

	saved := n.Checkpoint()
	n.WaitHeight(saved.Height + 10)
	n.Revert(saved)
	n.WaitHeight(saved.Height + 20)

	for node := range n.URLs {
		if s := readState(t, n, node); s.Status.Evidence > 0 || !s.Status.Voting {
			t.Errorf("%s has the status %+v", n.Validators[node], s.Status)
		}
	}
}
