package plan

import (
	"slices"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/converge"
)

// setRevisionsAndReplicas holds each pod that is not on trial at its revision, and scales the stopped ones to zero.
func setRevisionsAndReplicas(d *state.Desired, in converge.State) {
	for _, v := range d.Objects.Validators {
		observed := in.Validators[slices.IndexFunc(in.Validators, func(o converge.Validator) bool {
			return o.Name == v.Name
		})]

		if d.Actions.Holds(observed) {
			d.Held = append(d.Held, v.Name)
		}
		if !slices.Contains(d.Actions.Trial, v.Name) {
			resources.HoldRevision(v.StatefulSet)
		}
		if slices.Contains(d.Actions.Stop, v.Name) {
			v.StatefulSet.Spec.Replicas = new(int32(0))
		}
	}
}

// keepLiveFields copies from the existing StatefulSets what must change only together with their templates.
func keepLiveFields(d *state.Desired, cluster *state.Cluster) {
	for _, v := range d.Objects.Validators {
		live := cluster.StatefulSets[v.Name]
		if live == nil {
			continue
		}

		resources.KeepRole(v.StatefulSet, live)
		if slices.Contains(d.Held, v.Name) && !resources.HasTemplate(live, v.StatefulSet) {
			resources.KeepOverrides(v.StatefulSet, live)
		}
	}
}
