package chain_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/chain"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fixedEndpoint stands for --url and --network.
type fixedEndpoint struct {
	url     string
	network types.Hash
}

func (fixedEndpoint) AddFlags(*cobra.Command) {}

func (e fixedEndpoint) NetworkID(context.Context) (types.Hash, error) { return e.network, nil }

func (fixedEndpoint) AdviseArchive(context.Context, message.Status, endpoint.Need) (string, bool) {
	return "", false
}

func (e fixedEndpoint) Open(context.Context) (string, func(), error) { return e.url, func() {}, nil }

// interrupter ends a command when it has written a line.
type interrupter struct {
	text   strings.Builder
	cancel func()
}

func (w *interrupter) Write(p []byte) (int, error) {
	if bytes.ContainsRune(p, '\n') {
		w.cancel()
	}
	return w.text.Write(p)
}

// firstNote returns the first line that a command writes to standard error.
func firstNote(t *testing.T, cmd *cobra.Command, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()

	stderr := &interrupter{cancel: cancel}
	cmd.SetArgs(append([]string{}, args...))
	cmd.SetOut(io.Discard)
	cmd.SetErr(stderr)
	cmd.SilenceErrors = true

	err := cmd.ExecuteContext(ctx)
	return stderr.text.String(), err
}

func TestCommandsDoNotWaitInSilence(t *testing.T) {
	m, err := manifest.Read("test", strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: test}
spec:
  validators: [{name: alice, stake: 100}]
  builder: {when: "pool.size >= 1"}`))
	if err != nil {
		t.Fatal(err)
	}
	network := inprocess.Start(t, topologytest.New(m), 0)
	url := network.Nodes[0].Addresses().API

	var isSubscribed atomic.Bool
	hanging := relaytest.Start(t, url, func(frame []byte) relaytest.Action {
		if isSubscribed.Load() {
			return relaytest.Drop()
		}
		isSubscribed.Store(bytes.Contains(frame, []byte(`"topics"`)))
		return relaytest.Forward(frame)
	})

	t.Run("watch on a node that hangs", func(t *testing.T) {
		t.Parallel()
		note, err := firstNote(t, chain.NewWatch(fixedEndpoint{url: hanging}))
		if err != nil || !strings.HasPrefix(note, "the node does not respond") {
			t.Errorf("got %q, %v", note, err)
		}
	})

	t.Run("events beyond the head", func(t *testing.T) {
		t.Parallel()
		note, err := firstNote(t, wallet.NewEvents(fixedEndpoint{url: url}), "--follow", "--from=5000")
		if !errors.Is(err, client.ErrBeyondHead) {
			t.Errorf("got %q, %v", note, err)
		}
	})

	for _, flag := range []string{"--from=5000", "--to=5000"} {
		t.Run("events "+flag, func(t *testing.T) {
			note, err := firstNote(t, wallet.NewEvents(fixedEndpoint{url: url}), flag)
			if err != nil || !strings.Contains(note, "has not reached block 5000") {
				t.Errorf("got %q, %v", note, err)
			}
		})
	}

	t.Run("events beyond the head of a required network", func(t *testing.T) {
		t.Parallel()
		pinned := fixedEndpoint{url: url, network: network.Genesis.Network()}
		note, err := firstNote(t, wallet.NewEvents(pinned), "--follow", "--from=5000")
		if err != nil || !strings.HasPrefix(note, "waiting: "+client.ErrBeyondHead.Error()) {
			t.Errorf("got %q, %v", note, err)
		}
	})
}
