// Package containers finds posnet's own containers in a pod. Admission can add others at any position, as a service mesh
// does, so only the name identifies one.
package containers

import corev1 "k8s.io/api/core/v1"

// The containers that run posnet. Each pod has one of them.
const (
	Node = "node"
	Load = "load"
)

// IsInjected reports whether admission has added a container to a pod of posnet.
func IsInjected(name string) bool { return name != Node && name != Load }

// NodeImage returns the image of the node in a pod or a template. It is empty if there is no such container.
func NodeImage(spec *corev1.PodSpec) string {
	for i := range spec.Containers {
		if c := &spec.Containers[i]; c.Name == Node {
			return c.Image
		}
	}

	return ""
}

// Status returns the status of a container. One that the kubelet has not reported yet has no state and no restarts.
func Status(pod *corev1.Pod, name string) corev1.ContainerStatus {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == name {
			return c
		}
	}

	return corev1.ContainerStatus{}
}
