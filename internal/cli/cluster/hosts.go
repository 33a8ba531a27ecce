package cluster

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/posnet/posnet/internal/control/converge"
)

// kubeletTimeout is how long a Lease may stay the same before its host counts as lost. A kubelet renews it every ten
// seconds, and a busy one can miss a renewal.
const kubeletTimeout = 30 * time.Second

// hostInfo is what the Node of a host says. It is the zero value if the user may not read Nodes.
type hostInfo struct {
	exists      bool
	isLost      bool // Kubernetes has noticed the loss, and schedules no pod there
	acceptsPods bool // it is not cordoned
}

// isHostName reports whether a Node can have a name. kubectl could take any other string for a flag.
func isHostName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

func (c *cluster) readHost(ctx context.Context, name string) hostInfo {
	if !isHostName(name) {
		return hostInfo{isLost: true}
	}

	out, err := c.output(ctx, "get", "nodes", name, "--ignore-not-found", "--output=json")
	if err == nil && len(out) == 0 {
		return hostInfo{isLost: true}
	}

	var node corev1.Node
	if err != nil || json.Unmarshal(out, &node) != nil {
		return hostInfo{}
	}

	isSilent := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown
	}
	return hostInfo{exists: true, isLost: slices.ContainsFunc(node.Status.Conditions, isSilent), acceptsPods: !node.Spec.Unschedulable}
}

// hostWatch finds out whether the kubelet of a host runs, by repeated reads of its Lease. It compares no clocks.
type hostWatch struct {
	hostInfo
	state     converge.HostState
	isPending bool // a later read decides the state

	renewTime string    // of the Lease at the last read
	changedAt time.Time // when renewTime was first read
}

func (w *hostWatch) update(ctx context.Context, c *cluster, host string) error {
	if w.hostInfo = c.readHost(ctx, host); w.isLost {
		w.settle(converge.HostLost)
		return nil
	}

	leases := *c
	leases.namespace = corev1.NamespaceNodeLease
	unchangedFor := time.Since(w.changedAt) // a slow response does not count
	out, err := leases.output(ctx, "get", "leases.coordination.k8s.io", host, "--output=jsonpath={.spec.renewTime}")
	if err != nil && !isUnreadable(err) {
		return err
	}

	renewTime := string(out)
	switch {
	case renewTime == "":
		w.settle(converge.HostUnknown)
	case w.renewTime == "":
		w.isPending = true
	case renewTime != w.renewTime:
		w.settle(converge.HostAlive)
	case unchangedFor > kubeletTimeout:
		w.settle(converge.HostLost)
	}

	if renewTime != w.renewTime {
		w.renewTime = renewTime
		w.changedAt = time.Now()
	}
	return nil
}

func (w *hostWatch) settle(state converge.HostState) {
	w.state = state
	w.isPending = false
}
