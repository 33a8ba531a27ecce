package client_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
)

func TestDelegationReturns(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes, urls := startNodes(t, 1, atOnce, "staking: {epochBlocks: 1, unbondingBlocks: 1}")
	n := connect(t, urls...)
	name := nodes.Nodes[0].Name

	resultOf(n.Delegate(ctx, payer, "eve", 1)).want(t, client.Dropped, "the network has "+name)
	resultOf(n.Delegate(ctx, payer, name, funds)).want(t, client.Dropped, "maxDelegationPercent")
	resultOf(n.Delegate(ctx, payer, name, 300)).want(t, client.Committed, "")
	wantBalance(t, n, payerAccount, funds-300)

	list, err := n.Delegations(ctx, payerAccount)
	if err != nil || len(list.Delegations) != 1 {
		t.Fatalf("got %+v, %v", list, err)
	}
	key := list.Delegations[0].Validator.String()

	resultOf(n.Undelegate(ctx, payer, key, funds)).want(t, client.Dropped, "amount is 1000")
	resultOf(n.Undelegate(ctx, payer, key, 100)).want(t, client.Committed, "")
	resultOf(n.UndelegateAll(ctx, payer, name)).want(t, client.Committed, "")

	await.NoError(t, "the tokens are paid out", func() error {
		if b, err := n.Balance(ctx, payerAccount); err != nil || b.Balance < funds {
			return fmt.Errorf("%+v, %v", b, err)
		}
		return nil
	})
}
