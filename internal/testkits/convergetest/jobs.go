package convergetest

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// pullDuration is how long the pod of a Job takes to get its image, or to fail at that.
const pullDuration second = 3

// runJobs plays the controller, the kubelet and the garbage collector for the Jobs of trials. Their pods take no room on
// the hosts.
func (p *publisher) runJobs() {
	w := p.world
	p.collectTrialPods()

	for _, job := range memcluster.All[*batchv1.Job](w.api.server) {
		check(w.api.server.IndexField(context.Background(), &corev1.Event{}, "involvedObject.uid", involvedObject))

		name := job.Name + "-pod"
		isPulled := !(w.now - pullDuration).time().Before(job.CreationTimestamp.Time)
		if find[*corev1.Pod](w.api, name) != nil {
			continue
		}

		switch pod := newTrialPod(job, name); {
		case len(pod.Spec.SchedulingGates) > 0:
			w.log("admitted pod")
			pod.Status = corev1.PodStatus{Phase: corev1.PodPending}
			p.addTrialPod(pod)
		case isPulled:
			w.log("tried image")
			p.addTrialPod(pod)
		}
	}
}

func involvedObject(event kube.Object) []string {
	return []string{string(event.(*corev1.Event).InvolvedObject.UID)}
}

func (p *publisher) addTrialPod(pod *corev1.Pod) {
	p.put(pod)
	p.trialPods = append(p.trialPods, pod.Name)
}

func (p *publisher) collectTrialPods() {
	w := p.world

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
