package simnet

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// moment is one at which a test has evaluated its expressions, with the time of the observation that brought it.
type moment struct {
	nettest.Moment
	observed time.Time
}

const fourValidators = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  validators: [{name: a, stake: 3000}, {name: b, stake: 2700}, {name: c, stake: 2300}, {name: d, stake: 2000}]
  builder: {when: "true"}
  faucet: {enabled: false}
  consensus: {minBlockInterval: 700ms, proposeTimeout: 1s}
`

// In random tests, each variable has the true value whenever expressions are evaluated, and no block is left out.
func TestVariablesAreTrue(t *testing.T) {
	const penalties = "  staking: {epochBlocks: 5, downtime: {windowBlocks: 4, slashPercent: 1, jailBlocks: 1}}"

	for name, tt := range map[string]struct {
		spec   string
		wanted []string // must not stay zero in all seeds
	}{
		"plain":   {fourValidators, []string{"exits", "missed", "maxRound", "restarts"}},
		"staking": {fourValidators + penalties, []string{"exits", "jailed", "burned"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			n, err := manifest.Read(name, strings.NewReader(tt.spec))
			if err != nil {
				t.Fatal(err)
			}

			seen := map[string]bool{}
			for seed := range suitetest.ByTier[uint64](t, 1, 30) {
				interval := []time.Duration{3 * time.Second, 0}[seed%2]
				o := Options{Network: n, Test: randomTestWithRollout(n, seed), Seed: seed, PollInterval: interval}
				if _, err := compareWithTruth(t, o, seen); err != nil {
					t.Errorf("seed %d: %v", seed, err)
				}
			}

			for _, variable := range tt.wanted {
				if !seen[variable] {
					t.Errorf("no seed has %s", variable)
				}
			}
		})
	}
}

// randomTestWithRollout adds a step during which nodes exit. A stop precedes the start of its step.
func randomTestWithRollout(n *v1alpha1.PosNetwork, seed uint64) *v1alpha1.PosTest {
	rollout := v1alpha1.TestStep{
		Name: "rollout", Until: "true", Apply: &runtime.RawExtension{Raw: []byte(`{"builder": {"maxRecords": 9999}}`)},
	}
	rollout.For.Duration = 5 * time.Minute

	test := RandomTest(n, seed)
	test.Spec.Steps = slices.Insert(test.Spec.Steps, 0, rollout)

	return test
}

// compareWithTruth runs a test, and returns the first difference. It adds the variables that were not zero to seen.
func compareWithTruth(t *testing.T, o Options, seen map[string]bool) (*truth, error) {
	test, errs := nettest.New(o.Test)
	n, err := newNetwork(o)
	if err != nil || len(errs) > 0 {
		t.Fatal(err, errs)
	}

	tr := watchTruth(t, n)
	moments := map[string][]moment{}
	err = n.run(t.Context(), o, func(status *v1alpha1.PosTestStatus, observation nettest.Observation) nettest.Orders {
		tr.observe(observation)
		observation.Trace = func(m nettest.Moment) {
			moments[m.Step] = append(moments[m.Step], moment{m, observation.Time})
			noteValues(m, seen)
		}

		return test.Update(status, observation)
	})

	status := &o.Test.Status
	if err != nil || status.Verdict != v1alpha1.VerdictPassed {
		return tr, fmt.Errorf("%v, %+v", err, meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionFinished))
	}

	for i := range o.Test.Spec.Steps {
		step := &o.Test.Spec.Steps[i]
		if err := tr.checkStep(step, &status.Steps[i], moments[step.Name]); err != nil {
			return tr, fmt.Errorf("step %q: %w", step.Name, err)
		}
	}

	return tr, nil
}

func noteValues(m nettest.Moment, seen map[string]bool) {
	for name, value := range m.Values {
		text := fmt.Sprint(value)
		seen[name] = seen[name] || strings.ContainsAny(text, "123456789") || strings.Contains(text, "true")
	}

	seen["exits"] = seen["exits"] || m.Values["onlineStake"] != nil && m.Values["lag"] == nil
}

func (tr *truth) checkStep(step *v1alpha1.TestStep, s *v1alpha1.TestStepStatus, moments []moment) error {
	// A block that was committed before the faults took effect must not count, and only the next can have votes.
	committed := int64(slices.IndexFunc(tr.blocks, func(b trueBlock) bool { return b.time.After(s.StartTime.Time) })) - 1
	hasFaults := len(testfault.Of(step)) > 0
	if base := s.FromHeight + s.InFlight; committed >= 0 && (base > committed+1 || hasFaults && base < committed) {
		return fmt.Errorf("it counts the blocks after %d, and started at height %d", base, committed)
	}

	for height := s.FromHeight + 1; height <= s.Height; height++ {
		i := slices.IndexFunc(moments, func(m moment) bool { return m.Height == height })
		if i < 0 {
			return fmt.Errorf("height %d has no moment", height)
		}

		b := tr.blocks[height]
		if late := moments[i].Time.Sub(b.time); late < -precision || late > b.spread {
			return fmt.Errorf("block %d is seen %v after its commit, and took %v to spread", height, late, b.spread)
		}
	}

	for _, m := range moments {
		err := tr.checkChain(m)
		if m.Time.After(s.StartTime.Time) {
			err = errors.Join(err, tr.checkCounters(s, m), tr.checkProcesses(step, m))
		}
		if err != nil {
			return fmt.Errorf("at height %d, after %v: %w", m.Height, m.Time.Sub(s.StartTime.Time), err)
		}
	}

	return errors.Join(tr.checkKills(step, moments), tr.checkLoad(step, s, moments))
}

// checkKills requires that the expressions of a step have seen each node down that it kills.
func (tr *truth) checkKills(step *v1alpha1.TestStep, moments []moment) error {
	for _, name := range slices.Concat(step.Stop, step.Wipe) {
		showsOutage := func(m moment) bool {
			heights, isPolled := m.Values["heights"].(map[string]int64)
			isDown := !tr.processesAt(m.Time)[0].isUp[name]

			return isPolled && isDown && (heights[name] == 0 || slices.Contains(step.Stop, name))
		}
		if !slices.ContainsFunc(moments, showsOutage) {
			return fmt.Errorf("no moment shows the outage of %s", name)
		}
	}

	return nil
}

// checkLoad requires that faults which hold up transfers count only the blocks that were built under them.
func (tr *truth) checkLoad(step *v1alpha1.TestStep, s *v1alpha1.TestStepStatus, moments []moment) error {
	for _, m := range moments {
		got, isKnown := m.Values["load.committed"].(int64)
		if !isKnown || len(testfault.Of(step)) == 0 {
			continue
		}

		if len(step.Censor) == 0 && m.Values["onlineStake"].(float64) > 2.0/3 {
			continue // a later block would have had the transfers of one in flight
		}

		var low, high int64
		for _, b := range tr.blocks[s.FromHeight+s.InFlight+1:] {
			if b.time.After(m.observed) || slices.Contains(step.Censor, b.winner) {
				continue
			}

			high += b.records
			if b.time.Add(b.spread).Before(m.observed) {
				low += b.records
			}
		}
		if got < low || got > high {
			return fmt.Errorf("at height %d, load.committed is %d, want %d to %d", m.Height, got, low, high)
		}
	}

	return nil
}

func (m moment) compare(variable string, want any) error {
	if got := m.Values[variable]; !reflect.DeepEqual(got, want) {
		return fmt.Errorf("%s is %v, want %v", variable, got, want)
	}

	return nil
}

func (tr *truth) checkChain(m moment) error {
	b := tr.blocks[m.Height]
	err := errors.Join(m.compare("height", m.Height), m.compare("stake", b.stake))
	if b.jailed == nil {
		return err
	}

	return errors.Join(err,
		m.compare("jailed", b.jailed), m.compare("banned", b.banned),
		m.compare("slashed", b.slashed), m.compare("burned", b.burned))
}

func (tr *truth) checkCounters(s *v1alpha1.TestStepStatus, m moment) error {
	counted := tr.blocks[min(s.FromHeight+s.InFlight, m.Height)+1 : m.Height+1]
	won, missed := tr.zeros(), tr.zeros()
	for _, b := range counted {
		won[b.winner]++
		for _, name := range b.missed {
			missed[name]++
		}
	}
	err := errors.Join(m.compare("blocks", int64(len(counted))), m.compare("won", won), m.compare("missed", missed))

	low, high := tr.maxRound(s, m.Height, m.observed)
	if got := m.Values["maxRound"].(int64); got < low || got > high {
		err = errors.Join(err, fmt.Errorf("maxRound is %d, want %d to %d", got, low, high))
	}

	want, tolerance := tr.maxBlockTime(s, m.Moment)
	if got := m.Values["maxBlockTime"].(time.Duration); (got - want).Abs() > tolerance {
		err = errors.Join(err, fmt.Errorf("maxBlockTime is %v, want %v ± %v", got, want, tolerance))
	}

	return err
}

// checkProcesses checks the variables that a moment has of them.
func (tr *truth) checkProcesses(step *v1alpha1.TestStep, m moment) (err error) {
	for _, p := range tr.processesAt(m.Time) {
		err = nil
		if m.Values["restarts"] != nil {
			err = m.compare("restarts", p.restarts)
		}
		if m.Values["onlineStake"] != nil {
			err = errors.Join(err, m.compare("onlineStake", p.onlineStake(step, tr.blocks[m.Height].stake)))
		}

		if err == nil {
			break
		}
	}

	return err
}
