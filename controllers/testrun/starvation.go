package testrun

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

const (
	// starvedTimeout is how long a ready network must have had no block before its rules are blamed.
	starvedTimeout = time.Minute
	// hugePool has more records than a node admits.
	hugePool = 1_000_000
)

// sampledAges end with a huge one, because a chain may have been idle long before the test.
var sampledAges = []time.Duration{0, starvedTimeout, startTimeout / 2, startTimeout, 365 * 24 * time.Hour}

// isStarved reports whether a network has long been idle, and no rule holds for a sample of larger and older pools.
// The network must have a true condition Ready.
func isStarved(o *Observation, lastBlock time.Time) bool {
	ready := meta.FindStatusCondition(o.Network.Status.Conditions, v1alpha1.ConditionReady)
	pause := min(o.Time.Sub(lastBlock), o.Time.Sub(ready.LastTransitionTime.Time))
	if pause <= starvedTimeout {
		return false
	}

	for _, v := range topology.Validators(&o.Network.Spec) {
		status := o.Nodes[v.Name].Status
		if status == nil || mayHoldLater(v.Builder.When, status.Height+1, status.PoolSize) {
			return false
		}
	}
	return true
}

// mayHoldLater reports whether a rule may ask for a block while a pool of some size grows and ages.
func mayHoldLater(text string, height uint64, poolSize int) bool {
	rule, err := blockbuilder.Compile(text)
	if err != nil || blockbuilder.IsManual(text) {
		return true
	}

	for size := max(poolSize, 0); size <= hugePool; size += max(1, size/10) {
		for _, age := range sampledAges {
			in := blockbuilder.Inputs{Height: height, Size: size, Bytes: size * transferBytes, Span: age, Age: age, Idle: age}
			if isTrue, err := rule.Eval(in); err == nil && isTrue {
				return true
			}
		}
	}
	return false
}
