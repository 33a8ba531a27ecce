package app

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

const (
	invoices = 3
	// paymentTimeout is far shorter than the halts of the built-in test.
	paymentTimeout = 2 * time.Second
	// maxRetries lets the defect end also on a host that needs more than the timeout for each block.
	maxRetries = 3
)

// TestInvoices pays invoices, and checks the balance of the shop. On a healthy network, it takes less than a second.
func TestInvoices(t *testing.T) {
	if delay := os.Getenv("START_DELAY"); delay != "" {
		time.Sleep(must(time.ParseDuration(delay)))
	}

	network := must(client.Connect(t.Context(), urls, client.NetworkOptions{}))
	defer network.Close()
	before := must(network.Balance(t.Context(), shop)).Balance

	for i := range invoices {
		pay(t, network, fmt.Sprintf("<b>invoice %d", i))
	}

	if got := must(network.Balance(t.Context(), shop)).Balance - before; got != invoices*price {
		t.Errorf("the shop got %d tokens, want %d", got, invoices*price)
	}
}

func pay(t *testing.T, network *client.Network, invoice string) {
	payment := &types.Record{Type: types.Transfer, Receiver: shop, Amount: price, Data: []byte(invoice)}
	options := client.SendOptions{Key: &payer}

	var outcome client.Outcome
	for attempt := 0; outcome.State != client.Committed; attempt++ {
		paysAgain := defect == "pays-again-after-timeout" && attempt <= maxRetries

		ctx, cancel := context.WithTimeout(t.Context(), paymentTimeout)
		if outcome.State == client.Unknown && !paysAgain {
			outcome, _ = network.Resolve(ctx, outcome.Pending, options)
		} else {
			outcome, _ = network.Send(ctx, payment, options)
		}
		cancel()
	}
}
