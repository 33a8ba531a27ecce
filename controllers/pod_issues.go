package controllers

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/node/genesis"
)

const (
	// gracePeriod is how long a pod may be missing or pending before events are looked up. Most
	// pods start within seconds. Failures within this period are ignored, because the kubelet and
	// provisioners retry: the first attempt to mount a volume often fails.
	gracePeriod = 10 * time.Second
	// provisioningTime is how long a new volume may take before the status mentions it.
	provisioningTime = 30 * time.Second
	// schedulingTimeout is how long a pod may wait for the scheduler, or for a volume, before its network counts as
	// stalled. The cluster autoscaler waits as long for a new node.
	schedulingTimeout = 15 * time.Minute
	// minRestarts and stableTime distinguish a pod that keeps crashing from one that crashed once.
	// Between two crashes its container can run, and even be ready, for a while.
	minRestarts, stableTime = 2, time.Minute
	// unboundClaims is in the message of the scheduler if a pod waits for its volume.
	unboundClaims = "unbound immediate PersistentVolumeClaims"
)

// podDiagnosis finds out why pods of one network do not run. It must not be used concurrently.
type podDiagnosis struct {
	events       *eventLookup
	missingSince map[string]time.Time // by validator
}

// newPodDiagnosis returns a diagnosis for a network.
func newPodDiagnosis(events *eventLookup) *podDiagnosis {
	return &podDiagnosis{events: events, missingSince: map[string]time.Time{}}
}

// issues returns why pods do not run, by validator. The error is that of the API server.
func (d *podDiagnosis) issues(ctx context.Context, s *clusterState, now time.Time) (map[string]conditions.Issue, error) {
	issues := map[string]conditions.Issue{}
	for name, set := range s.StatefulSets {
		pod := s.Pods[name]
		isStopped := set.Spec.Replicas != nil && *set.Spec.Replicas == 0
		if pod != nil || isStopped {
			delete(d.missingSince, name)
		}

		var issue *conditions.Issue
		var err error
		switch {
		case isStopped:
			issue = stoppingIssue(pod, now)
		case pod == nil:
			issue, err = d.missingPodIssue(ctx, name, set, now)
		default:
			issue, err = d.podIssue(ctx, s, name, now)
		}
		if err != nil {
			return nil, err
		}
		if issue != nil {
			issues[name] = *issue
		}
	}
	return issues, nil
}

func (d *podDiagnosis) podIssue(ctx context.Context, s *clusterState, validator string, now time.Time) (*conditions.Issue, error) {
	p, claim := s.Pods[validator], s.Claims[validator]
	if issue := hostIssue(p, s.awaitedHost(validator, now), now); issue != nil {
		return issue, nil
	}
	if issue := crashLoopIssue(p, now); issue != nil || conditions.IsPodTrue(p, corev1.PodReady) {
		return issue, nil
	}
	if claim != nil && claim.Status.Phase != corev1.ClaimBound && now.Sub(claim.CreationTimestamp.Time) > gracePeriod {
		event, err := d.events.newest(ctx, claim.CreationTimestamp.Add(gracePeriod), claim.Namespace, claim.UID, "ProvisioningFailed", "FailedBinding")
		switch waited := volumeWait(p, now); {
		case event != "" || err != nil || claim.Status.Phase == corev1.ClaimLost || waited >= schedulingTimeout:
			return volumeIssue(claim, event), err
		case waited >= provisioningTime:
			return newIssue(conditions.ReasonUnschedulable, "pod %s waits for the volume of claim %s", p.Name, claim.Name), nil
		}
	}
	if issue := statusIssue(p, now); issue != nil {
		return issue, nil
	}
	if c := conditions.PodCondition(p, corev1.PodScheduled); p.Status.Phase == corev1.PodPending && c.Status != "" && now.Sub(c.LastTransitionTime.Time) > gracePeriod {
		event, err := d.events.newest(ctx, c.LastTransitionTime.Add(gracePeriod), p.Namespace, p.UID, "FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox")
		if err != nil || event == "" {
			return nil, err
		}
		return newIssue(conditions.ReasonCannotStart, "pod %s cannot start: %s", p.Name, event), nil
	}
	return nil, nil
}

// volumeWait returns how long a pod has waited for its volume. If the scheduler names another
// cause, the volume waits for the pod instead (WaitForFirstConsumer).
func volumeWait(p *corev1.Pod, now time.Time) time.Duration {
	c := conditions.PodCondition(p, corev1.PodScheduled)
	if c.Status == "" || c.Reason == corev1.PodReasonSchedulerError || strings.Contains(c.Message, unboundClaims) {
		return now.Sub(p.CreationTimestamp.Time)
	}
	return 0
}

// awaitsScheduler reports whether the issue of a validator's pod is likely to end without intervention.
func (s *observedState) awaitsScheduler(validator string) bool {
	return s.podIssues[validator].Reason == conditions.ReasonUnschedulable &&
		s.now.Sub(s.cluster.Pods[validator].CreationTimestamp.Time) < schedulingTimeout
}

// missingPodIssue returns why a pod was not created, such as a quota or a policy.
func (d *podDiagnosis) missingPodIssue(ctx context.Context, validator string, set *appsv1.StatefulSet, now time.Time) (*conditions.Issue, error) {
	if d.missingSince[validator].IsZero() {
		d.missingSince[validator] = now
	}
	if now.Sub(d.missingSince[validator]) < gracePeriod {
		return nil, nil
	}
	event, err := d.events.newest(ctx, time.Time{}, set.Namespace, set.UID, "FailedCreate")
	if err != nil || event == "" {
		return nil, err
	}
	reason := conditions.ReasonCannotStart
	if strings.Contains(event, "exceeded quota") || strings.Contains(event, "failed quota") {
		reason = conditions.ReasonQuotaExceeded
	}
	return newIssue(reason, "the pod of StatefulSet %s cannot be created: %s", set.Name, event), nil
}

// jobFailure returns why the pod of a Job cannot be created, if an event since a time says so. It finds the Job by its
// name, because the operator cannot read Jobs.
func (l *eventLookup) jobFailure(ctx context.Context, job client.ObjectKey, since time.Time) (string, error) {
	events, err := l.list(ctx, job.Namespace, "FailedCreate")

	message := ""
	for _, e := range events {
		if at := e.LastTimestamp.Time; e.InvolvedObject.Kind == "Job" && e.InvolvedObject.Name == job.Name && !at.Before(since) {
			message, since = statustext.Normalize(e.Message), at
		}
	}
	return message, err
}

// statusIssue returns what the status of a pod reports.
func statusIssue(p *corev1.Pod, now time.Time) *conditions.Issue {
	if p.Status.Phase == corev1.PodFailed {
		return newIssue(conditions.ReasonCrashing, "pod %s failed: %s", p.Name, statustext.Normalize(cmp.Or(p.Status.Message, p.Status.Reason)))
	}
	if c := conditions.PodCondition(p, corev1.PodScheduled); c.Status == corev1.ConditionFalse {
		isProvisioning := strings.Contains(c.Message, unboundClaims) && now.Sub(p.CreationTimestamp.Time) < provisioningTime
		if !isProvisioning {
			return newIssue(conditions.ReasonUnschedulable, "pod %s cannot be scheduled: %s", p.Name, statustext.Normalize(c.Message))
		}
	}
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if c.State.Waiting == nil {
			continue
		}
		message := statustext.Normalize(c.State.Waiting.Message)
		switch reason := c.State.Waiting.Reason; reason {
		case "", "ContainerCreating", "PodInitializing":
		case "CrashLoopBackOff":
			return newCrashLoopIssue(p, c)
		case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable":
			return newIssue(conditions.ReasonImageUnavailable, "pod %s cannot pull image %s (%s): %s. "+
				"Correct image or template.imagePullSecrets of the network or the validator",
				p.Name, c.Image, reason, message)
		default:
			return newIssue(conditions.ReasonCannotStart, "pod %s cannot start (%s): %s", p.Name, reason, message)
		}
	}
	return nil
}

// crashLoopIssue reports a pod that keeps crashing, also while its container runs.
func crashLoopIssue(p *corev1.Pod, now time.Time) *conditions.Issue {
	for _, c := range p.Status.ContainerStatuses {
		last, running := c.LastTerminationState.Terminated, c.State.Running
		isStable := running != nil && now.Sub(running.StartedAt.Time) >= stableTime
		if c.RestartCount >= minRestarts && last != nil && last.ExitCode != 0 && !isStable {
			return newCrashLoopIssue(p, c)
		}
	}
	return nil
}

// olderThanGenesis matches the errors of releases f1d728b and 8bc7d42 about a genesis of a later protocol version.
var olderThanGenesis = regexp.MustCompile(`has protocol version [23], but this program implements version 1|` +
	`genesis: .*unknown field \W+protocolVersion`)

// olderThanVersion3 is in the error of release 5d71f238 about a genesis of protocol version 3.
const olderThanVersion3 = "has protocol version 3, but this program implements versions up to 2"

// version2Issue explains how to keep an image that lacks the default version of a network with staking.
func version2Issue(p *corev1.Pod, image string) *conditions.Issue {
	network := p.Labels[resources.LabelNetwork]

	return newIssue(conditions.ReasonUnsupportedProtocol,
		"pod %s cannot run network %s, because image %s is too old for protocol version 3. "+
			"Remove it from the manifest, or set a newer release. "+
			"This image needs a new chain with spec.protocolVersion: 2. "+
			"To start one, which loses all blocks, delete the network, run \"%s\", and create it again with that field",
		p.Name, network, image, deleteRetainedCommand(p.Namespace, network))
}

func newCrashLoopIssue(p *corev1.Pod, c corev1.ContainerStatus) *conditions.Issue {
	cause := "no termination message"
	if t := c.LastTerminationState.Terminated; t != nil {
		cause = statustext.DescribeExit(t)
	}
	if strings.Contains(cause, olderThanVersion3) {
		return version2Issue(p, c.Image)
	}
	if olderThanGenesis.MatchString(cause) {
		return newIssue(conditions.ReasonUnsupportedProtocol,
			"pod %s cannot run network %s, because image %s is too old: %s. "+
				"Remove it from the manifest, or set a newer release. "+
				"ledger.maxDataBytes and staking need protocol version 2 or later",
			p.Name, p.Labels[resources.LabelNetwork], c.Image, cause)
	}
	if strings.Contains(cause, genesis.ErrProtocolVersion.Error()) {
		network := p.Labels[resources.LabelNetwork]
		return newIssue(conditions.ReasonUnsupportedProtocol, "pod %s cannot run network %s: %s. To move to the rules of this image, upgrade the operator to the same release, and fork the network: kubectl posnet fork -n %s %s NEW --image %s",
			p.Name, network, cause, p.Namespace, network, c.Image)
	}
	if release.LacksPprof(cause) {
		return newIssue(conditions.ReasonCrashing, "pod %s keeps crashing, because image %s is too old for spec.pprof. "+
			"Remove that field, or set a newer release", p.Name, c.Image)
	}
	return newIssue(conditions.ReasonCrashing, "pod %s keeps crashing: %s", p.Name, cause)
}

func volumeIssue(c *corev1.PersistentVolumeClaim, event string) *conditions.Issue {
	if c.Status.Phase == corev1.ClaimLost {
		return newIssue(conditions.ReasonVolumeUnavailable, "volume claim %s has lost its volume: restore the volume, or delete the claim, so that the validator starts with an empty one", c.Name)
	}

	cause := strings.TrimRight(fmt.Sprintf("volume claim %s has no volume yet: %s", c.Name, event), ":. ")
	return newIssue(conditions.ReasonVolumeUnavailable, "%s. Check its provisioner, or set spec.storage.storageClassName", cause)
}

func newIssue(reason, format string, args ...any) *conditions.Issue {
	return &conditions.Issue{Reason: reason, Message: fmt.Sprintf(format, args...)}
}
