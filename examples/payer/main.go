// Command payer sends a token from dev0 to dev1 each second, and continues on the new chain after a reset.
// POSNET_URLS or POSNET_URL names the nodes. The chart in this directory runs it next to a network: see docs/deploy-app.md.
package main

import (
	"context"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/posnet/posnet/client"
)

const (
	// interval is the pause after each payment, and after a failure.
	interval = time.Second
	// timeout limits a connection attempt and a payment. A call that began during a reset can take that long
	// to fail, so the default of one minute would delay the first payment on the new chain.
	timeout = 10 * time.Second
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	run(ctx, client.DefaultURLs(), slog.New(slog.NewTextHandler(os.Stdout, nil)))
}

// run pays until ctx ends. A client never leaves its chain, so a reset needs a new one. To exit instead would
// work too, but the kubelet delays the restarts of a container by up to five minutes.
func run(ctx context.Context, urls []string, log *slog.Logger) {
	for ctx.Err() == nil {
		// After a reset, the error is client.ErrOtherNetwork, or a timeout while no node runs.
		if err := payOnOneChain(ctx, urls, log); ctx.Err() == nil {
			log.Warn("cannot pay", "error", err)
		}

		pause(ctx)
	}
}

// payOnOneChain connects to the current chain, and pays until a payment fails.
func payOnOneChain(ctx context.Context, urls []string, log *slog.Logger) error {
	sender, err := client.DevKey("dev0")
	if err != nil {
		return err
	}
	receiver, err := client.ParseAccount("dev1")
	if err != nil {
		return err
	}

	// The options have no ID: POSNET_NETWORK_ID keeps the value from the start of the container.
	connecting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	network, err := client.Connect(connecting, urls, client.NetworkOptions{Timeout: timeout})
	if err != nil {
		return err
	}
	defer network.Close()

	// An application with a database compares this id with the stored one, and drops the data of another chain.
	log.Info("connected", "network", network.ID())

	for {
		// A payment that fails can still be committed. If each one counts, pass outcome.Pending to Resolve.
		outcome, err := network.Transfer(ctx, sender, receiver, 1, nil)
		if err != nil {
			return err
		}

		log.Info("paid", "network", network.ID(), "height", outcome.Height)
		pause(ctx)
	}
}

func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(interval):
	}
}
