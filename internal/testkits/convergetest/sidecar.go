package convergetest

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// The sidecar that a service mesh puts in front of the node. A kubelet sorts statuses by name, so it is first there, too.
const sidecarName, sidecarImage = "linkerd-proxy", "mesh.example/proxy"

// hasMesh is true in each scenario, and for half of the seeds of each theme.
func (w *world) hasMesh() bool { return w.Scenario != nil || (w.Seed/themeCount)%2 == 1 }

func injectSidecar(spec *corev1.PodSpec) {
	spec.Containers = slices.Concat([]corev1.Container{{Name: sidecarName, Image: sidecarImage}}, spec.Containers)
}

// addSidecarStatus lets the sidecar of a scheduled pod run, whether or not the node does. Its first attempt has failed,
// as happens while a mesh issues a certificate.
func addSidecarStatus(s *corev1.PodStatus, p pod) {
	c := corev1.ContainerStatus{Name: sidecarName, Image: sidecarImage}
	if p.obstacle == noVolume {
		c.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	} else {
		c.State.Running = &corev1.ContainerStateRunning{StartedAt: p.placedAt.timestamp()}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1}
		c.RestartCount = 1
	}

	s.ContainerStatuses = slices.Concat([]corev1.ContainerStatus{c}, s.ContainerStatuses)
}
