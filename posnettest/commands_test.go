package posnettest_test

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

var freePorts = []string{"--api-port=0", "--p2p-port=0", "--console-port=0", "--metrics-port=0"}

func TestSetHidesNothing(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("single"), posnettest.Spec("builder: {when: manual}"))
	set := func(yaml string) *recorder { return record(t, func(t testing.TB) { network.ReportingTo(t).Set(yaml) }) }

	key := network.Account(0).Key
	must(network.Client.Submit(t.Context(), client.Transfer(client.AccountOf("shop"), 1, nil), client.SendOptions{Key: &key}))(t)
	if r := set("builder: {when: 'false'}"); r.failed || !strings.Contains(r.output.String(), "Warning:") {
		t.Errorf("a restart that drops a record gives %q", &r.output)
	}

	if r := set("ledger: {blockReward: 77}"); !r.failed || strings.Contains(r.output.String(), "--reset") {
		t.Errorf("a fixed setting gives %q", &r.output)
	}
}

func TestSetDoesNotWaitForeverForAStoppedValidator(t *testing.T) {
	suitetest.FullOnly(t, "waits half a minute for the validator")
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("single"))
	network.Stop("alice")

	r := record(t, func(t testing.TB) { network.ReportingTo(t).Set("builder: {when: manual}") })
	if !r.failed || !strings.Contains(r.output.String(), "start alice") {
		t.Errorf("a change that waits for a stopped validator gives %q", &r.output)
	}
}

func TestAddressesFollowSetAndRevert(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("single"))
	expect := func(validators ...string) {
		t.Helper()
		if !slices.Equal(network.Validators, validators) || len(network.URLs) != len(validators) {
			t.Fatalf("got %v at %v, want %v", network.Validators, network.URLs, validators)
		}
		must(network.Client.Balance(t.Context(), client.AccountOf("shop")))(t)
	}

	saved := network.Checkpoint()
	network.Set("validators: [{name: bob, stake: 1}]")
	network.Stop("alice")
	expect("alice", "bob")

	network.Revert(saved)
	expect("alice")
}

// startDetached returns a program whose commands find a network of the sample single, and the address of that.
func startDetached(t *testing.T) (_ programtest.Program, url string) {
	posnet := programtest.Program{Dir: t.TempDir()}
	posnet.DownAtCleanup(t)
	posnet.MustRun(t, append([]string{"up", "--detach", "--sample=single"}, freePorts...)...)

	var info struct{ URL string }
	check(t, json.Unmarshal([]byte(posnet.MustRun(t, "start", "alice", "-o=json")), &info))
	return posnet, info.URL
}

func TestAttachedMinesOnlyOnItsNetwork(t *testing.T) {
	project, projectURL := startDetached(t)
	_, otherURL := startDetached(t)
	t.Chdir(project.Dir)

	expectRefusal := func(network *posnettest.Network) {
		t.Helper()
		r := record(t, func(t testing.TB) { network.ReportingTo(t).Mine(5) })
		if next := project.MustRun(t, "mine", "--dir=.posnet"); !r.failed || !strings.Contains(next, "block 1") {
			t.Errorf("after %q, the project has %s", &r.output, next)
		}
	}

	t.Setenv("POSNET_URLS", otherURL)
	expectRefusal(posnettest.Start(t, posnettest.Attach(), posnettest.Timeout(time.Second)))

	t.Setenv("POSNET_URLS", projectURL)
	network := posnettest.Start(t, posnettest.Attach())
	network.Mine(1)
	project.MustRun(t, "reset")
	expectRefusal(network)
}

// TestSeed is the command of TestUnusedPreparationStays.
func TestSeed(t *testing.T) {
	if os.Getenv("POSNET_UP") == "" {
		t.Skip("needs posnet up")
	}

	shared := must(posnettest.StartShared(func(n *posnettest.Network) error {
		_, err := n.Client.Mint(t.Context(), client.AccountOf("shop"), 5)
		return err
	}, posnettest.Attach()))(t)
	check(t, shared.Close())
}

func TestUnusedPreparationStays(t *testing.T) {
	t.Parallel()

	up := append([]string{"up", "--sample=single", "--dir", t.TempDir()}, freePorts...)
	script := `"$0" -test.run=^TestSeed$ && posnet balance label:shop && posnet checkpoint list`
	out := programtest.Program{}.MustRun(t, append(up, "--", "sh", "-c", script, os.Args[0])...)
	if !strings.Contains(out, "\n5\n") || !strings.Contains(out, "no checkpoints") {
		t.Errorf("got:\n%s", out)
	}
}
