package convergetest

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
)

// pod is the true state of one. The zero value does not exist.
type pod struct {
	uid       int
	revision  revision
	createdAt second
	startAt   second // when it has a host and a volume
	endAt     second // when it is gone; 0: it is not being deleted
	isRunning bool
	isReady   bool
	obstacle  obstacle

	host       *host // nil: it is not scheduled
	placedAt   second
	isHostLost bool // Kubernetes has overruled the kubelet's report that it is ready
	isReplaced bool // by kubectl posnet replace

	readySince     second
	containerSince second // 0 between a crash and the restart
	crashAt        second // of its container; 0: never
	crashes        int
}

// obstacle is why a pod does not start.
type obstacle string

// The first three are messages of the scheduler.
const (
	noRoom   obstacle = "Insufficient cpu" // until a host is added
	noHost   obstacle = "no host fits"
	noClaim  obstacle = "its persistentvolumeclaim was not found"
	noVolume obstacle = "no volume" // for a Secret or a ConfigMap
	noImage  obstacle = "no image"
)

func (p pod) exists() bool { return p.uid != 0 }

func (p pod) isAlive() bool { return p.isRunning && p.endAt == 0 }

func (p pod) hasLastingFailure() bool {
	return p.obstacle == noVolume || p.obstacle == noImage || p.crashes >= 2
}

// terminate marks a pod as being deleted until a time.
func (p *pod) terminate(end second) {
	p.endAt = end
	p.isReady = false
}

func (p pod) objectUID() apitypes.UID { return apitypes.UID(p.address()) }

// address stands for its IP.
func (p pod) address() string { return fmt.Sprint("pod-", p.uid) }

// status returns what the scheduler and the kubelet report.
func (p pod) status() corev1.PodStatus {
	s := corev1.PodStatus{Phase: corev1.PodPending}
	if p.host == nil {
		if p.obstacle != "" {
			scheduled := condition(corev1.PodScheduled, false, p.createdAt)
			scheduled.Reason = corev1.PodReasonUnschedulable
			scheduled.Message = string(p.obstacle)
			s.Conditions = []corev1.PodCondition{scheduled}
		}
		return s
	}

	if p.isRunning {
		s.Phase = corev1.PodRunning
		s.PodIP = p.address()
	}
	s.ContainerStatuses = []corev1.ContainerStatus{p.containerStatus()}
	s.Conditions = []corev1.PodCondition{
		condition(corev1.PodScheduled, true, p.placedAt),
		condition(corev1.ContainersReady, p.isReady || p.isHostLost, p.placedAt),
		condition(corev1.PodReady, p.isReady, cmp.Or(p.readySince, p.placedAt)),
	}

	return s
}

func (p pod) containerStatus() corev1.ContainerStatus {
	c := corev1.ContainerStatus{Name: "node", Image: p.revision.image, RestartCount: int32(p.crashes)}
	crash := &corev1.ContainerStateTerminated{ExitCode: 1, Message: "it has a defect"}
	if p.crashes > 0 {
		c.LastTerminationState.Terminated = crash
	}

	switch {
	case p.obstacle == noImage:
		c.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}
	case !p.isRunning:
		c.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	case p.containerSince != 0:
		c.State.Running = &corev1.ContainerStateRunning{StartedAt: p.containerSince.timestamp()}
	case p.crashes == 1: // the first restart has no backoff
		c.State.Terminated = crash
		c.RestartCount--
	default:
		c.State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
		c.RestartCount--
	}

	return c
}

func condition(kind corev1.PodConditionType, isTrue bool, since second) corev1.PodCondition {
	c := corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse, LastTransitionTime: since.timestamp()}
	if isTrue {
		c.Status = corev1.ConditionTrue
	}

	return c
}
