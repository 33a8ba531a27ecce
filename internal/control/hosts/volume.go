package hosts

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Volume says where the volume of a validator can be mounted.
type Volume int

// The kinds of volumes.
const (
	UnknownVolume Volume = iota // the driver has not read it
	NoVolume                    // the claim is missing, or not bound yet
	LocalVolume                 // on one host only
	MovableVolume               // on the hosts of a zone, or on all
)

// Pin is the label, or the field with the name, by which a local volume selects its host.
type Pin struct{ Key, Value string }

// Selects reports whether the volume is on a host.
func (p Pin) Selects(h Host) bool {
	value, hasLabel := h.Labels[p.Key]

	return (hasLabel && value == p.Value) || h.Name == p.Value
}

// VolumeOf returns the kind of a volume that was last used on a host. Only a local one has a pin.
func VolumeOf(v *corev1.PersistentVolume, host string) (Volume, Pin) {
	affinity := v.Spec.NodeAffinity
	if affinity == nil && v.Spec.HostPath != nil { // as on minikube: a pod on another host would get an empty directory
		return LocalVolume, Pin{Key: metav1.ObjectNameField, Value: host}
	}
	if affinity == nil || affinity.Required == nil || len(affinity.Required.NodeSelectorTerms) != 1 {
		return MovableVolume, Pin{}
	}

	// Drivers such as TopoLVM and OpenEBS put the name of the host in a label of their own.
	namesOneHost := func(r corev1.NodeSelectorRequirement) bool {
		if r.Operator != corev1.NodeSelectorOpIn || len(r.Values) != 1 {
			return false
		}
		return r.Key == corev1.LabelHostname || r.Key == metav1.ObjectNameField || r.Values[0] == host
	}

	term := affinity.Required.NodeSelectorTerms[0]
	for _, r := range slices.Concat(term.MatchExpressions, term.MatchFields) {
		if namesOneHost(r) {
			return LocalVolume, Pin{Key: r.Key, Value: r.Values[0]}
		}
	}
	return MovableVolume, Pin{}
}
