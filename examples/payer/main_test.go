package main

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

// TestMain builds the posnet program of this repository. Your own tests do not need it.
func TestMain(m *testing.M) { programtest.Main(m) }

func TestPayerSurvivesAReset(t *testing.T) {
	network := posnettest.Start(t, posnettest.Sample("single"))
	urls := network.URLs

	var payer sync.WaitGroup
	defer payer.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	payer.Go(func() { run(ctx, urls, slog.New(slog.NewTextHandler(t.Output(), nil))) })

	awaitPayment := func() {
		await.NoError(t, "dev0 has paid", func() error {
			balance, err := network.Client.Balance(t.Context(), network.Account(0).Address)
			if err == nil && balance.Nonce == 0 {
				return errors.New("it has sent no record")
			}
			return err
		})
	}

	awaitPayment()
	network.Reset()
	awaitPayment()
}
