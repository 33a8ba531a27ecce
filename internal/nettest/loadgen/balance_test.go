package loadgen_test

import (
	"context"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A fast host reads the balances of many accounts faster than a node allows one connection.
func TestMoreAccountsThanQueriesPerSecond(t *testing.T) {
	const queriesPerSecond = 100
	const accounts = 250 // a node allows a burst of two seconds

	for name, prepare := range map[string]func(ctx context.Context, node string) error{
		"Fund": func(ctx context.Context, node string) error {
			_, err := loadgen.Fund(ctx, node, accounts, 1)
			return err
		},
		"Loan": func(ctx context.Context, node string) error {
			loan := loadgen.Loan{Payer: types.GenerateKey(), Tokens: 1}
			return loan.Pay(ctx, node, accounts)
		},
		"Start": func(ctx context.Context, node string) error {
			g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{node}, Keys: newKeys(accounts), Rate: 100})
			if err != nil {
				return err
			}

			_, err = g.Stop(ctx)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			chain := newFakeChain(acceptAll)
			chain.api.QueriesPerSecond = queriesPerSecond
			node, _ := chain.startNode(t)

			if err := prepare(testContext(t), node); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestPermanentRejectionOfABalanceIsNotRetried(t *testing.T) {
	chain := newFakeChain(acceptAll)
	chain.balanceError = message.Errorf(message.StatusBadRequest, "no such account")
	node, _ := chain.startNode(t)
	ctx := testContext(t)

	_, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{node}, Keys: newKeys(1)})
	if err == nil || !strings.Contains(err.Error(), "no such account") || ctx.Err() != nil {
		t.Errorf("got %v, want the rejection before the timeout", err)
	}
}

func TestPermanentRejectionOfMintsIsNotRetried(t *testing.T) {
	chain := newFakeChain(func([]*types.Record) ([]*types.Record, error) {
		return nil, message.Errorf(message.StatusForbidden, "no more tokens")
	})
	node, _ := chain.startNode(t)
	ctx := testContext(t)

	if _, err := loadgen.Fund(ctx, node, 1, 1); err == nil || !strings.Contains(err.Error(), "no more tokens") || ctx.Err() != nil {
		t.Errorf("got %v, want the rejection before the timeout", err)
	}
}
