package manifest

import "github.com/posnet/posnet/api/v1alpha1"

// unusedImages returns a notice for each validator with an image of its own. Without it, a canary would seem to run.
func (e entry) unusedImages() (notices []string) {
	n, isNetwork := e.value.(*v1alpha1.PosNetwork)
	if !isNetwork {
		return nil
	}

	for _, v := range n.Spec.Validators {
		if v.Image != "" {
			notices = append(notices, notice("%s: the image of validator %s is ignored: only a cluster runs images; "+
				"to run another program here, use --node NAME=PATH", e.place(), v.Name))
		}
	}
	return notices
}
