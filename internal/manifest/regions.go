package manifest

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// CheckRegions returns an *Error if the regions of an edited network do not fit together. Merge leaves that open, because
// it can take several edits to give all validators a region.
func CheckRegions(n *v1alpha1.PosNetwork) error { return checkRegions(document.Object{}, n) }

// checkRegions gives each problem its line in the object from which the network was decoded.
func checkRegions(object document.Object, n *v1alpha1.PosNetwork) error {
	v := &validator{object: object}
	for _, e := range topology.CheckRegions(&n.Spec) {
		v.add(e.Field, "%s", speccheck.Describe(e))
	}

	return v.error()
}
