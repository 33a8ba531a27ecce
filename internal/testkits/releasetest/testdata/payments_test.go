// writers/payments.sh adds this file to the tests of a release's package test/clients.
package clients_test

import (
	"encoding/json"
	"flag"
	"os"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
)

var (
	nodeURL      = flag.String("url", "", "a node that makes no blocks")
	paymentsFile = flag.String("payments", "", "the file that TestWritePayments writes")
)

// Each client stores the pending record of a transfer and of a mint.
func TestWritePayments(t *testing.T) {
	payers := map[string]string{goClient: "dev0", javaScript: "dev1", python: "dev2", command: "dev3"}

	stored := map[string][]json.RawMessage{}
	for name, payer := range payers {
		f := &fixture{T: t, adapter: adapters[name](t), payer: payer, shop: client.AccountOf(name)}
		f.expect(opened, opening(5*time.Second, *nodeURL))

		state := pooled
		if name == command { // it always waits, and prints the record at its timeout
			state = unknown
		}

		for _, r := range []request{f.transfer(3), f.mint(7)} {
			stored[name] = append(stored[name], f.expect(state, r.withoutWaiting())[0].Pending)
		}
	}

	text, err := json.MarshalIndent(stored, "", "  ")
	check(t, err)
	check(t, os.WriteFile(*paymentsFile, text, 0o600))
}
