package topology

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// leavingEntries returns the entries that the leaving validators would have in the spec.
func leavingEntries(in Input) (entries []v1alpha1.Validator) {
	for _, name := range in.Leaving {
		entry := onlyOverrides(in.LeavingOverrides[name])
		entry.Name = name
		entries = append(entries, entry)
	}

	return entries
}

// overridesByNode returns Node.Overrides of the nodes that have any.
func overridesByNode(in Input) map[string]*v1alpha1.Validator {
	byNode := map[string]*v1alpha1.Validator{}
	for _, entry := range slices.Concat(in.Spec.Validators, leavingEntries(in)) {
		overrides := onlyOverrides(entry)
		if overrides == (v1alpha1.Validator{}) {
			continue
		}

		for _, name := range ValidatorNames(&v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{entry}}) {
			byNode[name] = &overrides
		}
	}

	return byNode
}

func onlyOverrides(v v1alpha1.Validator) v1alpha1.Validator {
	v.Name = ""
	v.Stake = 0
	v.CommissionPercent = 0
	v.Replicas = nil
	v.Bandwidth = FormatBandwidth(bitsPerSecondOf(v)) // 1Gbit and 1000Mbps are the same setting

	return v
}
