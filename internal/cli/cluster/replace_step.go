package cluster

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

// replaceStep is the first step of a plan, after its deletions. Kubernetes removes an old pod when its process has
// ended, and the StatefulSet then creates the new one.
type replaceStep struct {
	*replacer
	plan      *replacePlan
	deletedAt time.Time
}

// runStep deletes the volume claims and the pods of the first step, and waits until their nodes vote again.
func (r *replacer) runStep(ctx context.Context, plan *replacePlan) error {
	c := r.cluster
	names := namesOf(plan.steps[0])

	for _, name := range names {
		// The claim is deleted first, so that the new pod cannot use it. Kubernetes removes it after the old pod.
		if err := c.startDeletion(ctx, "persistentvolumeclaims", claimName(c.network, name)); err != nil {
			return err
		}
		if err := c.startDeletion(ctx, "pods", podName(c.network, name)); err != nil {
			return err
		}
	}

	s := replaceStep{replacer: r, plan: plan, deletedAt: time.Now()}
	if err := poll(ctx, r.progress, func() (string, error) { return s.advance(ctx) }); err != nil {
		return err
	}

	for _, name := range names {
		r.onDone(name)
	}
	return nil
}

// advance returns what the step waits for; empty: it is complete.
func (s replaceStep) advance(ctx context.Context) (awaited string, err error) {
	pods, err := s.cluster.pods(ctx)
	if err != nil {
		return "", err
	}

	for _, name := range namesOf(s.plan.steps[0]) {
		state, err := s.advancePod(ctx, name, pods[name])
		if err != nil {
			return "", err
		}
		awaited = cmp.Or(awaited, state)
	}
	if awaited != "" {
		return awaited, nil
	}

	n, err := s.cluster.getNetwork(ctx)
	if err != nil {
		return "", err
	}
	if stale := s.cluster.findStale(ctx, *n); len(stale) > 0 {
		return stale.Error(), nil
	}

	for _, r := range s.plan.steps[0] {
		if !r.IsDone(n) || freshness.AwaitsHeartbeat(s.plan.network, n) {
			return "waiting until " + r.Name() + " votes", nil
		}
	}
	return "", nil
}

// advancePod returns what the pod of a node waits for; empty: it is new and ready.
func (s replaceStep) advancePod(ctx context.Context, name string, pod *corev1.Pod) (string, error) {
	switch old := s.plan.pods[name]; {
	case pod == nil:
		return "waiting for the new pod", nil
	case pod.Spec.NodeName == "":
		return "waiting for the new volume", nil
	case old != nil && pod.UID == old.UID:
		return fmt.Sprintf("waiting until the old process on node %s has ended", pod.Spec.NodeName), s.removeIfLost(ctx, name, pod)
	case pod.Spec.NodeName == s.host:
		return "", fmt.Errorf("the new pod of %s is on node %s again: run kubectl cordon %[2]s, and repeat this command", name, s.host)
	case pod.DeletionTimestamp != nil || !conditions.IsPodTrue(pod, corev1.PodReady):
		return "waiting until the new pod is ready", nil
	}
	return "", nil
}

// removeIfLost removes an old pod that no kubelet will remove. It waits until Kubernetes has noticed the loss of the
// host. Before that, the scheduler could choose the same host for the new pod.
func (s replaceStep) removeIfLost(ctx context.Context, name string, pod *corev1.Pod) error {
	grace := time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)) * time.Second
	isOverdue := converge.IsDeletionOverdue(&metav1.Time{Time: s.deletedAt.Add(grace)}, time.Now())
	isNoticed := s.plan.hasLostPod(name) || conditions.IsNodeLost(pod) || s.cluster.readHost(ctx, pod.Spec.NodeName).isLost

	switch {
	case !isNoticed && !isOverdue:
		return nil
	case s.acceptRisk:
		return s.cluster.forceDeletion(ctx, pod)
	}
	return fmt.Errorf("the volume claim is deleted, but node %s does not respond, and %s may still run and vote there: "+
		"do not delete its pod by force, but shut the node down first. %s", pod.Spec.NodeName, name, s.riskHint)
}

func (c *cluster) startDeletion(ctx context.Context, args ...string) error {
	_, err := c.output(ctx, append(append([]string{"delete"}, args...), "--ignore-not-found", "--wait=false")...)
	return err
}

// forceDeletion removes a pod without its kubelet, but not a later pod of the same name.
func (c *cluster) forceDeletion(ctx context.Context, pod *corev1.Pod) error {
	options := fmt.Sprintf(`{"apiVersion":"v1","kind":"DeleteOptions","gracePeriodSeconds":0,"preconditions":{"uid":%q}}`, pod.UID)
	path := "/api/v1/namespaces/" + pod.Namespace + "/pods/" + pod.Name
	_, err := c.run(ctx, strings.NewReader(options), "delete", "--raw="+path, "--filename=-")
	if err == nil || isConflict(err) {
		return nil
	}

	// Only --raw can send a UID, but it fails behind a proxy whose URL has a path.
	onLostHost := "--field-selector=metadata.name=" + pod.Name + ",spec.nodeName=" + pod.Spec.NodeName
	return c.startDeletion(ctx, "pods", onLostHost, "--force", "--grace-period=0")
}
