// Command equivocate orders a validator to sign twice, for write-fixture.sh. No command of posnet does that to a
// network that keeps its files.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func main() {
	url := flag.String("url", "", "client API of the validator")
	authorityFile := flag.String("authority", "", "authority.json of the network")
	flag.Parse()

	if err := equivocate(context.Background(), *url, *authorityFile); err != nil {
		log.Fatal(err)
	}
}

func equivocate(ctx context.Context, url, authorityFile string) error {
	text, err := os.ReadFile(authorityFile)
	if err != nil {
		return err
	}

	var authority struct{ Sign types.PrivateKey }
	if err := json.Unmarshal(text, &authority); err != nil {
		return err
	}

	c, err := client.Dial(ctx, url, client.Options{})
	if err != nil {
		return err
	}
	defer c.Close()

	faults := message.Faults{Test: "fixture", Equivocate: true, Duration: message.MaxFaultDuration}
	_, err = c.SetFaults(ctx, authority.Sign, faults)

	return err
}
