package successor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/internal/control/hosts"
)

// These are defined by Kubernetes.
const (
	noProvisioner         = "kubernetes.io/no-provisioner"
	annotationDefault     = "storageclass.kubernetes.io/is-default-class"
	annotationBetaDefault = "storageclass.beta.kubernetes.io/is-default-class"
	annotationProvisioner = "volume.kubernetes.io/storage-provisioner"
)

// Supply is where the claims of one storage class get their volumes.
type Supply struct {
	class          string
	hasProvisioner bool
	isStaticClass  bool                          // the class exists, and states that it has no provisioner
	topologies     []corev1.TopologySelectorTerm // that limit the provisioner, if there are any
	bindsAtOnce    bool                          // a claim takes any free volume, wherever its pod could run
	isUnread       bool

	Volumes []corev1.PersistentVolume // of any class; see NeedsVolumes
}

// NewSupply returns the supply of the class with a name. For nil, that is the newest default class.
func NewSupply(name *string, classes []storagev1.StorageClass) Supply {
	classes = slices.DeleteFunc(slices.Clone(classes), func(c storagev1.StorageClass) bool {
		if name != nil {
			return c.Name != *name
		}
		return c.Annotations[annotationDefault] != "true" && c.Annotations[annotationBetaDefault] != "true"
	})
	if len(classes) == 0 { // static volumes need no class object
		return Supply{class: ptr.Deref(name, ""), bindsAtOnce: true}
	}

	class := slices.MaxFunc(classes, func(a, b storagev1.StorageClass) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return Supply{
		class: class.Name, hasProvisioner: class.Provisioner != noProvisioner, topologies: class.AllowedTopologies,
		isStaticClass: class.Provisioner == noProvisioner,
		bindsAtOnce:   ptr.Deref(class.VolumeBindingMode, storagev1.VolumeBindingImmediate) == storagev1.VolumeBindingImmediate,
	}
}

// GuessSupply is for an operator that may not list classes and volumes, or whose list has failed. It relies on
// the provisioner that has served the old claim.
func GuessSupply(name *string, old *corev1.PersistentVolumeClaim) Supply {
	provisioner := old.Annotations[annotationProvisioner]
	keepsClass := name == nil || ptr.Equal(name, old.Spec.StorageClassName)

	return Supply{isUnread: true, hasProvisioner: keepsClass && provisioner != "" && provisioner != noProvisioner}
}

// NeedsVolumes reports whether Volumes can make a difference.
func (s Supply) NeedsVolumes() bool {
	return !s.hasProvisioner || len(s.topologies) > 0 || s.bindsAtOnce
}

// IsFree reports whether any claim could get a volume. A released one keeps the data of its last claim.
func IsFree(v *corev1.PersistentVolume) bool {
	return v.Status.Phase == corev1.VolumeAvailable && v.Spec.ClaimRef == nil && v.DeletionTimestamp.IsZero()
}

func (s Supply) provisionsOn(h hosts.Host) bool {
	includesHost := func(term corev1.TopologySelectorTerm) bool {
		return !slices.ContainsFunc(term.MatchLabelExpressions, func(r corev1.TopologySelectorLabelRequirement) bool {
			return !slices.Contains(r.Values, h.Labels[r.Key])
		})
	}

	return s.hasProvisioner && (len(s.topologies) == 0 || slices.ContainsFunc(s.topologies, includesHost))
}

func (s Supply) serves(claim *corev1.PersistentVolumeClaimSpec, h hosts.Host) bool {
	if s.provisionsOn(h) {
		return true
	}

	return slices.ContainsFunc(s.Volumes, func(v corev1.PersistentVolume) bool { return s.mayBind(&v, claim) && isReachable(&v.Spec, h) })
}

func (s Supply) mayBind(v *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaimSpec) bool {
	return IsFree(v) && v.Spec.StorageClassName == s.class && satisfies(&v.Spec, claim)
}

// findMisplaced returns a free volume that the claim could take, although none of the hosts can mount it.
func (s Supply) findMisplaced(claim *corev1.PersistentVolumeClaimSpec, candidates []hosts.Host) (name string, exists bool) {
	for _, v := range s.Volumes {
		canMount := func(h hosts.Host) bool { return isReachable(&v.Spec, h) }
		if s.bindsAtOnce && s.mayBind(&v, claim) && !slices.ContainsFunc(candidates, canMount) {
			return v.Name, true
		}
	}

	return "", false
}

func satisfies(v *corev1.PersistentVolumeSpec, claim *corev1.PersistentVolumeClaimSpec) bool {
	lacksMode := func(mode corev1.PersistentVolumeAccessMode) bool { return !slices.Contains(v.AccessModes, mode) }
	isLargeEnough := v.Capacity.Storage().Cmp(*claim.Resources.Requests.Storage()) >= 0
	hasFileSystem := ptr.Deref(v.VolumeMode, corev1.PersistentVolumeFilesystem) == corev1.PersistentVolumeFilesystem

	return isLargeEnough && hasFileSystem && !slices.ContainsFunc(claim.AccessModes, lacksMode)
}

func isReachable(v *corev1.PersistentVolumeSpec, h hosts.Host) bool {
	if v.NodeAffinity == nil || v.NodeAffinity.Required == nil {
		return true
	}

	isSelected, _ := nodeaffinity.NewLazyErrorNodeSelector(v.NodeAffinity.Required).Match(asNode(h))
	return isSelected
}

func (s Supply) explain(claim *corev1.PersistentVolumeClaimSpec) hosts.Successor {
	if s.isUnread {
		return hosts.Successor{
			Obstacle: "the operator cannot see whether another host has a volume",
			Remedy:   "let it list StorageClasses and PersistentVolumes",
		}
	}

	return hosts.Successor{
		Obstacle: fmt.Sprintf("the storage class %q has neither a provisioner nor a free volume for another host", s.class),
		Remedy:   fmt.Sprintf("add a PersistentVolume of at least %s", claim.Resources.Requests.Storage()),
	}
}
