package posnettest_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

func TestSharedNetwork(t *testing.T) {
	t.Parallel()

	shop := client.AccountOf("shop")
	shared := must(posnettest.StartShared(func(n *posnettest.Network) error {
		_, err := n.Client.Mint(t.Context(), shop, 5)
		return err
	}, posnettest.Attach(), nil))(t)
	t.Cleanup(func() { check(t, shared.Close()) })

	expect := func(t *testing.T, height uint64) {
		t.Helper()
		n := shared.Use(t)
		if got := must(n.Client.Balance(t.Context(), shop))(t); got.Balance != 5 || got.Head != height {
			t.Errorf("got %+v, want 5 tokens at height %d", got, height)
		}
		must(n.Client.Mint(t.Context(), shop, 1))(t)
	}

	t.Run("parent", func(t *testing.T) {
		shared.Use(t).Mine(2)
		t.Run("first", func(t *testing.T) { expect(t, 3) })
		t.Run("second", func(t *testing.T) { expect(t, 3) })
	})

	for i, fail := range []func(*posnettest.Network){
		(*posnettest.Network).Reset,
		func(n *posnettest.Network) { n.Set("bilder: {}") },
		func(n *posnettest.Network) {
			saved := n.Checkpoint()
			n.DeleteCheckpoint(saved)
			n.Revert(saved)
		},
	} {
		t.Run(fmt.Sprint("failure ", i), func(t *testing.T) {
			t.Parallel()

			var height uint64
			r := record(t, func(t testing.TB) {
				n := shared.Use(t)
				n.Set("builder: {when: manual}")
				n.Checkpoint()
				height = n.Mine(2)
				fail(n)
			})
			if !r.failed || height != 3 {
				t.Errorf("failed is %v at height %d:\n%s", r.failed, height, &r.output)
			}
			expect(t, 1)
		})
	}
}

// A chain can change between tests, for example if it makes empty blocks. That must not add up.
func TestSharedNetworkDoesNotDrift(t *testing.T) {
	t.Parallel()

	var outside *client.Network
	shared := must(posnettest.StartShared(func(n *posnettest.Network) error {
		outside = n.Client
		return nil
	}))(t)
	t.Cleanup(func() { check(t, shared.Close()) })

	t.Run("first", func(t *testing.T) { shared.Use(t) })
	must(outside.Mint(t.Context(), client.AccountOf("shop"), 1))(t)
	t.Run("second", func(t *testing.T) { shared.Use(t) })

	if height := shared.Use(t).Mine(1); height != 1 {
		t.Errorf("the first block of a later test has the height %d", height)
	}
}

// The directory has a second network, which the helper must not take for its own.
func TestSharedNetworkUnderUp(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	manifest := filepath.Join(t.TempDir(), "solo.yaml")
	check(t, os.WriteFile(manifest, []byte(solo), 0o600))

	var posnet programtest.Program
	up := []string{"up", "--dir", dir, "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0"}
	tests := []string{"--", os.Args[0], "-test.run=^TestSharedNetwork$"}
	posnet.MustRun(t, slices.Concat(up, []string{"-f", manifest, "--", "posnet"}, up, tests)...)

	var left struct{ Checkpoints []posnettest.Checkpoint }
	list := posnet.Run(t.Context(), "checkpoint", "list", "--dir", dir, "--network=dev", "-o=json")
	check(t, json.Unmarshal([]byte(list.Stdout), &left))
	if len(left.Checkpoints) > 0 {
		t.Errorf("the tests have left %v", left.Checkpoints)
	}

	balance := posnet.MustRun(t, slices.Concat(up, []string{"--sample=dev", "--", "posnet", "balance", "label:shop"})...)
	if !strings.HasSuffix("\n"+strings.TrimSpace(balance), "\n0") {
		t.Errorf("the preparation has stayed in the chain: %s", balance)
	}
}

func TestTwoAttachedSuites(t *testing.T) {
	t.Parallel()

	if os.Getenv("POSNET_UP") == "" {
		var posnet programtest.Program
		posnet.MustRun(t, "up", "--dir", t.TempDir(), "--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0",
			"--sample=single", "--", os.Args[0], "-test.run=^TestTwoAttachedSuites$")
		return
	}

	var suites [2]*posnettest.Shared
	for i := range suites {
		suites[i] = must(posnettest.StartShared(nil, posnettest.Attach()))(t)
		t.Cleanup(func() { check(t, suites[i].Close()) })
	}

	paid, tried := make(chan struct{}), make(chan struct{})
	var concurrent sync.WaitGroup
	concurrent.Go(func() {
		t.Run("has the turn", func(t *testing.T) {
			shop := client.AccountOf("shop")
			n := suites[0].Use(t)
			_, err := n.Client.Mint(t.Context(), shop, 50)
			close(paid)
			check(t, err)

			<-tried
			if got := must(n.Client.Balance(t.Context(), shop))(t).Balance; got != 50 {
				t.Errorf("the shop has %d of its 50 tokens", got)
			}
		})
	})

	<-paid
	t.Run("overlaps", func(t *testing.T) {
		if r := record(t, func(t testing.TB) { suites[1].Use(t) }); !r.failed {
			t.Error("the other suite has got the network, too")
		}
	})
	close(tried)
	concurrent.Wait()

	t.Run("follows", func(t *testing.T) { suites[1].Use(t) })
}

func TestFailedPreparation(t *testing.T) {
	t.Parallel()

	_, err := posnettest.StartShared(func(n *posnettest.Network) error {
		n.Stop("zoe")
		return nil
	}, posnettest.Manifest(solo))
	if err == nil || !strings.Contains(err.Error(), "zoe") {
		t.Errorf("got %v, want the error of the stop", err)
	}
}
