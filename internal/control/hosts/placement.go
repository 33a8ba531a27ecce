package hosts

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// SchedulingTimeout is how long a pod may wait for a host or a volume, before its network counts as stalled. The
	// cluster autoscaler waits as long for a new host.
	SchedulingTimeout = 15 * time.Minute
	// autoscalerTime is how long a pod with a movable volume looks for another host, before it counts as waiting for its own.
	autoscalerTime = 5 * time.Minute
	// NoticeTime is longer than Kubernetes takes to notice a silent kubelet, by default 50 seconds.
	NoticeTime = 90 * time.Second
	// newNodeTime is how long a driver may see a pod before it sees the new Node of that pod.
	newNodeTime = 10 * time.Second
)

// Pod is the part of a validator's pod that concerns its host. If there is none, it has only its names and IsStopping.
type Pod struct {
	Name, Namespace, Network string
	Secret                   string // has its keys

	Age         time.Duration
	Tolerations []corev1.Toleration // of this pod and of the next one
	IsScheduled bool
	IsReady     bool

	// IsUnschedulable says that the scheduler has found no host. Its message decides nothing.
	IsUnschedulable  bool
	SchedulerMessage string

	// IsStuck says that Kubernetes has overruled the kubelet's report that the pod is ready, or that its deletion is overdue.
	IsStuck bool
	// IsStopping says that no pod is meant to follow, as in a hibernation.
	IsStopping bool
}

// Placement is where a pod and its volume are.
type Placement struct {
	Pod    Pod
	Volume Volume
	// Host is that of the pod. For one that is not scheduled, it is where the validator has last run. It has no name, and
	// an unknown health, if there is no such place.
	Host Host

	// HasExited says that the last process on Host is known to have ended. It is false for a scheduled pod.
	HasExited bool
	// IsKeyLocked says that a move has begun on Host: see key_lock.go.
	IsKeyLocked bool
	// IsLastHost says that the chain ends with Host, so that no new volume could get it.
	IsLastHost bool
}

// MustLeave reports whether a drain removes the pod or the volume from the host, or has removed the host.
//
// A deleted Node alone says nothing about its processes. Its validators then stay where they are, until a user decides.
func (p Placement) MustLeave() bool {
	isRetired := p.Host.IsDraining() || (p.Host.Health == Gone && p.HasExited)

	return isRetired && (p.Pod.IsScheduled || p.Volume == LocalVolume || p.Volume == UnknownVolume)
}

// Closure reports whether the host is known to take no new pod of the validator.
func (p Placement) Closure() (c Closure, isClosed bool) { return p.Host.Closure(p.Pod.Tolerations) }

// AwaitsHost reports whether the pod has nowhere to go but its last host, which takes no pod.
func (p Placement) AwaitsHost() bool {
	if _, isClosed := p.Closure(); !isClosed || p.Pod.IsScheduled {
		return false
	}

	foundNoOther := p.Pod.IsUnschedulable && p.Pod.Age > autoscalerTime

	return p.Volume == LocalVolume || (p.Volume != NoVolume && foundNoOther)
}

// IsProcessEndCertain reports whether the kubelet of the host ends, or has ended, the process of the validator.
//
// Kubernetes keeps a scheduled pod until then. The pod before a waiting one may have been deleted by force from a host
// that had just failed. That is ruled out if the kubelet has reported the exit, or is still ready after NoticeTime.
func (p Placement) IsProcessEndCertain() bool {
	return p.HasExited || (p.Host.Health == Ready && (p.Pod.IsScheduled || p.Pod.Age > NoticeTime))
}

func (p Placement) isOnLostHost() bool {
	mayBeNew := p.Host.Health == Gone && p.Pod.Age < newNodeTime

	return p.Pod.IsScheduled && !p.Pod.IsReady && p.Host.IsLost() && !mayBeNew
}

func (p Placement) hasVolumeOnLostHost() bool {
	mayReboot := p.Host.IsDraining() && p.Pod.Age < SchedulingTimeout

	return !p.Pod.IsScheduled && p.Volume == LocalVolume && p.Host.IsLost() && !mayReboot
}

// MarkLastHosts sets IsLastHost in all placements of a network.
func MarkLastHosts(placements map[string]Placement) {
	withCopies := map[string]bool{}
	for _, p := range placements {
		if mayOutliveHost := p.Volume == MovableVolume || (p.Volume == UnknownVolume && p.Host.IsLost()); mayOutliveHost {
			return
		}
		if p.Volume != NoVolume && p.Host.Health != Gone {
			withCopies[p.Host.Name] = true
		}
	}

	for name, p := range placements {
		hasAllCopies := len(withCopies) == 1 && withCopies[p.Host.Name]
		mayHavePeer := !p.Host.IsLost() && len(placements) > 1 // which can pass the chain on before the host ends

		p.IsLastHost = len(withCopies) == 0 || (hasAllCopies && !mayHavePeer)
		placements[name] = p
	}
}
