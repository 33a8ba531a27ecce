package nettest

import (
	"errors"
	"fmt"

	"k8s.io/utils/ptr"
	sigsjson "sigs.k8s.io/json"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

// maxNodes is the limit of a network's schema, which does not apply to the text of an edit.
const maxNodes = 100

// validateEdit returns a mistake in the field apply that is one for every network.
func validateEdit(text []byte) error {
	var edit v1alpha1.PosNetworkSpec
	unknown, err := sigsjson.UnmarshalStrict(text, &edit)
	if err == nil && len(unknown) > 0 {
		err = unknown[0]
	}

	switch {
	case err != nil:
		return fmt.Errorf("not a part of a PosNetwork's spec: %w", err)
	case len(edit.Validators) > maxNodes: // to merge them would take quadratic time
		return fmt.Errorf("validators has %d items: a network must not have more than %d nodes", len(edit.Validators), maxNodes)
	case edit.Hibernate || edit.Paused:
		return errors.New("a test cannot continue on a hibernated or paused network: use stop to stop nodes")
	case edit.Reset != nil:
		return errors.New("a test cannot reset its network: do that before the test")
	case edit.Disruption.AllowDestructiveTests:
		return errors.New("a test cannot set disruption.allowDestructiveTests: set it in the PosNetwork")
	}

	for i, v := range edit.Validators {
		switch replicas := ptr.Deref(v.Replicas, 1); {
		case v.Name == "":
			return fmt.Errorf("validators[%d] has no name", i)
		case v.Stake < 0:
			return fmt.Errorf("validators[%d].stake is %d: it must not be negative", i, v.Stake)
		case replicas < 1 || replicas > maxNodes:
			return fmt.Errorf("validators[%d].replicas is %d: it must be from 1 to %d", i, replicas, maxNodes)
		case v.Builder != nil:
			if err := validateRule(v.Builder.When); err != nil {
				return fmt.Errorf("validators[%d]: %w", i, err)
			}
		}
	}
	if errs := topology.CheckBandwidths(&edit); len(errs) > 0 {
		return errs[0]
	}
	return validateRule(edit.Builder.When)
}

// validateRule accepts an empty text, which leaves the rule as it is.
func validateRule(text string) error {
	if text == "" {
		return nil
	}

	rule, err := blockbuilder.Compile(text)
	if err == nil {
		_, err = probeRule(rule, 1, 2, 1009, 1_000_000_007)
	}
	return err
}

// withDefaults returns a spec that previewEdit can compare with its result. Otherwise, a missing default would count as an edit.
func withDefaults(spec *v1alpha1.PosNetworkSpec) (*v1alpha1.PosNetworkSpec, error) {
	return manifest.Preview(spec, []byte("{}"))
}

// previewEdit returns the spec after a valid edit, unless a running network cannot make that edit. The spec must have its defaults.
func previewEdit(spec *v1alpha1.PosNetworkSpec, text []byte) (*v1alpha1.PosNetworkSpec, error) {
	edited, err := manifest.Preview(spec, text)
	if err != nil {
		return nil, err
	}

	if len(edited.Validators) > maxNodes || len(topology.Validators(edited)) > maxNodes {
		return nil, fmt.Errorf("the network would have more than %d nodes", maxNodes)
	}
	if name, isChanged := topology.ChangedField(spec, edited); isChanged {
		return nil, fmt.Errorf("%s is part of the genesis, and a running network cannot change it", name)
	}
	return edited, nil
}
