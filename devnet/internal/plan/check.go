package plan

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/controllers/validation"
	"github.com/posnet/posnet/devnet/manifest"
)

// CheckSpec returns the errors for which a cluster rejects a spec that matches its schema.
//
// accepted is the spec with which an existing network has run; nil: the network is new. Its errors are tolerated,
// because releases did not check everything, unless they are in a builder rule that a node would have to compile.
func CheckSpec(source string, spec, accepted *v1alpha1.PosNetworkSpec) error {
	tolerated := map[manifest.Problem]bool{}
	if accepted != nil {
		for _, e := range validation.Spec(accepted, nil) {
			tolerated[newProblem(e)] = true
		}
	}

	usedRules := map[string]bool{}
	for _, v := range topology.Validators(spec) {
		usedRules[v.RuleField] = true
	}

	invalid := &manifest.Error{Source: source}
	for _, e := range validation.Spec(spec, nil) {
		if p := newProblem(e); !tolerated[p] || usedRules[p.Field] {
			invalid.Problems = append(invalid.Problems, p)
		}
	}

	if len(invalid.Problems) > 0 {
		return invalid
	}

	return nil
}

func newProblem(e *field.Error) manifest.Problem {
	if value, hasValue := e.BadValue.(string); hasValue {
		return manifest.Problem{Field: e.Field, Message: fmt.Sprintf("%q is invalid: %s", value, e.Detail)}
	}

	return manifest.Problem{Field: e.Field, Message: e.Detail}
}

// CheckTest returns the errors of a test that can be found before it runs on a new network.
func CheckTest(t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	compiled, errs := testrun.New(t)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}

	if n.Spec.Hibernate || n.Spec.Paused { // in a cluster, a test waits for the user to change this
		return fmt.Errorf("network %s is hibernated or paused: set spec.hibernate and spec.paused to false", n.Name)
	}
	if err := CheckSpec("network "+n.Name, &n.Spec, nil); err != nil {
		return err
	}
	if err := compiled.CheckNetwork(&n.Spec); err != nil {
		return err
	}

	for _, s := range t.Spec.Steps {
		if s.Apply == nil {
			continue
		}

		edited, err := manifest.Merge(n, s.Apply.Raw)
		if err != nil {
			return fmt.Errorf("step %q: apply%w", s.Name, err)
		}
		if err := CheckSpec(fmt.Sprintf("step %q: apply", s.Name), &edited.Spec, nil); err != nil {
			return err
		}
		n = edited
	}

	return nil
}
