package shrink

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/node/sim"
)

// maxParts is the most validators of a fault, or fields of an edit, that are tried one by one. Each of many can be
// the one that completes a quorum, and a list of them explains less than the whole.
const maxParts = 6

// change takes one thing away from a simulation.
type change struct {
	text  string                // completes "the test passes"
	apply func(*simnet.Options) // to options with a test and a timing of their own
	parts []change              // smaller ones, which explain more
}

// changesOf returns the changes that could make a violated check hold, the likely ones first. Unlike reductions, they
// never weaken that check.
func changesOf(o simnet.Options, violated *v1alpha1.TestCheck) []change {
	var all []change
	spec := &o.Test.Spec
	for i := range slices.Backward(spec.Steps[:min(len(spec.Steps), len(o.Test.Status.Steps))]) {
		all = append(all, stepChanges(spec, i, spec.Steps[i].Name == violated.Step)...)
	}

	all = slices.Concat(all, timingChanges(*o.Timing), settingChanges(o.Network))
	if spec.Load != nil {
		all = append(all, change{text: "without the load", apply: func(o *simnet.Options) { o.Test.Spec.Load = nil }})
	}
	return all
}

func stepChanges(spec *v1alpha1.PosTestSpec, i int, hasFailed bool) []change {
	s := &spec.Steps[i]
	if hasFailed {
		return removals(effectsOf(s), i, "")
	}

	all := removals(effectsOf(s), i, fmt.Sprintf(" in step %q", s.Name))
	if len(all) == 0 || len(spec.Steps) == 1 || !needsEffects(spec, i) {
		return all
	}

	// A step that waits for the result of its fault, such as jailed.dave, cannot pass without that fault.
	return []change{{
		text:  fmt.Sprintf("without step %q", s.Name),
		apply: func(o *simnet.Options) { o.Test.Spec.Steps = without(o.Test.Spec.Steps, i) },
		parts: all,
	}}
}

// removals returns a change for each effect of step i that has a name.
func removals(effects []effect, i int, suffix string) []change {
	var all []change
	for _, e := range effects {
		if e.name == "" {
			continue
		}

		c := change{
			text:  "without " + e.name + suffix,
			apply: func(o *simnet.Options) { e.remove(&o.Test.Spec.Steps[i]) },
		}
		if parts := removals(e.parts, i, suffix); len(parts) <= maxParts {
			c.parts = parts
		}
		all = append(all, c)
	}
	return all
}

func timingChanges(t sim.Timing) []change {
	all := []change{{
		text:  fmt.Sprintf("without the network latency of this seed (up to %v)", t.Latency.Round(time.Millisecond)),
		apply: func(o *simnet.Options) { o.Timing.Latency = 0 },
	}}
	if t.IsExact {
		all[0].text = fmt.Sprintf("without the network latency of %v (--latency)", t.Latency)
	}

	if t.LateNotice > 0 {
		all = append(all, change{
			text:  fmt.Sprintf("without this seed's late notice of lost connections (up to %v)", t.LateNotice),
			apply: func(o *simnet.Options) { o.Timing.LateNotice = 0 },
		})
	}
	return all
}

// settingChanges returns a change for each field of a network that has a default, and another value.
func settingChanges(n *v1alpha1.PosNetwork) []change {
	spec, _ := json.Marshal(n.Spec) // it was decoded from JSON

	var all []change
	if topology.HasRegions(&n.Spec) {
		all = append(all, change{text: "without the regions", apply: func(o *simnet.Options) { o.Network = withoutRegions(n) }})
	}

	for _, path := range fieldsOf(spec) {
		// A stake has no default, and one validator alone cannot lose its region.
		if strings.HasSuffix(path, "].stake") || strings.HasSuffix(path, "].region") {
			continue
		}

		changed, err := manifest.Merge(&v1alpha1.PosNetwork{ObjectMeta: n.ObjectMeta}, withoutField(spec, path))
		if err == nil && !equality.Semantic.DeepEqual(changed.Spec, n.Spec) {
			all = append(all, change{
				text:  "with the default of " + path,
				apply: func(o *simnet.Options) { o.Network = changed },
			})
		}
	}
	return all
}

func withoutRegions(n *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	n = n.DeepCopy()
	for i := range n.Spec.Validators {
		n.Spec.Validators[i].Region = ""
	}

	return n
}
