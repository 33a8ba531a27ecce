package simnet

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/internal/testkits/scenarios"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// haltsAndRecoveries has each order of steps with and without blocks, and with and without faults.
const haltsAndRecoveries = `{rate: 10, steps: [
  {name: a, until: "blocks >= 2"},
  {name: b, disconnect: [carol, dave], for: 2s},
  {name: c, delay: {by: 5ms}, until: "blocks >= 2"},
  {name: d, stop: [carol, dave], for: 2s},
  {name: e, until: "true"},
  {name: f, for: 1200ms},
  {name: g, disconnect: [carol, dave], for: 2s},
  {name: h, until: "load.committed >= 10"}]}`

// The steps, their variable and the timeline count the transfers of their own blocks, whenever the test polls.
func TestTransfersBelongToTheirBlocks(t *testing.T) {
	t.Parallel()

	list := []scenarios.Scenario{{Name: "halts"}}
	if err := yaml.UnmarshalStrict([]byte(haltsAndRecoveries), &list[0]); err != nil {
		t.Fatal(err)
	}
	for _, s := range suitetest.ByTier(t, nil, scenarios.All()) {
		if s.Rate > 0 && s.Verdict != v1alpha1.VerdictError {
			list = append(list, s)
		}
	}

	for _, s := range list {
		for seed, interval := range []time.Duration{0, 3 * time.Second} {
			o := Options{Test: &v1alpha1.PosTest{}, Seed: uint64(seed), PollInterval: interval}
			var err error
			if o.Network, err = manifest.Read(s.Name, bytes.NewReader(s.NetworkJSON("net"))); err != nil {
				t.Fatal(err)
			}
			if err := yaml.Unmarshal(s.TestJSON("net"), o.Test); err != nil {
				t.Fatal(err)
			}
			for i := range o.Test.Spec.Steps {
				if limit := &o.Test.Spec.Steps[i].For; limit.Duration == 0 {
					limit.Duration = time.Minute
				}
			}

			t.Run(fmt.Sprintf("%s, poll interval %v", s.Name, interval), func(t *testing.T) { checkTransfers(t, o) })
		}
	}
}

// transferCounts has the number of the load's transfers up to each height.
type transferCounts map[int64]int64

// ofStep returns the transfers that a step must have counted at a height. With its first block, a step without
// faults also gets those that were committed since the previous step that had faults or blocks.
func (c transferCounts) ofStep(test *v1alpha1.PosTest, i int, height int64) int64 {
	steps := test.Status.Steps
	hasFaults := func(i int) bool { return i < len(test.Spec.Steps) && len(testfault.Of(&test.Spec.Steps[i])) > 0 }
	if height == steps[i].FromHeight || hasFaults(i) {
		return c[height] - c[steps[i].FromHeight]
	}

	for i--; i >= 0; i-- {
		if hasFaults(i) || steps[i].Height > steps[i].FromHeight {
			return c[height] - c[steps[i].Height]
		}
	}
	return c[height]
}

func checkTransfers(t *testing.T, o Options) {
	test, errs := nettest.New(o.Test)
	n, err := newNetwork(o)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	counts := transferCounts{}
	n.OnCommit(func(b *types.Block) {
		n.accountForBlock(b)

		height := int64(b.Header.Height)
		total := counts[height-1]
		for _, r := range b.Records {
			if r.Type == types.Transfer && r.Sender != types.Genesis {
				total++
			}
		}
		counts[height] = total
	})

	status := &o.Test.Status
	checkVariable := func(m nettest.Moment) {
		got, isKnown := m.Values["load.committed"].(int64)
		if most := counts.ofStep(o.Test, len(status.Steps)-1, m.Height); isKnown && got > most {
			t.Errorf("step %q: at height %d, load.committed is %d, want at most %d", m.Step, m.Height, got, most)
		}
	}
	err = n.run(t.Context(), o, func(status *v1alpha1.PosTestStatus, observation nettest.Observation) nettest.Orders {
		observation.Trace = checkVariable
		return test.Update(status, observation)
	})
	if err != nil || len(status.Steps) == 0 {
		t.Fatalf("the test has not run: %v, %+v", err, status.Conditions)
	}

	for i, s := range status.Steps {
		if want := counts.ofStep(o.Test, i, s.Height); s.Load.Committed != want {
			t.Errorf("step %q, height %d to %d: %d transfers, want %d", s.Name, s.FromHeight, s.Height, s.Load.Committed, want)
		}
	}

	var sum int64
	for _, sample := range status.Timeline {
		if sum += sample.Committed; sum != counts[sample.Height] {
			t.Fatalf("the timeline has %d transfers up to height %d, want %d", sum, sample.Height, counts[sample.Height])
		}
	}
}

// One validator sends no message, so all of its latency would be the wait of the generator.
func TestTransfersAreSentWhenTheyAreDue(t *testing.T) {
	t.Parallel()

	const network = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: alice, stake: 1}], builder: {when: "pool.size >= 1"}, consensus: {minBlockInterval: 0s},
  faucet: {enabled: true}}}`

	for _, rate := range []int32{1, 7, 60} {
		n, err := manifest.Read("net", strings.NewReader(network))
		if err != nil {
			t.Fatal(err)
		}

		test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Load: &v1alpha1.TestLoad{Rate: rate}}}
		test.Spec.Steps = []v1alpha1.TestStep{{Name: "measure", For: metav1.Duration{Duration: 3 * time.Second}}}
		if err := Run(t.Context(), Options{Network: n, Test: test, Seed: uint64(rate)}); err != nil {
			t.Fatal(err)
		}

		if load := test.Status.Steps[0].Load; load.Committed < 2*int64(rate) || load.P99.Duration > 3*time.Millisecond {
			t.Errorf("at %d per second: %d transfers with a p99 of %v", rate, load.Committed, load.P99)
		}
	}
}
