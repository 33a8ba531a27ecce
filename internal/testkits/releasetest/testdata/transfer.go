// Command transfer prints a signed transfer for write-fixture.sh, because 8bc7d42 has no wallet.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

func main() {
	var key types.PrivateKey
	var network types.Hash
	var to types.Account
	flag.TextVar(&key, "secret", key, "private key of the sender")
	flag.TextVar(&network, "network", network, "network id")
	flag.TextVar(&to, "to", types.Genesis, "receiver")
	nonce := flag.Uint64("nonce", 0, "next nonce of the sender")
	amount := flag.Uint64("amount", 1, "tokens")
	flag.Parse()

	record := client.NewAccount(key, network, *nonce).Transfer(to, *amount)
	if err := json.NewEncoder(os.Stdout).Encode(record); err != nil {
		log.Fatal(err)
	}
}
