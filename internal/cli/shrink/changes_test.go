package shrink

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/sim"
)

// inOrder returns changes as a search tries them: each after its parts.
func inOrder(changes []change) (all []change) {
	for _, c := range changes {
		all = append(append(all, inOrder(c.parts)...), c)
	}
	return all
}

func textsOf(changes []change) (texts []string) {
	for _, c := range inOrder(changes) {
		texts = append(texts, c.text)
	}
	return texts
}

func applied(o simnet.Options, c change) simnet.Options {
	o = clone(o)
	c.apply(&o)

	return o
}

func TestChangesOfTheFailedStep(t *testing.T) {
	const toBob, toCarol = "{account: dev0, validator: bob}", "{account: dev1, validator: carol}"

	// Each change has a text, and the step that remains.
	for fields, want := range map[string][][2]string{
		"until: lag < 2": nil,
		"stop: [a], equivocate: [b]": {
			{"the stop of a", "equivocate: [b]"},
			{"the equivocation by b", "stop: [a]"},
		},
		"censor: [a, b]": {
			{"the censorship by a", "censor: [b]"},
			{"the censorship by b", "censor: [a]"},
			{"the censorship by a, b", ""},
		},
		"delay: {by: 1s}": {{"the delay of all messages", ""}},
		"partition: [[a], [b]]": {
			{"the partition of a", "partition: [[b]]"},
			{"the partition of b", "partition: [[a]]"},
			{"the partition of a, b", ""},
		},
		"cut: [{from: [a, b]}, {from: [c], to: [d]}]": {
			{"the cut from a, b to the others", "cut: [{from: [c], to: [d]}]"},
			{"the cut from c to d", "cut: [{from: [a, b]}]"},
			{"the cut from a, b to the others, and from c to d", ""},
		},
		"apply: {}":             {{"the edit", ""}},
		"apply: {paused: true}": {{"the edit of paused", ""}},
		"apply: {image: x, paused: true}": {
			{"the edit of image", "apply: {paused: true}"},
			{"the edit of paused", "apply: {image: x}"},
			{"the edit of image, paused", ""},
		},
		"delegate: [" + toBob + ", " + toCarol + "]": {
			{"the delegation of dev0 to bob", "delegate: [" + toCarol + "]"},
			{"the delegation of dev1 to carol", "delegate: [" + toBob + "]"},
		},
		"undelegate: [" + toBob + ", " + toCarol + "]": {
			{"the undelegation of dev0 from bob", "undelegate: [" + toCarol + "]"},
			{"the undelegation of dev1 from carol", "undelegate: [" + toBob + "]"},
		},
	} {
		t.Run(fields, func(t *testing.T) {
			o := simnet.Options{Test: parse[v1alpha1.PosTest](t, "spec: {steps: [{}, {"+fields+"}]}")}
			changes := stepChanges(&o.Test.Spec, 1, true)
			if len(inOrder(changes)) != len(want) {
				t.Fatalf("got %q, want %q", textsOf(changes), want)
			}

			for i, c := range inOrder(changes) {
				if c.text != "without "+want[i][0] {
					t.Errorf("got %q, want it without %s", c.text, want[i][0])
				}
				wantSpec(t, &applied(o, c).Test.Spec, "steps: [{}, {"+want[i][1]+"}]")
			}
		})
	}
}

func TestAtMostSixValidatorsAreTriedOneByOne(t *testing.T) {
	for names, want := range map[string]int{"a, b, c, d, e, f": 6, "a, b, c, d, e, f, g": 0} {
		changes := stepChanges(parseSpec(t, "steps: [{stop: ["+names+"]}]"), 0, true)
		if len(changes) != 1 || len(changes[0].parts) != want {
			t.Errorf("got %q, want one change with %d parts", textsOf(changes), want)
		}
	}
}

func TestOtherStepGoesAsAWholeIfItNeedsItsFault(t *testing.T) {
	const fault = `without the stop of bob in step "a"`

	for name, tt := range map[string]struct {
		steps string
		want  []string
	}{
		"it waits for the result": {"{name: a, stop: [bob], until: jailed.bob}, {name: b}", []string{fault, `without step "a"`}},
		"it waits for blocks":     {"{name: a, stop: [bob], until: blocks > 2}, {name: b}", []string{fault}},
		"it is the only step":     {"{name: a, stop: [bob], until: jailed.bob}", []string{fault}},
		"it has no fault":         {"{name: a, until: jailed.bob}, {name: b}", nil},
	} {
		o := simnet.Options{Test: parse[v1alpha1.PosTest](t, "spec: {steps: ["+tt.steps+"]}")}
		changes := stepChanges(&o.Test.Spec, 0, false)

		if got := textsOf(changes); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
		if len(tt.want) == 2 {
			wantSpec(t, &applied(o, changes[0]).Test.Spec, "steps: [{name: b}]")
		}
	}
}

func TestLikelyChangesComeFirst(t *testing.T) {
	o := load(t, "[{name: a, stop: [alice]}, {name: b, stop: [bob]}, {name: unreached, stop: [carol]}]\n  load: {rate: 1}")
	o.Test.Status.Steps = []v1alpha1.TestStepStatus{{Name: "a"}, {Name: "b"}}
	o.Timing = &sim.Timing{Latency: 36200 * time.Microsecond, LateNotice: 3 * time.Second}

	changes := changesOf(o, &v1alpha1.TestCheck{Step: "b"})
	want := []string{
		"without the stop of bob",
		`without the stop of alice in step "a"`,
		"without the network latency of this seed (up to 36ms)",
		"without this seed's late notice of lost connections (up to 3s)",
		"with the default of builder.when", // the only setting that differs from its default
		"without the load",
	}
	if got := textsOf(changes); !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}

	if got := *applied(o, changes[2]).Timing; got != (sim.Timing{LateNotice: 3 * time.Second}) {
		t.Errorf("without the latency, the timing is %+v", got)
	}
	if got := *applied(o, changes[3]).Timing; got != (sim.Timing{Latency: 36200 * time.Microsecond}) {
		t.Errorf("without the late notice, the timing is %+v", got)
	}
	if got := applied(o, changes[4]).Network.Spec.Builder; got.When == o.Network.Spec.Builder.When {
		t.Errorf("the builder stays %+v", got)
	}
	if applied(o, changes[5]).Test.Spec.Load != nil {
		t.Error("the load stays")
	}
}

func TestPromptNoticeCannotBeRemoved(t *testing.T) {
	if got := textsOf(timingChanges(sim.Timing{Latency: time.Second})); len(got) != 1 {
		t.Errorf("got %q, want only the latency", got)
	}
}

func TestSettingsOfEachValidatorHaveDefaults(t *testing.T) {
	o := load(t, "[]")
	configure(t, &o, `{"builder": null, "validators": [{"name": "carol", "builder": {"when": "false"}}]}`)

	want := []string{"with the default of validators[carol].builder.when"}
	if got := textsOf(settingChanges(o.Network)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRegionsAreRemovedTogether(t *testing.T) {
	o := load(t, "[]")
	configure(t, &o, `{"builder": null}`)
	for i := range o.Network.Spec.Validators {
		o.Network.Spec.Validators[i].Region = "japan"
	}

	changes := settingChanges(o.Network)
	if len(changes) != 1 {
		t.Fatalf("got %q, want one change", textsOf(changes))
	}

	changed := applied(o, changes[0]).Network
	if topology.HasRegions(&changed.Spec) || !topology.HasRegions(&o.Network.Spec) {
		t.Errorf("the change gives %+v, and leaves %+v", changed.Spec.Validators, o.Network.Spec.Validators)
	}
}
