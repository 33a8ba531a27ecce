package simnet

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// The rate of each step is compared with the transfers that the chain has committed between its start and its end.
func TestRatesAgreeWithTheChain(t *testing.T) {
	t.Parallel()

	const network = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}], builder: {when: "true"}, consensus: {minBlockInterval: %v},
  faucet: {enabled: true}}}`
	const spec = `{network: net, load: {rate: %d}, steps: [
  {name: first, for: %v},
  {name: steady, for: %v, after: "load.perSecond > 0.0"},
  {name: halt, disconnect: [bob], for: %v, after: "load.perSecond == 0.0"},
  {name: recovery, for: 1m, until: "blocks >= 2"},
  {name: slow, delay: {by: 20ms}, for: %v}]}`

	for _, seed := range suitetest.SeedsFrom(t, suitetest.Seed(t), 4, 100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		between := func(least, most int) time.Duration {
			return time.Duration(least+rng.IntN(most-least)) * time.Millisecond
		}

		o := Options{Test: &v1alpha1.PosTest{}, Seed: seed}
		var err error
		if o.Network, err = manifest.Read("net", strings.NewReader(fmt.Sprintf(network, between(200, 1200)))); err != nil {
			t.Fatal(err)
		}

		text := fmt.Sprintf(spec, 2+rng.IntN(20), between(1000, 3000), between(5000, 8000), between(5000, 8000), between(1000, 4000))
		if err := yaml.UnmarshalStrict([]byte(text), &o.Test.Spec); err != nil {
			t.Fatal(err)
		}

		suitetest.RunSeed(t, seed, func(t *testing.T) { checkRates(t, o) })
	}
}

func checkRates(t *testing.T, o Options) {
	test, errs := nettest.New(o.Test)
	n, err := newNetwork(o)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	type block struct {
		time      time.Time
		transfers float64
	}
	chain := []block{{}} // by height
	n.OnCommit(func(b *types.Block) {
		n.accountForBlock(b)
		transfers := slices.DeleteFunc(slices.Clone(b.Records), func(r *types.Record) bool { return r.Sender == types.Genesis })
		chain = append(chain, block{n.now(), float64(len(transfers))})
	})

	status := &o.Test.Status
	if err := n.run(t.Context(), o, test.Update); err != nil || status.Verdict != v1alpha1.VerdictPassed {
		t.Fatalf("the test has not passed: %v, %+v", err, status.Conditions)
	}

	for _, s := range status.Steps[:len(o.Test.Spec.Steps)] {
		// A step sees a block once enough nodes have it. So one that was committed just before an end can fall on either side.
		const spread = 200 * time.Millisecond
		var certain, possible float64
		for _, b := range chain {
			if b.time.After(s.StartTime.Time) && b.time.Before(s.EndTime.Add(-spread)) {
				certain += b.transfers
			}
			if b.time.After(s.StartTime.Add(-spread)) && b.time.Before(s.EndTime.Add(precision)) {
				possible += b.transfers
			}
		}
		if s.Name == "halt" { // its blocks are in flight
			certain, possible = 0, 0
		}

		rate, _ := nettest.CommittedPerSecond(&s)
		counted := math.Round(rate * s.EndTime.Sub(s.StartTime.Time).Seconds())
		if counted < certain || counted > possible {
			t.Errorf("step %q: %v per second are %v transfers, but the chain has %v to %v", s.Name, rate, counted, certain, possible)
		}
	}

	// The slots at the two ends of the step can each add a transfer, or lack one.
	steady, offered := &status.Steps[1], float64(o.Test.Spec.Load.Rate)
	rate, _ := nettest.CommittedPerSecond(steady)
	if oneBlock := offered*steady.MaxBlockTime.Seconds() + 2; math.Abs(rate-offered)*steady.Duration.Seconds() > oneBlock {
		t.Errorf("a steady chain has %v of %v per second in %v, with blocks of %v", rate, offered, steady.Duration, oneBlock)
	}

	if steady.Message != "" || status.Steps[2].Message == "" {
		t.Errorf("only the halt is below the rate, but the steady step reports %q, and the halt %q", steady.Message, status.Steps[2].Message)
	}
}
