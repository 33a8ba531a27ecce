package testdriver

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// Test is the test that runs on a network now. Its exported methods accept nil, which stands for none.
type Test struct {
	*v1alpha1.PosTest
	compiled *nettest.Test
	orders   nettest.Orders // that follow from the stored status

	loadPod   *corev1.Pod // nil: there is none
	loadError error       // why the load generator cannot be created
}

// IsUnderWay reports whether the test has begun, or has waited for one that had.
func (t *Test) IsUnderWay() bool {
	return t != nil && (hasBegun(t.PosTest) || t.Annotations[v1alpha1.AnnotationQueued] != "")
}

// Stops reports whether a validator must not run.
func (t *Test) Stops(validator string) bool {
	return t != nil && slices.Contains(t.orders.Stop, validator)
}

// Wipes reports whether the volume of a validator is being deleted.
//
// Meanwhile the validator gets no new claim. Any claim that exists is therefore the old one, and a step deletes
// exactly one, however often the operator restarts.
func (t *Test) Wipes(validator string) bool {
	return t != nil && slices.Contains(t.orders.Wipe, validator)
}

// Clone returns a test that LimitStops and Runner.Apply can change without changing t. Both share the PosTest.
func (t *Test) Clone() *Test {
	if t == nil {
		return nil
	}
	return new(*t)
}

// LimitStops withdraws the orders to stop validators that the control loop keeps running.
func (t *Test) LimitStops(stopped []string) {
	if t != nil {
		isRefused := func(name string) bool { return !slices.Contains(stopped, name) }
		t.orders.Stop = slices.DeleteFunc(slices.Clone(t.orders.Stop), isRefused)
	}
}
