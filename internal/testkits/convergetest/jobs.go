package convergetest

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// pullDuration is how long the pod of a Job takes to get its image, or to fail at that.
const pullDuration second = 3

// runJobs plays the controller, the kubelet and the garbage collector for the Jobs that try an image. Their pods take no
// room on the hosts.
func (p *publisher) runJobs() {
	w := p.world
	for _, job := range memcluster.All[*batchv1.Job](w.api.server) {
		name := job.Name + "-pod"
		isPulled := !(w.now - pullDuration).time().Before(job.CreationTimestamp.Time)
		if isPulled && find[*corev1.Pod](w.api, name) == nil {
			w.log("tried image")
			p.put(newTrialPod(job, name))
			p.trialPods = append(p.trialPods, name)
		}
	}

	var left []string
	for _, name := range p.trialPods {
		pod := find[*corev1.Pod](w.api, name)
		owner := pod.OwnerReferences[0]
		if job := find[*batchv1.Job](w.api, owner.Name); job != nil && job.UID == owner.UID {
			left = append(left, name)
		} else {
			p.remove(pod)
		}
	}
	p.trialPods = left
}

func newTrialPod(job *batchv1.Job, name string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: objectMeta(name), Spec: job.Spec.Template.Spec}
	pod.Labels = job.Spec.Template.Labels
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(job, batchv1.SchemeGroupVersion.WithKind("Job"))}

	c := pod.Spec.Containers[0]
	status := corev1.ContainerStatus{Name: c.Name, Image: c.Image}
	if isMissing(c.Image) {
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}
	} else {
		status.State.Terminated = &corev1.ContainerStateTerminated{Reason: "Completed"}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{status}

	return pod
}
