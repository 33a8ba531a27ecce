package posnettest_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// stories have four validators and the default periods of staking. Each event must be in a block that was mined.
var stories = map[string]func(testing.TB, *posnettest.Network){
	"payout": func(t testing.TB, network *posnettest.Network) {
		user := network.Account(0)
		must(network.Client.Delegate(t.Context(), user.Key, "alice", 25))(t)
		network.Mine(80)
		must(network.Client.UndelegateAll(t.Context(), user.Key, "alice"))(t)

		payout := mineEvent(t, network, 240, posnettest.Event{Kind: "payout", Account: user.Address})
		if got := must(network.Client.Balance(t.Context(), user.Address))(t); payout <= 25 || got.Balance != 999_975+payout {
			t.Errorf("the balance is %d after a payout of %d", got.Balance, payout)
		}
	},
	"jail": func(t testing.TB, network *posnettest.Network) {
		network.Stop("dave")
		mineEvent(t, network, 200, posnettest.Event{Kind: "jail", Validator: "dave"})
	},
	"slash": func(t testing.TB, network *posnettest.Network) {
		network.Fault("equivocate dave")
		if burned := mineEvent(t, network, 50, posnettest.Event{Kind: "slash", Validator: "dave"}); burned == 0 {
			t.Error("the slash has burned nothing")
		}
	},
}

// mineEvent returns the amount of an event.
func mineEvent(t testing.TB, network *posnettest.Network, blocks int, want posnettest.Event) uint64 {
	height := network.Mine(blocks)

	event := network.WaitEvent(want)
	if event.Kind != want.Kind || event.Height > height {
		t.Errorf("got %+v, want %s up to height %d", event, want.Kind, height)
	}
	return event.Amount
}

// The sample gives the validators, and the spec the rule.
func TestSampleWithSpec(t *testing.T) {
	suitetest.FullOnly(t, "starts four validators as processes")
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("staking"), posnettest.Spec(`builder: {when: "false"}`))
	if alice := must(network.Client.Validator(t.Context(), "alice"))(t); alice.CommissionPercent != 10 {
		t.Errorf("alice is not that of the sample: %+v", alice)
	}

	payer, shop := network.Account(0), network.Account(1)
	for round := range 10 {
		if round == 5 {
			network.Stop("alice") // the node of the client
		}

		var sent []client.Outcome
		for range 5 {
			transfer := client.Transfer(shop.Address, 1, nil)
			sent = append(sent, must(network.Client.Submit(t.Context(), transfer, client.SendOptions{Key: &payer.Key}))(t))
		}
		height := network.Mine(1)

		for _, s := range sent {
			if got := must(network.Client.Resolve(t.Context(), s.Pending, client.SendOptions{}))(t); got.Height != height {
				t.Fatalf("a transfer is in block %d, want %d", got.Height, height)
			}
		}
	}
}

func TestStories(t *testing.T) {
	t.Parallel()

	for name, story := range stories {
		t.Run(name, func(t *testing.T) { story(t, posnettest.Start(t, posnettest.Spec("staking: {}"))) })
	}
}

// The client reads the mined blocks even if its node is cut off or has restarted.
func TestMineUnderFaults(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Spec(`builder: {when: "false"}`))
	expectHeight := func(blocks int, want uint64) {
		t.Helper()

		mined := network.Mine(blocks)
		if got := must(network.Client.Balance(t.Context(), network.Account(0).Address))(t); mined != want || got.Head != want {
			t.Fatalf("mined up to %d and read at %d, want %d", mined, got.Head, want)
		}
	}

	expectHeight(3, 3)
	network.Fault("disconnect alice")
	expectHeight(2, 5)

	network.Fault("clear")
	network.Stop("bob")
	network.Start("bob")
	expectHeight(1, 6)
}

// TestAttached is also the command of TestAttach.
func TestAttached(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Attach())
	must(network.Client.Transfer(t.Context(), network.Account(0).Key, network.Account(1).Address, 50, nil))(t)
	network.Mine(5)
	if !slices.Equal(network.Validators, []string{"alice", "bob", "carol", "dave"}) {
		t.Errorf("the validators are %v", network.Validators)
	}

	if os.Getenv("POSNET_URLS") != "" {
		r := record(t, func(t testing.TB) { posnettest.Start(t, posnettest.Attach()).Stop("bob") })
		if !strings.Contains(r.output.String(), "has attached") {
			t.Errorf("a stop gives %q", &r.output)
		}
		if r := record(t, func(t testing.TB) { network.ReportingTo(t).Checkpoint() }); !r.failed || network.CanRevert() {
			t.Error("the network of posnet test allows checkpoints")
		}
	}
}

func TestAttach(t *testing.T) {
	t.Parallel()
	suitetest.DependOnSources(t, "config/samples")

	cmd := programtest.Program{}.Command(t.Context(), "test", "-f", "../config/samples/dev.yaml", "-f", "-",
		"--dir", t.TempDir(), "--", os.Args[0], "-test.run=^TestAttached$")
	cmd.Stdin = strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: attach}
spec:
  network: dev
  steps: [{name: away, stop: [alice], until: "balance.dev1 == 1000050 && height >= 6", for: 5m}]
`)

	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), `met the faults of "away"`) {
		t.Errorf("%v\n%s", err, out)
	}
}

func BenchmarkMine200(b *testing.B) {
	network := posnettest.Start(b, posnettest.Spec("staking: {}"))
	for b.Loop() {
		network.Mine(200)
	}
}

// BenchmarkStories includes the start of each network.
func BenchmarkStories(b *testing.B) {
	for name, story := range stories {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				r := &recorder{TB: b}
				story(b, posnettest.Start(r, posnettest.Spec("staking: {}")))

				b.StopTimer()
				r.end()
				b.StartTimer()
			}
		})
	}
}
