package shrink

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/sim"
)

// One change makes a passing random test fail. The explanation must name it. It may name something else only if the
// failure takes that, too: this test then reads the text as a user would, makes that change, and uses other seeds.
func TestExplanationNamesTheChange(t *testing.T) {
	suitetest.FullOnly(t, "experiments with random tests")

	// The seeds are fixed, because luck can be made rare, but not impossible.
	for _, seed := range suitetest.SeedsFrom(t, 0, 4, 4) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			passing, broken, want := breakRandomTest(t, seed)
			failedStep := testreport.FirstViolation(&broken.Test.Status).Step
			want = strings.TrimSuffix(want, fmt.Sprintf(" in step %q", failedStep))

			e, err := Explain(t.Context(), broken, func(string) {})
			spec, _ := json.Marshal(broken.Test.Spec)
			t.Logf("%s\nwant: %s\ngot: %s\n%s, %v", spec, want, e.Finding(), e.Summary(), err)

			count := max(fewSchedules, e.schedules)
			passes := func(o simnet.Options, from uint64) int { return countPasses(t, o, failedStep, from, count) }
			if !slices.Contains(e.findings, want) && passes(passing, 1) == count && passes(broken, 1) <= count/2 {
				t.Error("the change alone makes half of the schedules fail or more, and is not named")
			}

			for _, other := range slices.DeleteFunc(e.findings, func(f string) bool { return f == want }) {
				const unused = 1000
				changed := passes(follow(t, broken, other, failedStep), unused)
				unchanged := passes(broken, unused)

				t.Logf("%d other schedules pass %s, and otherwise %d", changed, other, unchanged)
				if changed <= unchanged {
					t.Errorf("it is not true that the test passes %s", other)
				}
			}
		})
	}
}

// breakRandomTest returns a simulation that has passed, one that has failed, and the text of their difference.
func breakRandomTest(t *testing.T, seed uint64) (passing, broken simnet.Options, text string) {
	rng := rand.New(rand.NewPCG(seed, 0))
	mutate := []func(*testing.T, *rand.Rand, *simnet.Options) string{addFault, addSetting, addEdit}[seed%3]

	for range 100 {
		if passing = rerun(t, randomSimulation(t, rng)); passing.Test.Status.Verdict != v1alpha1.VerdictPassed {
			continue
		}

		for range 5 {
			broken = clone(passing)
			if text = mutate(t, rng, &broken); text == "" {
				continue
			}
			if broken = rerun(t, broken); broken.Test.Status.Verdict == v1alpha1.VerdictFailed {
				return passing, broken, text
			}
		}
	}

	t.Fatal("no change makes a random test fail")
	return
}

// randomSimulation has harmless settings that could be blamed. Short steps and a small load keep it quick.
func randomSimulation(t *testing.T, rng *rand.Rand) simnet.Options {
	o := load(t, "[]")
	configure(t, &o, `{"validators": [{"name": "carol", "stake": 35}, {"name": "dave", "stake": 30}],
		"ledger": {"blockReward": 0}, "storage": {"keepBlocks": 5000}}`)
	if rng.IntN(3) == 0 {
		configure(t, &o, `{"staking": {"epochBlocks": 5}}`)
	}

	o.Seed = uint64(rng.Uint32())
	o.Timing = ptr.To(sim.TimingOf(o.Seed))
	o.Test = simnet.RandomTest(o.Network, o.Seed)
	o.Test.Spec.Load.Rate = 2
	for i := range o.Test.Spec.Steps {
		s := &o.Test.Spec.Steps[i]
		s.For.Duration = 30 * time.Second
		if s.Until == "" {
			s.For.Duration = 3 * time.Second
		}
	}
	return o
}

func addFault(_ *testing.T, rng *rand.Rand, o *simnet.Options) (text string) {
	s := &o.Test.Spec.Steps[rng.IntN(len(o.Test.Spec.Steps))]
	name := o.Network.Spec.Validators[rng.IntN(4)].Name
	if slices.Contains(testfault.Validators(s, func(*testfault.Kind) bool { return true }), name) {
		return ""
	}

	switch kind := rng.IntN(5); {
	case kind == 0 && s.Delay == nil:
		s.Delay = &v1alpha1.TestDelay{By: metav1.Duration{Duration: 10 * time.Second}, Validators: []string{name}}
		text = "delay of " + name
	case kind == 1:
		s.Cut = []v1alpha1.TestCut{{From: []string{name}}}
		text = "cut from " + name + " to the others"
	case kind == 2:
		s.Withhold = append(s.Withhold, name)
		text = "withholding by " + name
	case kind == 3:
		s.Disconnect = append(s.Disconnect, name)
		text = "disconnect of " + name
	default:
		s.Stop = append(s.Stop, name)
		text = "stop of " + name
	}
	return fmt.Sprintf("without the %s in step %q", text, s.Name)
}

// harmfulSettings are paths with their JSON. The last one has no default, so only an edit uses it.
var harmfulSettings = [][2]string{
	{"consensus.minBlockInterval", `"consensus": {"minBlockInterval": "20s"}`},
	{"consensus.proposeTimeout", `"consensus": {"proposeTimeout": "1m"}`},
	{"builder.when", `"builder": {"when": "pool.size > 5000 || height < 3"}`},
	{"builder.maxRecords", `"builder": {"maxRecords": 1}`},
	{"validators[dave].stake", `"validators": [{"name": "dave", "stake": 100}]`},
}

func addSetting(t *testing.T, rng *rand.Rand, o *simnet.Options) string {
	setting := harmfulSettings[rng.IntN(len(harmfulSettings)-1)]
	configure(t, o, "{"+setting[1]+"}")

	return "with the default of " + setting[0]
}

func addEdit(_ *testing.T, rng *rand.Rand, o *simnet.Options) string {
	s := &o.Test.Spec.Steps[rng.IntN(len(o.Test.Spec.Steps))]
	setting := harmfulSettings[rng.IntN(len(harmfulSettings))]
	s.Apply = &runtime.RawExtension{Raw: []byte("{" + setting[1] + "}")}

	return fmt.Sprintf("without the edit of %s in step %q", setting[0], s.Name)
}

var faultText = regexp.MustCompile(`^without the (\w{4})\w* (?:of|by) (.+?)(?: in step "(.*)")?$`)

// follow makes the change that a text describes, without the code that wrote the text.
func follow(t *testing.T, o simnet.Options, text, failedStep string) simnet.Options {
	o = clone(o)
	spec := &o.Test.Spec
	path, isSetting := strings.CutPrefix(text, "with the default of ")

	switch match := faultText.FindStringSubmatch(text); {
	case isSetting:
		section, field, _ := strings.Cut(path, ".")
		configure(t, &o, fmt.Sprintf(`{%q: {%q: null}}`, section, field))
	case text == "without the load":
		spec.Load = nil
	case strings.Contains(text, "network latency"):
		o.Timing.Latency = 0
	case strings.Contains(text, "late notice"):
		o.Timing.LateNotice = 0
	case match != nil:
		i := slices.IndexFunc(spec.Steps, func(s step) bool { return s.Name == cmp.Or(match[3], failedStep) })
		removeFault(&spec.Steps[i], match[1], strings.Split(match[2], ", "))
	default:
		spec.Steps = slices.DeleteFunc(spec.Steps, func(s step) bool { return text == fmt.Sprintf("without step %q", s.Name) })
	}
	return o
}

func removeFault(s *step, prefix string, names []string) {
	for _, f := range testfault.Of(s) {
		if !strings.HasPrefix(f.Field, prefix) {
			continue
		}

		for _, list := range f.Lists(s) {
			*list = slices.DeleteFunc(*list, func(name string) bool { return slices.Contains(names, name) })
		}
		if len(names) >= len(f.Validators) {
			f.Remove(s)
		}
	}
	s.Partition = slices.DeleteFunc(s.Partition, func(group []string) bool { return len(group) == 0 })
}

// countPasses returns with how many further seeds all checks of a step hold, or those of the whole test.
func countPasses(t *testing.T, o simnet.Options, step string, from uint64, count int) (passes int) {
	isOpen := func(c v1alpha1.TestCheck) bool { return c.Step == step && c.Result != v1alpha1.CheckHeld }

	o.Seed += from
	for range count {
		if s := rerun(t, o).Test.Status; s.Verdict != "" && !slices.ContainsFunc(s.Checks, isOpen) {
			passes++
		}
		o.Seed++
	}
	return passes
}

func rerun(t *testing.T, o simnet.Options) simnet.Options {
	t.Helper()

	o = clone(o)
	if err := simulate(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	return o
}

func configure(t *testing.T, o *simnet.Options, edit string) {
	t.Helper()

	var err error
	if o.Network, err = manifest.Merge(o.Network, []byte(edit)); err != nil {
		t.Fatal(err)
	}
}
