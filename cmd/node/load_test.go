package main

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

func TestLoadSendsItsData(t *testing.T) {
	m, err := manifest.Load("../../config/samples/dev.yaml")
	if err != nil {
		t.Fatal(err)
	}
	address := inprocess.Start(t, topologytest.New(m), 0).Nodes[0].Addresses().API

	api, err := client.Dial(t.Context(), address, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()

	cmd := command()
	cmd.SetArgs([]string{"load", "--rate", "20", "--data-bytes", "77", "--listen", "127.0.0.1:0", address})
	running.Go(func() { _ = cmd.ExecuteContext(ctx) })

	await.NoError(t, "a transfer with data", func() error {
		status, err := api.Status(ctx)
		if err != nil {
			return err
		}
		block, err := api.Block(ctx, int64(status.Height), client.BlockArgs{})
		if err == nil && (len(block.Items) == 0 || len(block.Items[0].Data) != 77) {
			err = errors.New("the newest block has none")
		}
		return err
	})
}
