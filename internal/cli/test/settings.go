package test

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
)

// settings are the changes that the command line makes to the networks and tests of the files. Each combination of --vary has
// its own copy.
type settings struct {
	specs []string // of --spec
	steps []string // of --step
	loads []string // of --load

	rate       int
	hasRate    bool
	latency    time.Duration
	hasLatency bool

	program string // the value of that factor, if the experiment has it

	specEdits local.SpecEdits // of the user's --spec

	// The paths of a combination in the spec of a network are one more edit. Its text is the last of specs.
	paths     []manifest.Setting
	pathsEdit []byte
}

// maxTestRate is that of spec.load.rate.
const maxTestRate = 10_000

func isValidRate(rate int) bool { return rate >= 1 && rate <= maxTestRate }

// maxLatency limits --latency, as it does the delay of a step.
const maxLatency = 10 * time.Second

func isValidLatency(latency time.Duration) bool { return latency >= 0 && latency <= maxLatency }

// addFlags adds those of all drivers. --latency belongs to the simulator.
func (s *settings) addFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&s.specs, "spec", nil,
		"settings to merge into the spec of each network, in YAML or JSON; can be repeated")
	flags.StringArrayVar(&s.steps, "step", nil,
		"NAME.FIELD=VALUE: replace a field of the step with this name in each test, such as slow.delay.by=50ms; can be repeated")
	flags.IntVar(&s.rate, "rate", 0, "transfers per second of the load, instead of spec.load.rate of each test")
	flags.StringArrayVar(&s.loads, "load", nil,
		"FIELD=VALUE: replace a field of spec.load in each test, such as dataBytes=1000; can be repeated")
}

// parse validates the values of the flags, and warns about doubtful spellings.
func (s *settings) parse(flags *pflag.FlagSet, errs io.Writer) (err error) {
	s.hasRate = flags.Changed("rate")
	s.hasLatency = flags.Changed("latency")

	switch {
	case s.hasRate && !isValidRate(s.rate):
		return usage.Errorf("--rate %d is invalid: must be from 1 to %d", s.rate, maxTestRate)
	case s.hasLatency && !isValidLatency(s.latency):
		return usage.Errorf("--latency %v is invalid: must be from 0 to %v", s.latency, maxLatency)
	}
	if text, isFound := findMissingValue(s.steps); isFound {
		return usage.Errorf("--step %.200q is invalid: write NAME.FIELD=VALUE, such as slow.delay.by=50ms", text)
	}
	if text, isFound := findMissingValue(s.loads); isFound {
		return usage.Errorf("--load %.200q is invalid: write FIELD=VALUE, such as dataBytes=1000", text)
	}

	s.specEdits, err = local.ParseSpecEdits(s.specs, errs)
	return err
}

func findMissingValue(assignments []string) (text string, isFound bool) {
	for _, text := range assignments {
		if _, value, _ := strings.Cut(text, "="); strings.TrimSpace(value) == "" {
			return text, true
		}
	}
	return "", false
}

func splitAssignments(texts []string) (all []manifest.Setting) {
	for _, text := range texts {
		path, value, _ := strings.Cut(text, "=")
		all = append(all, manifest.Setting{Path: path, Value: value})
	}
	return all
}

// args returns the flags with the same settings.
func (s settings) args() (args []string) {
	if s.hasLatency {
		args = append(args, "--latency", s.latency.String())
	}
	if s.hasRate {
		args = append(args, "--rate", strconv.Itoa(s.rate))
	}

	return slices.Concat(args, repeatFlag("--spec", s.specs), repeatFlag("--step", s.steps), repeatFlag("--load", s.loads))
}

// editNetwork applies --spec and the paths of a combination. It precedes all that depends on the network, such as the steps
// of a random test.
func (s settings) editNetwork(n *v1alpha1.PosNetwork) error {
	err := s.specEdits.Apply(n)
	if err == nil && len(s.paths) > 0 {
		err = s.applyPaths(n)
	}
	if err != nil {
		return fmt.Errorf("network %s: %w", n.Name, err)
	}
	return nil
}

// applyPaths refuses the name of an unknown validator. It is probably misspelled, and would add a validator.
func (s settings) applyPaths(n *v1alpha1.PosNetwork) error {
	var names []string
	for _, v := range n.Spec.Validators {
		names = append(names, v.Name)
	}
	for _, path := range s.paths {
		if name, ok := path.Validator(); ok && !slices.Contains(names, name) {
			return fmt.Errorf("spec.validators has no entry %.64q: use %s", name, strings.Join(names, ", "))
		}
	}

	return local.MergeEdit(n, s.pathsEdit)
}

// editTest applies --rate, --load and --step.
func (s settings) editTest(t *v1alpha1.PosTest) error {
	if s.hasRate {
		t.Spec.Load = cmp.Or(t.Spec.Load, &v1alpha1.TestLoad{})
		t.Spec.Load.Rate = int32(s.rate)
	}
	if err := editLoad(t, s.loads); err != nil || len(s.steps) == 0 {
		return err
	}

	if err := manifest.EditSteps(t, splitAssignments(s.steps)); err != nil {
		return usage.Errorf("cannot change a step of test %s: %v", t.Name, err)
	}
	return nil
}

// editLoad applies values of --load to a test. One without a load gets none, unless they have a rate: the command that repeats
// a run has the generator of its test, and also runs the other tests of the files.
func editLoad(t *v1alpha1.PosTest, loads []string) error {
	if hasLoad := t.Spec.Load != nil || slices.ContainsFunc(loads, setsRate); len(loads) == 0 || !hasLoad {
		return nil
	}

	if err := manifest.EditLoad(t, splitAssignments(loads)); err != nil {
		return usage.Errorf("cannot change the load of test %s: %v", t.Name, err)
	}
	return nil
}

func setsRate(load string) bool { return strings.HasPrefix(load, "rate=") }

func setsData(load string) bool { return strings.HasPrefix(load, "dataBytes=") }
