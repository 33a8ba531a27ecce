package manifest

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// testedNetworks are the networks that have a test in their own file. A file with only a network may replace one of
// them. If a file with tests did, the earlier tests would get a verdict on a network that was not written for them.
type testedNetworks []testedNetwork

type testedNetwork struct {
	entry
	spec *v1alpha1.PosNetworkSpec
}

// add takes the tested networks of a file. It fails if an earlier one has the same name and another spec.
func (t *testedNetworks) add(entries []entry, source string) error {
	for _, e := range entries {
		network, isNetwork := e.value.(*v1alpha1.PosNetwork)
		isItsTest := func(other entry) bool {
			test, isTest := other.value.(*v1alpha1.PosTest)
			return isTest && other.source == source && test.Spec.Network == e.name
		}
		if !isNetwork || e.source != source || !slices.ContainsFunc(entries, isItsTest) {
			continue
		}

		for _, earlier := range *t {
			hasSameName := earlier.namespace == e.namespace && earlier.name == e.name
			if hasSameName && !reflect.DeepEqual(earlier.spec, &network.Spec) {
				text := fmt.Sprintf("%s differs from the one in %s, and both have tests: rename one of them", e.title(), earlier.place())
				return &Error{Source: source, Problems: []Problem{{Line: e.line, Message: text}}}
			}
		}
		*t = append(*t, testedNetwork{e, &network.Spec})
	}

	return nil
}
