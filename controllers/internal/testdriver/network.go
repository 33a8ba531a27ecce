package testdriver

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
)

// Network is what one reconcile knows of a network. Its objects are from the cache, and must not be modified.
type Network struct {
	PosNetwork *v1alpha1.PosNetwork
	Test       *Test                 // the result of Select; nil: none runs
	Polled     *nodemonitor.Snapshot // empty before the first poll
	Now        time.Time             // not before the poll

	// By validator.
	StatefulSets map[string]*appsv1.StatefulSet
	Pods         map[string]*corev1.Pod
	Claims       map[string]*corev1.PersistentVolumeClaim

	FaultStops []string // validators that Faults stop, as far as the control loop allows it

	NotCaughtUp []string // the names of nodes
	IsInvalid   bool     // the spec has errors

	// IsAccepted reports whether an error of a spec does not count for this network.
	IsAccepted func(*field.Error) bool
}

// StatusInput returns the observation from which the status of a network follows at a time.
type StatusInput func(time.Time) conditions.Observation
