package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
)

// renewalTimeout is how long a command waits for the operator to renew a status.
const renewalTimeout = converge.HeartbeatInterval + 5*time.Second

// staleError has the reasons to doubt the status of networks, by their names.
type staleError map[string]string

func (e staleError) Error() string {
	var reasons []string
	for _, name := range slices.Sorted(maps.Keys(e)) {
		reasons = append(reasons, fmt.Sprintf("the status of %s may be outdated: %s", name, e[name]))
	}

	return strings.Join(reasons, "; ") + ": check that the operator runs and watches this namespace"
}

// Unwrap gives the error the exit code of an unknown result.
func (e staleError) Unwrap() error { return usage.Unknown(errors.New(e.Error())) }

// statusLog remembers the last status that a command has read of each network. A renewal between two reads shows that
// a status is current, even if a clock is wrong.
type statusLog map[string]statusRead

type statusRead struct {
	status       v1alpha1.PosNetworkStatus
	time         time.Time
	writtenAfter time.Time // by the local clock; zero: unknown
}

// observe records a status, and reports whether the operator was seen to renew it recently.
func (l statusLog) observe(n *v1alpha1.PosNetwork, now time.Time) bool {
	key := n.Namespace + "/" + n.Name
	last, isKnown := l[key]
	if isKnown && isRenewed(&last.status, &n.Status) {
		last.writtenAfter = last.time
	}

	l[key] = statusRead{status: *n.Status.DeepCopy(), time: now, writtenAfter: last.writtenAfter}
	return now.Sub(last.writtenAfter) <= converge.MaxHeartbeatAge
}

func isRenewed(earlier, later *v1alpha1.PosNetworkStatus) bool {
	if later.LastHeartbeatTime == nil {
		return !reflect.DeepEqual(earlier, later)
	}
	return !later.LastHeartbeatTime.Equal(earlier.LastHeartbeatTime)
}

// awaitsHeartbeat reports whether the next heartbeat after an earlier status is still to come. Operators up to 0.3.0 write none.
func awaitsHeartbeat(earlier, later *v1alpha1.PosNetwork) bool {
	hasHeartbeat := later.Status.LastHeartbeatTime != nil && converge.NeedsHeartbeat(&later.Spec, later.Status.Phase)

	return hasHeartbeat && !isRenewed(&earlier.Status, &later.Status)
}

// findStale returns the networks whose status may be outdated. They are in one namespace, and have just been read.
func (c *cluster) findStale(ctx context.Context, networks ...v1alpha1.PosNetwork) staleError {
	listPods := func() ([]corev1.Pod, bool) {
		pods, err := c.listPods(ctx)
		return pods, err == nil // most commands do not require the right to list pods
	}

	return c.statuses.findStale(sync.OnceValues(listPods), networks...)
}

// findStale records the statuses, and returns those that may be outdated. It calls listPods only if the pods matter.
func (l statusLog) findStale(listPods func() (pods []corev1.Pod, areKnown bool), networks ...v1alpha1.PosNetwork) staleError {
	now := time.Now()
	stale := staleError{}

	for i := range networks {
		switch n := &networks[i]; {
		case l.observe(n, now):
		case converge.IsStale(n, now):
			stale[n.Name] = describeHeartbeat(n)
		default:
			pods, areKnown := listPods()
			if down := findUnreportedDown(n, podsByValidator(pods, n.Name)); areKnown && len(down) > 0 {
				stale[n.Name] = "it counts nodes whose pods are down (" + strings.Join(down, ", ") + ")"
			}
		}
	}
	return stale
}

func describeHeartbeat(n *v1alpha1.PosNetwork) string {
	return "the operator last confirmed it at " + n.Status.LastHeartbeatTime.UTC().Format(time.RFC3339)
}

// findUnreportedDown returns the nodes that are online by the status, but not by their pods.
func findUnreportedDown(n *v1alpha1.PosNetwork, pods map[string]*corev1.Pod) (names []string) {
	for _, v := range n.Status.ValidatorStatuses {
		if v.Online && isDown(pods[v.Name]) {
			names = append(names, v.Name)
		}
	}
	return names
}

// isDown reports whether a pod, which can be nil, runs no node to rely on. A node that catches up is not ready, but not down.
func isDown(p *corev1.Pod) bool {
	if p == nil || p.DeletionTimestamp != nil || conditions.IsNodeLost(p) {
		return true
	}

	runsNode := func(c corev1.ContainerStatus) bool { return c.Name == "node" && c.State.Running != nil }
	return !conditions.IsPodTrue(p, corev1.PodReady) && !slices.ContainsFunc(p.Status.ContainerStatuses, runsNode)
}

// currentNetworks is like networks, but waits for the renewal of each status that may be outdated. If one is not
// renewed, it returns the networks together with a staleError.
func (c *cluster) currentNetworks(ctx context.Context) ([]v1alpha1.PosNetwork, error) {
	networks, err := c.networks(ctx)
	if err != nil {
		return nil, err
	}

	deadline := time.Now().Add(renewalTimeout)
	for isLast := false; ; {
		stale := c.findStale(ctx, networks...)
		if len(stale) == 0 {
			return networks, ctx.Err() // an interrupt can hide the pods
		}
		if isLast || !pause.For(ctx, pollInterval) {
			return networks, stale
		}

		isLast = time.Now().After(deadline)
		later, err := c.networks(ctx)
		if err != nil {
			return networks, errors.Join(stale, err)
		}
		networks = later
	}
}

// pollNetwork is like poll. It calls check only with a current status of the selected network.
func (c *cluster) pollNetwork(ctx context.Context, progress func(string), check func(*v1alpha1.PosNetwork) (string, error)) error {
	return poll(ctx, progress, func() (string, error) {
		n, err := c.getNetwork(ctx)
		if err != nil {
			return "", err
		}

		if stale := c.findStale(ctx, *n); len(stale) > 0 {
			return stale.Error(), nil
		}
		if ctx.Err() != nil { // the pods may not have been read
			return "", usage.Unknown(ctx.Err())
		}
		return check(n)
	})
}
