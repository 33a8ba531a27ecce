package resources

import (
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// revisionHistoryLimit keeps the previous revision, for comparison.
const revisionHistoryLimit = 1

// statefulSet runs the pod of one validator. Each validator has its own, because the order of a
// rollout depends on stake instead of the ordinal of a pod.
func statefulSet(in Input, node topology.Node, networkID types.Hash) *appsv1.StatefulSet {
	n := in.Network
	replicas := int32(1)
	if n.Spec.Hibernate {
		replicas = 0
	}
	byStake := spreadByStake(in.Genesis.Validators)
	template := podTemplate(in, node, byStake)
	m := meta(n, StatefulSetName(n.Name, node.Name), ValidatorLabels(n.Name, node.Name))
	m.Annotations = map[string]string{
		v1alpha1.AnnotationKey:          node.Keys.Sign.String(),
		v1alpha1.AnnotationVRFKey:       node.Keys.VRF.String(),
		v1alpha1.AnnotationTemplate:     templateHash(&template),
		v1alpha1.AnnotationNetworkID:    networkID.String(),
		v1alpha1.AnnotationDefaultImage: in.Image,
	}
	if node.Overrides != nil {
		m.Annotations[v1alpha1.AnnotationOverrides] = encodeOverrides(node.Overrides)
	}

	// These are not part of the hash, see KeepRole.
	own := in
	own.Network = withOverrides(n, node.Overrides)
	template.Spec.Affinity = affinity(own, append(byStake, spreadByCount(in.Genesis.Validators)...))
	template.Labels[v1alpha1.LabelRole] = in.role(node.Name)

	selector := labels.Merge(podSelector(n.Name), map[string]string{v1alpha1.LabelValidator: node.Name})
	return &appsv1.StatefulSet{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "StatefulSet"},
		ObjectMeta: m,
		Spec: appsv1.StatefulSetSpec{
			Replicas:            &replicas,
			ServiceName:         NodesName(n.Name),
			Selector:            &metav1.LabelSelector{MatchLabels: selector},
			Template:            template,
			PodManagementPolicy: appsv1.ParallelPodManagement,
			UpdateStrategy: appsv1.StatefulSetUpdateStrategy{
				Type:          appsv1.RollingUpdateStatefulSetStrategyType,
				RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: ptr.To(int32(0))},
			},
			RevisionHistoryLimit: ptr.To(int32(revisionHistoryLimit)),
		},
	}
}

// KeepRole sets the role in the desired pod template to that of the live one if nothing else has
// changed, so that a change of the role does not restart the pod. Neither do the preferences for
// placement that the StatefulSet of an earlier release lacks.
func KeepRole(desired, live *appsv1.StatefulSet) {
	if !HasTemplate(live, desired) {
		return
	}
	keepPlacement(&desired.Spec.Template.Spec, &live.Spec.Template.Spec)
	delete(desired.Spec.Template.Labels, v1alpha1.LabelRole)
	if role := live.Spec.Template.Labels[v1alpha1.LabelRole]; role != "" {
		desired.Spec.Template.Labels[v1alpha1.LabelRole] = role
	}
}

// HoldRevision keeps the pod of a StatefulSet at its current revision, even if the pod is deleted:
// Kubernetes does not update pods below the partition.
func HoldRevision(s *appsv1.StatefulSet) {
	s.Spec.UpdateStrategy.RollingUpdate.Partition = ptr.To(int32(1))
}

// HasTemplate reports whether the desired template was applied to a StatefulSet.
func HasTemplate(live, desired *appsv1.StatefulSet) bool {
	return live.Annotations[v1alpha1.AnnotationTemplate] == desired.Annotations[v1alpha1.AnnotationTemplate]
}

// IsHeld reports whether HoldRevision was applied to a StatefulSet.
func IsHeld(live *appsv1.StatefulSet) bool {
	u := live.Spec.UpdateStrategy.RollingUpdate
	return u != nil && u.Partition != nil && *u.Partition > 0
}

// templateHash returns the value of v1alpha1.AnnotationTemplate.
func templateHash(t *corev1.PodTemplateSpec) string {
	text, err := json.Marshal(t)
	if err != nil {
		panic("encode pod template: " + err.Error()) // impossible for this type
	}
	return types.SumHash(text).String()
}

// volumeClaim returns the volume claim of one validator. It is not a template of the StatefulSet,
// because such templates are immutable, and volumes can grow.
func volumeClaim(n *v1alpha1.PosNetwork, node topology.Node) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"},
		ObjectMeta: retainedMeta(n, ClaimName(n.Name, node.Name), ValidatorLabels(n.Name, node.Name)),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: n.Spec.Storage.StorageClassName,
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: node.VolumeSize},
			},
		},
	}
}

// KeepSize sets the size of the desired claim to that of the live one if that is larger: volumes
// cannot shrink.
func KeepSize(desired, live *corev1.PersistentVolumeClaim) {
	size := live.Spec.Resources.Requests[corev1.ResourceStorage]
	if size.Cmp(desired.Spec.Resources.Requests[corev1.ResourceStorage]) > 0 {
		desired.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: size}
	}
}
