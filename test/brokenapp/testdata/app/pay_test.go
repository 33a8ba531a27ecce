// Package app is the test suite of an application that pays one invoice. DEFECT selects a mistake.
package app

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/posnettest"
)

const price = 50

var (
	defect = os.Getenv("DEFECT")
	urls   = strings.Split(os.Getenv("POSNET_URLS"), ",")

	payer = must(client.DevKey("dev0"))
	shop  = types.KeyedAccount(must(client.DevKey("dev1")).Public())
)

func TestPay(t *testing.T) {
	switch defect {
	case "never-connects":
	case "own-network":
		must(posnettest.Start(t).Client.Transfer(t.Context(), payer, shop, price, nil))
	case "crashes":
		fmt.Println("ready")
		panic("no invoice")
	case "trusts-acceptance":
		submit(t, urls[0], 0)
	case "pays-again-after-reconnect":
		<-submit(t, urls[0], 0).Done()
		submit(t, urls[1], 1)
	default:
		network := must(client.Connect(t.Context(), urls, client.NetworkOptions{}))
		defer network.Close()
		must(network.Transfer(t.Context(), payer, shop, price, nil))
	}
	fmt.Println("paid")

	awaitClosingTime()
	if defect == "pays-again-at-exit" {
		submit(t, urls[1], 1)
	}
}

// submit returns when a node has accepted a payment.
func submit(t *testing.T, url string, nonce uint64) *client.Client {
	c := must(client.Dial(t.Context(), url, client.Options{}))
	account := client.NewAccount(payer, must(c.Status(t.Context())).NetworkID, nonce)
	must(c.MergeStatus(t.Context(), account.Transfer(shop, price)))

	return c
}

// awaitClosingTime waits for the file that is written after the faults.
func awaitClosingTime() {
	for {
		if _, err := os.Stat("closed"); err == nil {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
