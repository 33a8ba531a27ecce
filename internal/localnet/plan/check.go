package plan

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/nettest"
)

// CheckSpec returns the errors that keep a new network from running without a cluster. The spec matches its schema.
func CheckSpec(source string, spec *v1alpha1.PosNetworkSpec) error {
	errs := speccheck.ForLaptop(spec)

	return newError(source, append(errs.Settings, errs.Accounts...))
}

// CheckRules is like CheckSpec for a network that may exist. It leaves the accounts to the topology, which knows the genesis.
func CheckRules(source string, spec *v1alpha1.PosNetworkSpec) error {
	return newError(source, speccheck.ForLaptop(spec).Settings)
}

func newError(source string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}

	invalid := &manifest.Error{Source: source}
	for _, e := range errs {
		invalid.Problems = append(invalid.Problems, manifest.Problem{Field: e.Field, Message: speccheck.Describe(e)})
	}
	return invalid
}

// CheckTest returns the errors of a test that can be found before it runs on a new network.
func CheckTest(t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	compiled, errs := nettest.New(t)
	if len(errs) > 0 {
		return errs.ToAggregate()
	}

	if n.Spec.Hibernate || n.Spec.Paused { // in a cluster, a test waits for the user to change this
		return fmt.Errorf("network %s is hibernated or paused: set spec.hibernate and spec.paused to false", n.Name)
	}
	if err := CheckSpec("network "+n.Name, &n.Spec); err != nil {
		return err
	}
	if err := compiled.CheckNetwork(&n.Spec); err != nil {
		return err
	}

	edits, invalidEdit := manifest.StepEdits(n, t)
	for _, e := range edits {
		if err := CheckSpec(fmt.Sprintf("step %q: apply", e.Step), &e.After.Spec); err != nil {
			return err
		}
		if differOnlyInImages(&e.Before.Spec, &e.After.Spec) {
			return fmt.Errorf("step %q: apply changes only images, which only a cluster runs: use kubectl posnet test, "+
				"or remove the edit and run another program with --node NAME=PATH", e.Step)
		}
	}

	return invalidEdit
}

// differOnlyInImages reports whether an edit would have an effect in a cluster, and none here.
func differOnlyInImages(a, b *v1alpha1.PosNetworkSpec) bool {
	return !equality.Semantic.DeepEqual(a, b) && equality.Semantic.DeepEqual(withoutImages(a), withoutImages(b))
}

func withoutImages(spec *v1alpha1.PosNetworkSpec) *v1alpha1.PosNetworkSpec {
	spec = spec.DeepCopy()
	spec.Image = ""
	for i := range spec.Validators {
		spec.Validators[i].Image = ""
	}

	return spec
}
