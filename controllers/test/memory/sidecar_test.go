package memory

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A policy can also add its container to a StatefulSet.
func TestTestKeepsTheImageOfTheNodeBehindASidecar(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.DeleteVolumes)
	c.startStep(v1alpha1.TestStep{})
	for _, name := range []string{"a", "b", "c", "d"} {
		update(c, "alpha-"+name, &appsv1.StatefulSet{}, func(set *appsv1.StatefulSet) {
			delete(set.Annotations, v1alpha1.AnnotationDefaultImage) // as up to release 5d71f238
			pod := &set.Spec.Template.Spec
			pod.Containers = slices.Insert(pod.Containers, 0, corev1.Container{Name: "mesh", Image: "mesh:v1"})
		})
	}

	c.reconcile()
	if got := c.statefulSet("a").Annotations[v1alpha1.AnnotationDefaultImage]; got != "posnet.example/node:v1" {
		t.Errorf("the default image is %q", got)
	}
}
