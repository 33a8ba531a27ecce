// Package lifecycle decides when the operator deletes the data of a network, stops its pods, and starts a pod with a
// key. It is pure: the reconciler reads the cluster, and carries out the results.
package lifecycle

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// Cluster is what exists of one network. No function of this package modifies it.
type Cluster struct {
	Network *v1alpha1.PosNetwork
	Objects []resources.Object // with the labels of the network, except pods

	// By validator.
	StatefulSets map[string]*appsv1.StatefulSet
	Pods         map[string]*corev1.Pod
	Claims       map[string]*corev1.PersistentVolumeClaim
}

// Except returns the objects that are not among the given ones, by name. A user's copy of an object is never included.
func (c Cluster) Except(objects []resources.Object) []resources.Object {
	type ref struct {
		kind reflect.Type
		name string
	}
	excluded := map[ref]bool{}
	for _, o := range objects {
		excluded[ref{reflect.TypeOf(o), o.GetName()}] = true
	}

	var out []resources.Object
	for _, o := range c.Objects {
		if !excluded[ref{reflect.TypeOf(o), o.GetName()}] && hasExpectedName(c.Network.Name, o) {
			out = append(out, o)
		}
	}
	slices.SortFunc(out, compareNames)

	return out
}

// compareNames also orders objects of the same name, such as a StatefulSet and its budget.
func compareNames(a, b resources.Object) int {
	return cmp.Or(strings.Compare(a.GetName(), b.GetName()), strings.Compare(reflect.TypeOf(a).String(), reflect.TypeOf(b).String()))
}
