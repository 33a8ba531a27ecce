//nolint:staticcheck // the tests use deprecated packages
package local_test

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/local"
	"github.com/posnet/posnet/local/logs"
	"github.com/posnet/posnet/local/manifest"
	"github.com/posnet/posnet/local/watch"
	"github.com/posnet/posnet/test/await"
)

// Like the programs that use package local, these tests do not call validator.Main.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func options(t *testing.T) local.Options {
	network, err := manifest.Read("test", strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: pair}
spec:
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}]
  builder: {when: "true", interval: 100ms}
  consensus: {minBlockInterval: 100ms}
  faucet: {enabled: true}
`))
	must(t, err)

	return local.Options{
		Manifest: network,
		Dir:      t.TempDir(),
		Ports:    local.Ports{Host: "127.0.0.1"},
		Warn:     func(logs.Warning) {},
	}
}

func TestStart(t *testing.T) {
	o := options(t)
	n, err := local.Start(t.Context(), o)
	must(t, err)
	defer n.Close()

	if want := filepath.Join(o.Dir, "pair"); n.Folder() != want {
		t.Errorf("the directory is %s, want %s", n.Folder(), want)
	}

	c, err := client.Dial(t.Context(), watch.Node.URL(n.Watched().Nodes[1]), client.Options{})
	must(t, err)
	defer c.Close()
	must(t, c.Merge(t.Context(), client.Mint(n.Account(), 7)))

	must(t, n.Err())
	must(t, n.Close())
	must(t, n.Err())
}

func TestStartWithPortInUse(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()

	o := options(t)
	o.Ports.Metrics = listener.Addr().(*net.TCPAddr).Port
	if n, err := local.Start(t.Context(), o); err == nil {
		n.Close()
		t.Error("the network started although its port is in use")
	}
}

func TestStartCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := local.Start(ctx, options(t)); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v, want that of the context", err)
	}
}

func TestUp(t *testing.T) {
	for _, view := range []local.View{local.Lines, local.Silent} {
		var out strings.Builder
		run := local.Run{Options: options(t), View: view, Out: &out, Until: 2, Timeout: await.Timeout}
		network, err := local.Up(t.Context(), run)
		must(t, err)

		if network.Status.Height < 2 || (out.Len() == 0) != (view == local.Silent) {
			t.Errorf("view %d ended at height %d with the output %q", view, network.Status.Height, &out)
		}
	}
}
