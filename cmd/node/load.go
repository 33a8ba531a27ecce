package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/types"
)

func newLoad() *cobra.Command {
	var rate, dataBytes int
	var listen string
	c := &cobra.Command{
		Use:   "load --rate N HOST:PORT...",
		Short: "Send transfers to a network, for a test",
		Long: `Send signed transfers to the client APIs of a network until the process is stopped, and check
that each is committed exactly once. The statistics are available over HTTP. The operator runs
this command for tests.`,
		Hidden: true,
		Args:   cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, nodes []string) error {
			if rate < 1 {
				return fmt.Errorf("--rate is %d: it must be at least 1", rate)
			}
			if dataBytes < 0 || dataBytes > types.MaxDataBytes {
				return fmt.Errorf("--data-bytes is %d: it must be from 0 to %d", dataBytes, types.MaxDataBytes)
			}

			ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			return serveLoad(ctx, nodes, rate, dataBytes, listen)
		},
	}
	c.Flags().IntVar(&rate, "rate", 10, "transfers per second")
	c.Flags().IntVar(&dataBytes, "data-bytes", 0, "size of the random data in each transfer")
	c.Flags().StringVar(&listen, "listen", ":9000", "address for statistics")
	return c
}

func serveLoad(ctx context.Context, nodes []string, rate, dataBytes int, listen string) error {
	load := loadgen.StartTest(nodes, rate, dataBytes)
	defer load.Close()
	server := &http.Server{Addr: listen, Handler: load, ReadHeaderTimeout: 10 * time.Second}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
