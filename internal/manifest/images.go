package manifest

import (
	"encoding/json"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// unusedImages returns a notice for each image that is meant to differ from the others. Without it, a test of a canary
// would pass and seem to have run it.
func (e entry) unusedImages() (notices []string) {
	add := func(owner string) {
		notices = append(notices, notice("%s: the image of %s is ignored: only a cluster runs images; "+
			"to run another program here, use --node NAME=PATH", e.place(), owner))
	}

	switch o := e.value.(type) {
	case *v1alpha1.PosNetwork:
		for _, v := range o.Spec.Validators {
			if hasImage(v) {
				add("validator " + v.Name)
			}
		}

	case *v1alpha1.PosTest:
		for _, step := range o.Spec.Steps {
			var edit v1alpha1.PosNetworkSpec
			isEdit := step.Apply != nil && json.Unmarshal(step.Apply.Raw, &edit) == nil // the test reports the error
			if isEdit && (edit.Image != "" || slices.ContainsFunc(edit.Validators, hasImage)) {
				add("step " + printable.Quote(step.Name, maxQuotedBytes))
			}
		}
	}

	return notices
}

func hasImage(v v1alpha1.Validator) bool { return v.Image != "" }
