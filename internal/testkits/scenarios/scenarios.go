// Package scenarios has network tests with known verdicts, for the tests of posnet itself. The drivers for
// simulator, laptop and cluster must all reach these verdicts: make test runs the first, make scenarios-local and make
// scenarios-kind the others. No verdict may change with a poll interval of 50 ms, 500 ms or 3 s. The first tier tries
// one of them per scenario, the second all.
package scenarios

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
)

//go:embed scenarios.yaml
var text []byte

// Scenario is a test with its network and its expected result.
type Scenario struct {
	Name    string           `json:"name"`
	Verdict v1alpha1.Verdict `json:"verdict"`
	// Reason is a regular expression for the messages and the cause of the verdict.
	Reason string `json:"reason"`
	// Mistake says that the test is invalid. It must be refused, or end before its first step.
	Mistake bool `json:"mistake"`
	// Exclusive says that the test needs a new network. All others can run on one, one after another.
	Exclusive bool `json:"-"`
	// NeverStarts says that the test uses up the five minutes in which its network and its load may start.
	NeverStarts bool `json:"neverStarts"`

	Network map[string]any   `json:"network"` // replaces fields of the common spec
	Rate    int              `json:"rate"`    // of the load; 0: none
	Always  string           `json:"always"`  // of the whole test; empty: none
	Steps   []map[string]any `json:"steps"`
}

type table struct {
	Network   map[string]any `json:"network"`
	Scenarios []Scenario     `json:"scenarios"`
}

var load = sync.OnceValue(func() (t table) {
	if err := yaml.UnmarshalStrict(text, &t); err != nil {
		panic("scenarios.yaml: " + err.Error())
	}

	return t
})

// All returns all scenarios.
func All() []Scenario {
	var all []Scenario
	for _, s := range load().Scenarios {
		s.Exclusive = s.Network != nil
		for _, step := range s.Steps {
			s.Exclusive = s.Exclusive || step["apply"] != nil && !s.Mistake
		}
		all = append(all, s)
	}

	return all
}

// Timeout returns how long the tests on kind wait for the verdict. The simulator checks it in virtual time.
func (s Scenario) Timeout() time.Duration {
	if s.NeverStarts {
		return 6 * time.Minute
	}

	return 3 * time.Minute
}

// NetworkJSON returns the manifest of the network.
func (s Scenario) NetworkJSON(name string) []byte {
	spec := maps.Clone(load().Network)
	maps.Copy(spec, s.Network)

	return encode(v1alpha1.Kind, name, spec)
}

// TestJSON returns the manifest of the test.
func (s Scenario) TestJSON(network string) []byte {
	spec := map[string]any{"network": network, "steps": s.Steps}
	if s.Always != "" {
		spec["always"] = s.Always
	}
	if s.Rate > 0 {
		spec["load"] = map[string]any{"rate": s.Rate}
	}

	return encode(v1alpha1.TestKind, s.Name, spec)
}

func encode(kind, name string, spec map[string]any) []byte {
	data, err := json.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": kind, "metadata": map[string]any{"name": name}, "spec": spec,
	})
	if err != nil {
		panic(err) // the values were decoded from JSON
	}

	return data
}

// Check returns an error unless a finished test has the expected verdict, for the expected reason.
func (s Scenario) Check(status *v1alpha1.PosTestStatus) error {
	finished := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionFinished)
	if finished == nil {
		return fmt.Errorf("test %s has not started", s.Name)
	}

	reason := finished.Message + "; " + status.Cause
	for _, step := range status.Steps {
		if step.Verdict == v1alpha1.VerdictPassed && step.Message != "" {
			reason += "; " + step.Message
		}
	}

	if s.Mistake && len(status.Steps) > 0 {
		return fmt.Errorf("the test began in spite of its mistake: %s: %s", status.Verdict, reason)
	}
	for _, c := range status.Checks {
		if status.Verdict == v1alpha1.VerdictPassed && (c.Result != v1alpha1.CheckHeld || c.Evidence == "") {
			return fmt.Errorf("the test passed, but check %s is %s with evidence %q", c.Name, c.Result, c.Evidence)
		}
	}

	return s.compare(status.Verdict, reason)
}

// CheckRefusal returns an error unless the test was rightly refused before it ran.
func (s Scenario) CheckRefusal(refusal error) error {
	if !s.Mistake {
		return fmt.Errorf("a valid test was refused: %w", refusal)
	}

	return s.compare(v1alpha1.VerdictError, refusal.Error())
}

func (s Scenario) compare(verdict v1alpha1.Verdict, reason string) error {
	if verdict != s.Verdict || !regexp.MustCompile(s.Reason).MatchString(reason) {
		return fmt.Errorf("got %s: %s\nwant %s: %s", verdict, reason, s.Verdict, s.Reason)
	}

	return nil
}
