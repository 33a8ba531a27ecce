package replace

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

// Reading is what a driver has read of a cluster.
type Reading struct {
	// Start is the time before the first request, so that a slow reading does not count toward a timeout.
	Start time.Time
	// PodsTime is the time at which the pods arrived.
	PodsTime time.Time

	Network *v1alpha1.PosNetwork
	Pods    map[string]*corev1.Pod // by validator
	Stale   freshness.StaleError
	Hosts   map[string]Host // those of Guard.HostsToRead
}

func (r *Reading) trustsStatus() bool { return len(r.Stale) == 0 }

// podHost returns the host of a node's pod; empty: there is no pod, or it is not scheduled.
func (r *Reading) podHost(name string) string {
	if pod := r.Pods[name]; pod != nil {
		return pod.Spec.NodeName
	}
	return ""
}

// HostsOf returns the hosts on which a process of a node can be.
func (r *Reading) HostsOf(name string) []string {
	replacement, _ := converge.NewReplacement(r.Network, name)
	return replacement.Hosts(r.podHost(name))
}

// selectNodes returns the named nodes if they exist. Without names, it returns the nodes of the host.
func (r *Reading) selectNodes(request Request) ([]string, error) {
	var all []string
	for _, v := range r.Network.Status.ValidatorStatuses {
		all = append(all, v.Name)
	}
	if len(request.Names) == 0 {
		return slices.DeleteFunc(all, func(name string) bool { return !slices.Contains(r.HostsOf(name), request.Host) }), nil
	}

	for _, name := range request.Names {
		if !slices.Contains(all, name) {
			return nil, SelectionError{fmt.Errorf("network %s has no validator %.80q: must be one of %s",
				r.Network.Name, name, strings.Join(all, ", "))}
		}
	}
	return request.Names, nil
}

// selectHosts returns the hosts that matter for the selected nodes, in order.
func (r *Reading) selectHosts(request Request, selected []string) (hosts []string) {
	if request.vacatesHost() {
		hosts = append(hosts, request.Host)
	}
	for _, name := range selected {
		hosts = append(hosts, r.HostsOf(name)...)
	}

	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// showsLoss reports whether the pod of a selected node shows that a host is lost.
func (r *Reading) showsLoss(host string, selected []string) bool {
	return slices.ContainsFunc(selected, func(name string) bool {
		return r.podHost(name) == host && r.hasLostPod(name, r.PodsTime)
	})
}

// hasLostPod reports whether the pod of a node shows that its host is lost.
func (r *Reading) hasLostPod(name string, now time.Time) bool {
	if r.podHost(name) == "" {
		return false
	}
	if heartbeat := r.Network.Status.LastHeartbeatTime; heartbeat != nil {
		now = heartbeat.Time // the local clock can be wrong
	}

	pod := r.Pods[name]
	return conditions.IsNodeLost(pod) || converge.IsDeletionOverdue(pod.DeletionTimestamp, now)
}
