package speccheck

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// This file decides which errors of a spec matter without a cluster. A stored network may have a manifest that only a
// cluster rejects, so a laptop warns about these errors instead of rejecting them.

// LaptopErrors are those for which a cluster rejects a spec that matches its schema.
type LaptopErrors struct {
	Settings    field.ErrorList // of regions, of bandwidths, and of builder rules that a node would have to compile
	Accounts    field.ErrorList // they prevent a new genesis; that of protocol version 0 can have such accounts
	ClusterOnly field.ErrorList // of fields without effect on a laptop, such as the size of a volume
}

// ForLaptop returns the errors of a spec with defaults.
func ForLaptop(spec *v1alpha1.PosNetworkSpec) (errs LaptopErrors) {
	usedRules := map[string]bool{}
	for _, v := range topology.Validators(spec) {
		usedRules[v.RuleField] = true
	}

	for _, e := range Spec(spec, nil) {
		switch isOfRegions := strings.HasPrefix(e.Field, "spec.regions") || strings.HasSuffix(e.Field, "].region"); {
		case usedRules[e.Field], isOfRegions, strings.HasSuffix(e.Field, "].bandwidth"):
			errs.Settings = append(errs.Settings, e)
		case strings.HasPrefix(e.Field, "spec.ledger.accounts"):
			errs.Accounts = append(errs.Accounts, e)
		default:
			errs.ClusterOnly = append(errs.ClusterOnly, e)
		}
	}

	return errs
}

// Describe returns an error without its field, in the words of the other problems of a manifest.
func Describe(e *field.Error) string {
	if value, hasValue := e.BadValue.(string); hasValue {
		return fmt.Sprintf("%q is invalid: %s", value, e.Detail)
	}

	return e.Detail
}
