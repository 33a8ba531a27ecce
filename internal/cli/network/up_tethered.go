package network

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/posnet/posnet/devnet"
)

// runTethered runs the network of another program, until that closes the standard input or ends.
func runTethered(ctx context.Context, o devnet.RunOptions, out io.Writer) error {
	// A warning to an owner that is gone must not end this process before it has stopped the network.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // an error ends the input, too
		cancel()
	}()

	o.Use = func(ctx context.Context, _ string) error {
		n, _, err := findByPID(ctx, o.Dir, os.Getpid())
		if err != nil {
			return err
		}
		if err := json.NewEncoder(out).Encode(n.Info); err != nil {
			return err
		}
		<-ctx.Done()

		return nil
	}
	_, err := devnet.Up(ctx, o)

	return err
}
