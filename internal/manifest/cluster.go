package manifest

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/speccheck"
)

// clusterErrors returns a notice for each value of a network, or of the edits of a test, that only a cluster rejects.
func (o *Objects) clusterErrors(e entry) (notices []string) {
	var errs []string
	switch value := e.value.(type) {
	case *v1alpha1.PosNetwork:
		errs = clusterOnlyErrors(value)

	case *v1alpha1.PosTest:
		for _, n := range o.Networks {
			if n.Name == value.Spec.Network {
				errs = append(errs, clusterOnlyErrorsOfEdits(value, n)...)
			}
		}
	}

	for _, text := range errs {
		notices = append(notices, notice("%s: a cluster would reject %s: %s", e.place(), e.title(), text))
	}
	return notices
}

func clusterOnlyErrors(n *v1alpha1.PosNetwork) (errs []string) {
	for _, e := range speccheck.ForLaptop(&n.Spec).ClusterOnly {
		errs = append(errs, e.Field+": "+speccheck.Describe(e))
	}

	return errs
}

// clusterOnlyErrorsOfEdits returns the errors that the steps of a test add to those of its network.
func clusterOnlyErrorsOfEdits(t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) (errs []string) {
	edits, _ := StepEdits(n, t) // the test reports an invalid one

	for _, e := range edits {
		known := clusterOnlyErrors(e.Before)
		for _, text := range clusterOnlyErrors(e.After) {
			if !slices.Contains(known, text) {
				errs = append(errs, fmt.Sprintf("after step %q, %s", e.Step, text))
			}
		}
	}

	return errs
}
