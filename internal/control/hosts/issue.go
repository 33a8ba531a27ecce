package hosts

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
)

// Issue returns what the host has to do with a pod that does not run. Advice names first the remedy that keeps the data.
func (p Placement) Issue() (issue conditions.Issue, exists bool) {
	pod, host := p.Pod.Name, p.Host.Name
	closure, _ := p.Closure()
	isOnDeletedHost := p.Pod.IsScheduled && p.Host.Health == Gone
	needsVolumeThere := !p.Pod.IsStopping && p.Volume != MovableVolume

	switch {
	case p.NeedsUnlocking():
		return p.lockIssue()
	case p.mayAwaitExitReport():
		return conditions.Issue{}, false
	case isOnDeletedHost && !needsVolumeThere:
		return conditions.Issue{}, false // Kubernetes removes the pod within a minute, and nothing else is needed
	case p.isOnLostHost() && p.Pod.IsStopping:
		return newIssue(conditions.ReasonNodeLost, "pod %s cannot stop, because host %s %s. %s", pod, host, closure.State, p.lossRemedy())
	case p.isOnLostHost():
		return newIssue(conditions.ReasonNodeLost, "pod %s is on host %s, which %s. %s", pod, host, closure.State, p.lossRemedy())
	case p.Pod.IsStuck:
		return newIssue(conditions.ReasonPodStuck, `pod %s is stuck on host %s: see "kubectl describe node %[2]s"%s`, pod, host, p.blindNote())
	case p.Pod.IsStopping && !p.Pod.IsScheduled && p.Volume == LocalVolume && p.Host.Health == Gone:
		return newIssue(conditions.ReasonNodeLost, "pod %s is stopped, and its volume is on host %s, which %s. %s",
			pod, host, closure.State, p.lossRemedy())
	case p.Pod.IsScheduled, p.Pod.IsStopping:
		return conditions.Issue{}, false
	case p.hasVolumeOnLostHost():
		return newIssue(conditions.ReasonNodeLost, "the volume of pod %s is on host %s, which %s. %s", pod, host, closure.State, p.lossRemedy())
	}

	return p.schedulingIssue()
}

// schedulingIssue explains a pod without a host, if its volume can be the cause.
func (p Placement) schedulingIssue() (issue conditions.Issue, exists bool) {
	const reason = conditions.ReasonUnschedulable
	pod, host, cause := p.Pod.Name, p.Host.Name, p.Pod.SchedulerMessage
	closure, isClosed := p.Closure()

	switch {
	case !p.Pod.IsUnschedulable, p.Volume == NoVolume, host == "":
		return conditions.Issue{}, false
	case p.Host.Health == Unknown:
		return newIssue(reason, "pod %s cannot be scheduled: %s. If your template is the cause, revert it. It has last run on host %s. "+
			"If a drain of that host waits for other validators, delete their pods, which can pause the chain%s", pod, cause, host, p.blindNote())
	case p.Volume == LocalVolume && isClosed:
		return newIssue(reason, "pod %s waits for host %s, which has its volume and %s (%s): %s. If the host will not return, %s",
			pod, host, closure.State, cause, closure.Remedy, p.replacement())
	case p.Volume == LocalVolume:
		return newIssue(reason, "pod %s waits for host %s, which has its volume and is ready (%s). If your template excludes the host, "+
			"or does not fit on it, correct or revert that. Otherwise make room on the host", pod, host, cause)
	case isClosed:
		return newIssue(reason, "pod %s cannot be scheduled: %s. Its last host %s %s: add a host that can mount its volume, or %s",
			pod, cause, host, closure.State, closure.Remedy)
	}

	return conditions.Issue{}, false
}

// blindNote completes a message if only the user can find out whether the host is lost.
func (p Placement) blindNote() string {
	if p.Host.Health != Unknown {
		return ""
	}

	return ". The operator may not read Node objects: set readNodes in the chart. " + p.lossRemedy()
}

func (p Placement) lossRemedy() string {
	const lead = "If the host cannot be brought back, make sure that it is shut down. "
	taint := fmt.Sprintf("kubectl taint node %s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute", p.Host.Name)

	switch {
	case p.Pod.IsStopping && p.Pod.IsScheduled:
		return lead + "Then run: kubectl delete node " + p.Host.Name
	case p.Pod.IsStopping && !p.IsLastHost:
		return lead + "When the network runs again, " + p.replacement()
	case p.Volume == MovableVolume:
		return lead + "Then move its validators with their volumes: " + taint
	case p.Volume == LocalVolume, p.Host.Health == Gone:
		return lead + "Then " + p.replacement()
	}

	return fmt.Sprintf(`%sWith network disks, then run "%s". With local ones, %s`, lead, taint, p.replacement())
}

func (p Placement) replacement() string {
	if p.IsLastHost {
		return fmt.Sprintf("start a new chain, because no other host has this one: kubectl posnet reset -n %s %s", p.Pod.Namespace, p.Pod.Network)
	}

	return fmt.Sprintf("move its validators to others, with empty volumes: kubectl posnet replace -n %s %s --host %s",
		p.Pod.Namespace, p.Pod.Network, p.Host.Name)
}

func newIssue(reason, format string, args ...any) (conditions.Issue, bool) {
	return conditions.Issue{Reason: reason, Message: fmt.Sprintf(format, args...)}, true
}

// MayEnd reports whether an issue of a pod with this age is likely to end without intervention.
func MayEnd(issue conditions.Issue, age time.Duration) bool {
	return issue.Reason == conditions.ReasonUnschedulable && age < SchedulingTimeout
}
