package convergetest

import (
	"fmt"
	"maps"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// eventInterval is how often Kubernetes repeats the Event about a lasting failure.
const eventInterval second = 8

// publisher writes to the API server what Kubernetes' controllers, scheduler and kubelets have done in the model.
type publisher struct {
	world     *world
	isWriting bool

	pods  [maxNodes]pod // as last written
	hosts [maxHosts]hostObject

	trialPods []string // the names of those that exist
}

func (p *publisher) put(o kube.Object) {
	p.isWriting = true
	p.world.api.server.Put(o)
	p.isWriting = false
}

func (p *publisher) remove(o kube.Object) {
	p.isWriting = true
	p.world.api.server.Remove(o)
	p.isWriting = false
}

func (p *publisher) tick() {
	w := p.world
	p.runJobs()

	for k, object := range w.fleet.objects() {
		if object != p.hosts[k] {
			p.publishHost(w.fleet.hosts[k], object)
			p.hosts[k] = object
		}
	}

	for i := range w.user.usedNames {
		m := &w.cluster.members[i]
		if m.hasSet() {
			p.publishSet(i)
		}
		if m.pod != p.pods[i] {
			p.publishPod(i)
			p.pods[i] = m.pod
		}
		if w.now%eventInterval == 0 {
			p.publishEvents(i)
		}
	}
}

func (p *publisher) publishHost(h *host, object hostObject) {
	old := memcluster.Find[*corev1.Node](p.world.api.server, kube.ObjectKey{Name: h.name})
	if !object.exists {
		if old != nil {
			p.remove(old)
		}
		return
	}

	n := &corev1.Node{}
	n.Name = h.name
	n.UID = apitypes.UID(h.name)
	n.Labels = map[string]string{corev1.LabelHostname: h.name, corev1.LabelTopologyZone: strconv.Itoa(h.zone)}
	n.Spec.Unschedulable = object.closure == cordoned
	if object.closure != open && object.closure != cordoned {
		n.Spec.Taints = []corev1.Taint{{Key: string(object.closure), Effect: corev1.TaintEffectNoSchedule}}
	}

	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	if object.isSilent {
		n.Status.Conditions[0].Status = corev1.ConditionUnknown
	}
	p.put(n)
}

func (p *publisher) publishSet(i int) {
	set, stored := &p.world.cluster.members[i].set, p.world.api.set(i)

	s := &stored.Status
	if s.ObservedGeneration != set.observed || s.CurrentRevision != set.current.hash || s.UpdateRevision != set.update.hash {
		updated := *stored
		updated.Status = appsv1.StatefulSetStatus{
			ObservedGeneration: set.observed,
			CurrentRevision:    set.current.hash,
			UpdateRevision:     set.update.hash,
		}
		p.put(&updated)
	}
}

func (p *publisher) publishPod(i int) {
	w := p.world
	model, stored := w.cluster.members[i].pod, w.api.pod(i)
	if stored != nil && stored.UID != model.objectUID() {
		p.remove(stored) // without a report of its kubelet
		stored = nil
	}
	if !model.exists() {
		return
	}

	var object corev1.Pod
	if stored != nil {
		object = *stored
	} else {
		object = p.newPod(i)
	}

	object.Spec.NodeName = model.host.String()
	object.Status = model.status()
	if w.hasMesh() && model.host != nil {
		addSidecarStatus(&object.Status, model)
	}
	if grace := object.Spec.TerminationGracePeriodSeconds; model.endAt != 0 && object.DeletionTimestamp == nil {
		object.DeletionGracePeriodSeconds = grace
		object.DeletionTimestamp = new(metav1.NewTime(w.now.time().Add(time.Duration(*grace) * time.Second)))
	}
	p.put(&object)
}

func (p *publisher) newPod(i int) corev1.Pod {
	model := p.world.cluster.members[i].pod
	template := p.world.mirror.templates[model.revision.hash]

	object := corev1.Pod{ObjectMeta: objectMeta(resources.PodName(networkKey.Name, nodeNames[i])), Spec: template.Spec}
	object.UID = model.objectUID()
	object.CreationTimestamp = model.createdAt.timestamp()
	object.Annotations = template.Annotations
	object.Labels = maps.Clone(template.Labels)
	object.Labels[appsv1.ControllerRevisionHashLabelKey] = model.revision.hash
	if p.world.hasMesh() {
		injectSidecar(&object.Spec)
	}

	return object
}

// endPod is the kubelet's report that all processes of a pod have ended, and its removal.
func (p *publisher) endPod(i int) {
	stored := p.world.api.pod(i)
	if stored == nil {
		return
	}

	ended := *stored
	if ended.Spec.NodeName != "" {
		exit := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
		ended.Status = corev1.PodStatus{Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{{State: exit}}}
		p.put(&ended)
	}
	p.remove(&ended)
}

// publishEvents repeats the failures that only Events report.
func (p *publisher) publishEvents(i int) {
	w := p.world
	m := &w.cluster.members[i]

	if m.pod.obstacle == noVolume && m.pod.endAt == 0 && !m.pod.host.isSilent() {
		p.putEvent(w.api.pod(i), "FailedMount", "MountVolume.SetUp failed: "+w.findMissingVolume(i))
	}
	if m.lacksPod() && w.cluster.rejected == podCreations {
		p.putEvent(w.api.set(i), "FailedCreate", "exceeded quota: a policy rejects the pod")
	}
}

func (p *publisher) putEvent(about kube.Object, reason, message string) {
	e := &corev1.Event{ObjectMeta: objectMeta(fmt.Sprint(about.GetName(), ".", reason)), Reason: reason, Message: message}
	e.InvolvedObject.UID = about.GetUID()
	e.LastTimestamp = p.world.now.timestamp()
	p.put(e)
}

// bindClaim provisions the volume of a claim for its first host.
func (p *publisher) bindClaim(i int, h *host) {
	w := p.world
	claim := w.api.claim(i).DeepCopy()

	volume := &corev1.PersistentVolume{Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound}}
	volume.Name = "volume-" + string(claim.UID)
	if w.fleet.hasLocalVolumes {
		onHost := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{h.name}}
		terms := []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{onHost}}}
		volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
	}
	p.put(volume)

	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, "volume.kubernetes.io/selected-node", h.name)
	claim.Spec.VolumeName = volume.Name
	claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: claim.Spec.Resources.Requests}
	p.put(claim)
}
