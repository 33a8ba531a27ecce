// Package cachetrim removes from objects what the operator does not read, before they enter its cache.
//
// The operator never sends a cached object back as a whole: it applies desired objects, and patches differences. It
// notices the change of a removed field by the generation or the resource version.
package cachetrim

import (
	"slices"
	"unique"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/testdriver"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

// Basic is a cache.TransformFunc of client-go, and changes its argument. It removes only the managed fields, and the
// content of snapshots, which can have a MiB each. The function of controller-runtime first decodes the managed fields.
func Basic(object any) (any, error) {
	if o, ok := object.(metav1.Object); ok {
		o.SetManagedFields(nil)
	}
	if c, ok := object.(*corev1.ConfigMap); ok {
		delete(c.Data, v1alpha1.SnapshotDataKey)
	}

	return object, nil
}

// Transform is like Basic, but also removes the unread fields of pods, pod templates and finished tests, and the
// configurations of nodes. Objects share the large values that remain.
func Transform(object any) (any, error) {
	if o, ok := object.(metav1.ObjectMetaAccessor); ok {
		intern(o.GetObjectMeta().GetLabels(), o.GetObjectMeta().GetAnnotations())
	}

	switch o := object.(type) {
	case *corev1.Pod:
		trimPodSpec(&o.Spec)
		o.Spec.Affinity = nil
		o.Spec.TopologySpreadConstraints = nil
		sharePlacement(o, &o.Spec)
		shareAnnotations(o, o.Annotations)
		for i := range o.Status.ContainerStatuses {
			status := &o.Status.ContainerStatuses[i]
			status.VolumeMounts = nil
			status.Resources = nil
			status.AllocatedResources = nil
		}
	case *appsv1.StatefulSet:
		trimPodSpec(&o.Spec.Template.Spec)
		intern(o.Spec.Template.Labels, o.Spec.Template.Annotations)
		sharePlacement(o, &o.Spec.Template.Spec)
		shareAnnotations(o, o.Spec.Template.Annotations)
		shareAnnotations(o, o.Annotations) // these have the template of a validator, which its replicas repeat
	case *unstructured.Unstructured:
		if o.GetKind() == v1alpha1.TestKind {
			testdriver.TrimFinished(o)
		}
	case *corev1.ConfigMap:
		delete(o.Data, resources.ConfigFile)
		delete(o.Data, resources.PeersFile)
		delete(o.Data, config.SizesFile)
		for _, name := range topology.LinkFiles {
			delete(o.Data, name)
		}
		if len(o.Data) == 0 {
			o.Data = nil
		}
	}
	return Basic(object)
}

// intern lets objects share the text of their labels and annotations, most of which is the same for all. That works
// for those that arrive between two garbage collections, as in the first list.
func intern(all ...map[string]string) {
	for _, entries := range all {
		for key, value := range entries {
			entries[unique.Make(key).Value()] = unique.Make(value).Value()
		}
	}
}

// trimPodSpec keeps the rules of placement, such as tolerations, the images, and the volumes of ConfigMaps.
func trimPodSpec(spec *corev1.PodSpec) {
	for i, c := range spec.Containers {
		spec.Containers[i] = corev1.Container{Name: c.Name, Image: c.Image}
	}
	spec.SecurityContext = nil
	spec.ImagePullSecrets = nil

	var configMaps []corev1.Volume
	for _, v := range spec.Volumes {
		if v.ConfigMap != nil {
			configMaps = append(configMaps, v)
		}
	}
	spec.Volumes = slices.Clone(configMaps) // without spare capacity
}
