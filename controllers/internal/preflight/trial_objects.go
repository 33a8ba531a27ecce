package preflight

import (
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/internal/manifest/inherit"
	"github.com/posnet/posnet/node/types"
)

// TrialComponent is the value of v1alpha1.LabelComponent for the objects of trials.
const TrialComponent = "image-trial"

// trialTTLSeconds is how long a Job remains after its pod has ended or was evicted. If the image has not started by then,
// the operator creates the Job again. That must happen well within trialTime.
const trialTTLSeconds = 60

// gatedSeconds is how long a Job whose pod is never scheduled may exist. It ends one that the operator has lost track of.
const gatedSeconds = 120

// schedulingGate keeps a pod from the scheduler, which could preempt others for it.
const schedulingGate = "posnet-admission-trial"

// TrialPolicyName has a dot, so that it is not the name of another network, which that network's policy has.
func TrialPolicyName(network string) string { return network + "." + TrialComponent }

func trialMeta(n *v1alpha1.PosNetwork, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name: name, Namespace: n.Namespace,
		Labels:          labels.Merge(resources.NetworkLabels(n.Name), labels.Set{v1alpha1.LabelComponent: TrialComponent}),
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(n, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))},
	}
}

// TrialPolicy allows the pods of trials no connection, because they run a program of the tenant's choice.
func TrialPolicy(n *v1alpha1.PosNetwork) *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{
		TypeMeta:   metav1.TypeMeta{APIVersion: "networking.k8s.io/v1", Kind: "NetworkPolicy"},
		ObjectMeta: trialMeta(n, TrialPolicyName(n.Name)),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: labels.Set{v1alpha1.LabelNetwork: n.Name, v1alpha1.LabelComponent: TrialComponent}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress},
		},
	}
}

// TrialJobs returns a Job for each distinct pod template of the next chain. Those that run a new image come first. The pods
// of the others only need to be admitted, and are gated.
//
// A network that will be suspended gets only one Job for each new image.
func TrialJobs(n *v1alpha1.PosNetwork, old, next Chain) []*batchv1.Job {
	known := knownImages(n, old)

	var running, gated []*batchv1.Job
	names := sets.New[string]()
	for _, set := range next.statefulSets() {
		template := &set.Spec.Template
		job := trialJob(n, template, known)
		if names.Has(job.Name) {
			continue
		}
		names.Insert(job.Name)

		if !IsGated(job) {
			running = append(running, job)
		} else if !n.Spec.Hibernate {
			gated = append(gated, job)
		}
		if n.Spec.Hibernate {
			known.Insert(containers.NodeImage(&template.Spec))
		}
	}

	return append(running, gated...)
}

// knownImages returns the images that a node of the network has started. Admission can rewrite the image of a pod, for
// example to that of a mirror, so the template of such a pod counts too.
//
// A suspended network has no pods. It is trusted with the images of its StatefulSets, so that its reset starts none.
func knownImages(n *v1alpha1.PosNetwork, old Chain) sets.Set[string] {
	known := sets.New[string]()
	started := map[string]*corev1.Pod{} // by validator
	for _, pod := range old.Pods {
		if hasStarted(containers.Status(pod, containers.Node)) {
			known.Insert(containers.NodeImage(&pod.Spec))
			started[pod.Labels[v1alpha1.LabelValidator]] = pod
		}
	}

	isSuspended := n.Spec.Hibernate && len(old.Pods) == 0
	for _, set := range old.statefulSets() {
		pod := started[set.Labels[v1alpha1.LabelValidator]]
		isObserved := set.Status.ObservedGeneration >= set.Generation // otherwise its revision is that of an earlier template
		hasStartedTemplate := pod != nil && isObserved && lifecycle.HasNewestRevision(pod, set)

		if isSuspended || hasStartedTemplate {
			known.Insert(containers.NodeImage(&set.Spec.Template.Spec))
		}
	}

	return known
}

// IsGated reports whether the pod of a trial's Job is never scheduled.
func IsGated(job *batchv1.Job) bool { return len(job.Spec.Template.Spec.SchedulingGates) > 0 }

// WithAdmission returns the next chain with what the trials have shown of its pods. trials are by the name of their Job.
func WithAdmission(n *v1alpha1.PosNetwork, old, next Chain, trials map[string]*Trial) Chain {
	known := knownImages(n, old)

	next.admitted = map[*corev1.Pod]admission{}
	for _, pod := range next.Pods {
		job := trialJob(n, &corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}, known)
		if trial := trials[job.Name]; trial != nil {
			next.admitted[pod] = trial.admission
		}
	}

	return next
}

func (c Chain) statefulSets() (all []*appsv1.StatefulSet) {
	for _, o := range c.Objects {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			all = append(all, set)
		}
	}

	return all
}

// trialJob prints the version of a node's program. It keeps as much of the node's pod as it can, even the probes, so that
// policies judge both alike.
//
// A pod that runs must do without what is particular to one node. A gated pod keeps that. The name never depends on it, so
// that nodes with the same settings share a trial.
func trialJob(n *v1alpha1.PosNetwork, node *corev1.PodTemplateSpec, knownImages sets.Set[string]) *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: trialMeta(n, "")}
	job.Spec = batchv1.JobSpec{BackoffLimit: new(int32(0)), TTLSecondsAfterFinished: new(int32(trialTTLSeconds)), Template: *node.DeepCopy()}

	template := &job.Spec.Template
	template.Labels[v1alpha1.LabelComponent] = TrialComponent
	delete(template.Labels, v1alpha1.LabelValidator)
	delete(template.Labels, v1alpha1.LabelRole)

	pod, container := &template.Spec, &template.Spec.Containers[0]
	container.Command = []string{container.Command[0], "--version"}
	pod.RestartPolicy = corev1.RestartPolicyNever
	pod.TerminationGracePeriodSeconds = new(int64(1))

	if knownImages.Has(container.Image) {
		pod.SchedulingGates = []corev1.PodSchedulingGate{{Name: schedulingGate}}
		job.Spec.ActiveDeadlineSeconds = new(int64(gatedSeconds))
	}

	inherit.Add(job, n.Spec.InheritedMetadata, job)
	inherit.Add(template, n.Spec.InheritedMetadata, template)

	shared := withoutNodeParts(template)
	text, _ := json.Marshal(shared) // this type cannot fail
	job.Name = fmt.Sprintf("%s-image-%.10s", n.Name, types.SumHash(text).String())
	if !IsGated(job) {
		job.Spec.Template = *shared
	}

	return job
}

// withoutNodeParts removes the keys and volumes. It also removes the rules that distribute validators, which could leave no
// host for one more pod.
func withoutNodeParts(template *corev1.PodTemplateSpec) *corev1.PodTemplateSpec {
	template = template.DeepCopy()

	pod := &template.Spec
	pod.Containers[0].VolumeMounts = nil
	pod.Volumes = nil
	pod.TopologySpreadConstraints = nil
	if pod.Affinity != nil {
		pod.Affinity = &corev1.Affinity{NodeAffinity: pod.Affinity.NodeAffinity}
	}

	return template
}
