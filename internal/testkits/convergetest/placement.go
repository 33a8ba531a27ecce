package convergetest

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/hosts"
)

// observePlacement returns the input of package hosts for a member.
func (o *operator) observePlacement(v *view, i int) hosts.Placement {
	w, m := o.world, v.cluster.members[i]
	p := hosts.Placement{
		Pod: hosts.Pod{
			Name: nodeNames[i], IsScheduled: m.pod.host != nil, IsReady: m.pod.isReady,
			IsUnschedulable: m.pod.isUnschedulable, SchedulerMessage: "no host fits",
			IsStuck: m.pod.isHostLost, IsStopping: !m.set.isScaledUp,
		},
	}
	if h := cmp.Or(m.pod.host, m.claimHost, m.lockHost); h != nil {
		p.Host = o.observeHost(v, h)
	}
	if m.pod.exists() {
		p.Pod.Age = w.now.time().Sub(m.pod.createdAt.time())
	}
	p.IsKeyLocked = m.lockHost != nil
	p.HasExited = m.pod.host == nil && (m.exitedAt > o.startedAt || m.pod.followsExit)

	switch {
	case m.claimHost == nil, m.claimDeletedAt != 0 && m.pod.host == nil:
		p.Volume = hosts.NoVolume
	case o.isBlind:
		p.Volume = hosts.UnknownVolume
	case w.fleet.hasLocalVolumes:
		p.Volume = hosts.LocalVolume
	default:
		p.Volume = hosts.MovableVolume
	}

	return p
}

func (o *operator) observeSuccessor(v *view, i int) hosts.Successor {
	hasHost := slices.ContainsFunc(o.world.fleet.hosts, func(h *host) bool { return o.observeHost(v, h).Admits(nil) })

	return hosts.Successor{
		Fits:                    hasHost && !isUnplaceable(v.cluster.members[i].set.template.image),
		FitsWithDesiredTemplate: hasHost && !isUnplaceable(v.cluster.revisionOf(&v.manifest.Spec, i).image),
		Obstacle:                "no host fits",
	}
}

func (o *operator) observeHost(v *view, h *host) hosts.Host {
	object := v.hosts[h.index]
	if o.isBlind {
		return hosts.Host{Name: h.name}
	}
	if !object.exists {
		return hosts.Host{Name: h.name, Health: hosts.Gone}
	}

	var n corev1.Node
	n.Name = h.name
	n.Labels = map[string]string{corev1.LabelTopologyZone: strconv.Itoa(h.zone)}
	n.Spec.Unschedulable = object.closure == cordoned
	if object.closure != open && object.closure != cordoned {
		n.Spec.Taints = []corev1.Taint{{Key: string(object.closure), Effect: corev1.TaintEffectNoSchedule}}
	}

	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	if object.isSilent {
		n.Status.Conditions[0].Status = corev1.ConditionUnknown
	}

	return hosts.FromNode(&n)
}
