package manifest

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
)

// StepEdit is the effect of a step that has the field apply.
type StepEdit struct {
	Step          string
	Before, After *v1alpha1.PosNetwork
}

// StepEdits merges the edits of a test into its network, one after the other. If an edit is invalid, it returns the earlier
// ones with the error.
func StepEdits(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) (edits []StepEdit, err error) {
	for _, s := range t.Spec.Steps {
		if s.Apply == nil {
			continue
		}

		edited, err := Merge(n, s.Apply.Raw)
		if err != nil {
			return edits, fmt.Errorf("step %q: apply%w", s.Name, err)
		}
		edits = append(edits, StepEdit{Step: s.Name, Before: n, After: edited})
		n = edited
	}

	return edits, nil
}

// NetworkVersions returns a network, and the result of each of its StepEdits.
func NetworkVersions(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) ([]*v1alpha1.PosNetwork, error) {
	edits, err := StepEdits(n, t)

	versions := []*v1alpha1.PosNetwork{n}
	for _, e := range edits {
		versions = append(versions, e.After)
	}
	return versions, err
}
