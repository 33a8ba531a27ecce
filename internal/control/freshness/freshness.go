// Package freshness decides whether a client may rely on the status of a network. It reads no clock and no cluster.
package freshness

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

// StaleError has the reasons to doubt the status of networks, by their names.
type StaleError map[string]string

func (e StaleError) Error() string {
	var reasons []string
	for _, name := range slices.Sorted(maps.Keys(e)) {
		reasons = append(reasons, fmt.Sprintf("the status of %s may be outdated: %s", name, e[name]))
	}

	return strings.Join(reasons, "; ") + ": check that the operator runs and watches this namespace"
}

// Log remembers the last status that a client has read of each network. A renewal between two reads shows that
// a status is current, even if a clock is wrong.
type Log map[string]statusRead

type statusRead struct {
	status       v1alpha1.PosNetworkStatus
	time         time.Time
	writtenAfter time.Time // by the local clock; zero: unknown
}

// PodSource returns the pods of a network by validator, and whether the client may read them.
type PodSource func(network string) (pods map[string]*corev1.Pod, areKnown bool)

// Observe records statuses that have just been read, and returns those that may be outdated. It calls podsOf only if
// the pods matter.
func (l Log) Observe(now time.Time, podsOf PodSource, networks ...v1alpha1.PosNetwork) StaleError {
	stale := StaleError{}

	for i := range networks {
		n := &networks[i]
		writtenAfter := l.record(n, now)
		if now.Sub(writtenAfter) <= converge.MaxHeartbeatAge {
			continue
		}

		if converge.IsStale(n, now) {
			stale[n.Name] = DescribeHeartbeat(n)
			continue
		}

		pods, areKnown := podsOf(n.Name)
		if down := findUnreportedDown(n, pods); areKnown && len(down) > 0 {
			stale[n.Name] = "it counts nodes whose pods are down (" + strings.Join(down, ", ") + ")"
		}
	}
	return stale
}

// record stores a status, and returns the time of the last read before its renewal.
func (l Log) record(n *v1alpha1.PosNetwork, now time.Time) (writtenAfter time.Time) {
	key := n.Namespace + "/" + n.Name
	last, isKnown := l[key]
	if isKnown && isRenewed(&last.status, &n.Status) {
		last.writtenAfter = last.time
	}

	l[key] = statusRead{status: *n.Status.DeepCopy(), time: now, writtenAfter: last.writtenAfter}
	return last.writtenAfter
}

func isRenewed(earlier, later *v1alpha1.PosNetworkStatus) bool {
	if later.LastHeartbeatTime == nil {
		return !reflect.DeepEqual(earlier, later)
	}
	return !later.LastHeartbeatTime.Equal(earlier.LastHeartbeatTime)
}

// AwaitsHeartbeat reports whether the next heartbeat after an earlier status is still to come.
func AwaitsHeartbeat(earlier, later *v1alpha1.PosNetwork) bool {
	hasHeartbeat := later.Status.LastHeartbeatTime != nil && converge.NeedsHeartbeat(&later.Spec, later.Status.Phase)

	return hasHeartbeat && !isRenewed(&earlier.Status, &later.Status)
}

// DescribeHeartbeat returns the reason to doubt a status that has an old heartbeat.
func DescribeHeartbeat(n *v1alpha1.PosNetwork) string {
	return "the operator last confirmed it at " + n.Status.LastHeartbeatTime.UTC().Format(time.RFC3339)
}

// findUnreportedDown returns the nodes that are online by the status, but not by their pods.
func findUnreportedDown(n *v1alpha1.PosNetwork, pods map[string]*corev1.Pod) (names []string) {
	for _, v := range n.Status.ValidatorStatuses {
		if v.Online && IsDown(pods[v.Name]) {
			names = append(names, v.Name)
		}
	}
	return names
}

// IsDown reports whether a pod, which can be nil, runs no node to rely on. A node that catches up is not ready, but not down.
func IsDown(p *corev1.Pod) bool {
	if p == nil || p.DeletionTimestamp != nil || conditions.IsNodeLost(p) {
		return true
	}

	runsNode := func(c corev1.ContainerStatus) bool { return c.Name == "node" && c.State.Running != nil }
	return !conditions.IsPodTrue(p, corev1.PodReady) && !slices.ContainsFunc(p.Status.ContainerStatuses, runsNode)
}
