package controllers

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
)

const (
	// annotationNode of a volume claim is the node that the scheduler selected for it.
	annotationNode = "volume.kubernetes.io/selected-node"
	// autoscalerTime is how long a new node may take, before a pod that fits nowhere else waits for its cordoned host.
	autoscalerTime = 5 * time.Minute
	// cordoned is in the message of the scheduler if a node is.
	cordoned = "were unschedulable"
)

// The operator may not read Nodes or volumes, so it relies on the messages of the scheduler.
var (
	volumeIsElsewhere = regexp.MustCompile(`volume node affinity|PersistentVolume's node affinity|plugin\(s\) \[[\w ]*VolumeBinding`)
	cordonedOrFull    = regexp.MustCompile(cordoned + "|Insufficient |Too many pods")
	rejectsTemplate   = regexp.MustCompile("Insufficient |Pod's node affinity")
	laterSentences    = regexp.MustCompile(`\.( .*)?$`) // about preemption
)

// lastHost returns where a validator has last run; empty: unknown. The status lacks it if the volume was retained.
func (c *clusterState) lastHost(validator string) string {
	for _, v := range c.network.Status.ValidatorStatuses {
		if v.Name == validator && v.Host != "" {
			return v.Host
		}
	}

	if claim := c.Claims[validator]; claim != nil {
		return claim.Annotations[annotationNode]
	}
	return ""
}

// awaitedHost returns the host that has the volume of a validator, and does not take its pod; empty: there is none.
func (c *clusterState) awaitedHost(validator string, now time.Time) string {
	pod := c.Pods[validator]
	if pod == nil || pod.Spec.NodeName != "" {
		return ""
	}

	// The scheduler names one cause for each node, so a full one hides that it lacks the volume.
	cause := conditions.PodCondition(pod, corev1.PodScheduled).Message
	hasNoOtherHost := strings.Contains(cause, cordoned) && now.Sub(pod.CreationTimestamp.Time) > autoscalerTime
	if !volumeIsElsewhere.MatchString(cause) && !hasNoOtherHost {
		return ""
	}
	return c.lastHost(validator)
}

func isHostLost(p *corev1.Pod, now time.Time) bool {
	isOverdue := len(p.Finalizers) == 0 && converge.IsDeletionOverdue(p.DeletionTimestamp, now)

	return conditions.IsNodeLost(p) || isOverdue
}

// hostIssue reports a pod whose host does not respond, or that waits for the host of its volume.
func hostIssue(p *corev1.Pod, awaitedHost string, now time.Time) *conditions.Issue {
	if isHostLost(p, now) {
		return newIssue(conditions.ReasonNodeLost, "pod %s is on node %s, which does not respond. %s",
			p.Name, p.Spec.NodeName, hostRemedy(p, p.Spec.NodeName))
	}
	if awaitedHost == "" {
		return nil
	}

	cause := conditions.PodCondition(p, corev1.PodScheduled).Message
	remedy := hostRemedy(p, awaitedHost)
	if rejectsTemplate.MatchString(cause) {
		remedy = "If your template excludes the node, or does not fit on it, correct that. " + remedy
	}

	// Until the timeout, an autoscaler may add a node in the zone of the volume.
	if cordonedOrFull.MatchString(cause) || now.Sub(p.CreationTimestamp.Time) < schedulingTimeout {
		return newIssue(conditions.ReasonUnschedulable,
			"pod %s waits for node %s, which has its volume (%s). If you have drained the node, uncordon it. %s",
			p.Name, awaitedHost, statustext.Normalize(laterSentences.ReplaceAllString(cause, "")), remedy)
	}
	return newIssue(conditions.ReasonNodeLost, "the volume of pod %s is on node %s, which is not available. %s",
		p.Name, awaitedHost, remedy)
}

// stoppingIssue reports a pod that is meant to stop, and cannot.
func stoppingIssue(p *corev1.Pod, now time.Time) *conditions.Issue {
	if p == nil || !isHostLost(p, now) {
		return nil
	}

	return newIssue(conditions.ReasonNodeLost, "pod %s cannot stop, because node %s does not respond. "+
		"If the node is lost for good, shut it down, and run: kubectl delete node %[2]s", p.Name, p.Spec.NodeName)
}

func hostRemedy(p *corev1.Pod, host string) string {
	return fmt.Sprintf("If the node is lost for good, move its validators to others, with empty volumes: "+
		"kubectl posnet replace -n %s %s --host %s", p.Namespace, p.Labels[resources.LabelNetwork], host)
}
