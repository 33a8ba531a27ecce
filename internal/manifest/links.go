package manifest

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// CheckRegions returns an *Error if the regions of an edited network do not fit together. Merge leaves that open, because
// it can take several edits to give all validators a region.
func CheckRegions(n *v1alpha1.PosNetwork) error { return checkRegions(document.Object{}, n) }

func checkRegions(object document.Object, n *v1alpha1.PosNetwork) error {
	return locateErrors(object, topology.CheckRegions(&n.Spec))
}

// decodeNetwork is like decode, and also checks the range of the bandwidths, which the schema lacks.
func decodeNetwork(object document.Object, n *v1alpha1.PosNetwork) error {
	if err := decode(object, loadSchema(), n); err != nil {
		return err
	}
	return locateErrors(object, topology.CheckBandwidths(&n.Spec))
}

// locateErrors gives each error its line in the object from which the network was decoded.
func locateErrors(object document.Object, errs field.ErrorList) error {
	v := &validator{object: object}
	for _, e := range errs {
		v.add(e.Field, "%s", speccheck.Describe(e))
	}

	return v.error()
}
