package cluster

import (
	"context"
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/posnet/posnet/internal/control/replace"
)

// isHostName reports whether a Node can have a name. kubectl could take any other string for a flag.
func isHostName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

// readHosts reads the Nodes of hosts, and the Leases of those that are not lost.
func (c *cluster) readHosts(ctx context.Context, names []string) (_ map[string]replace.Host, err error) {
	hosts := map[string]replace.Host{}
	for _, name := range names {
		host := c.readHost(ctx, name)
		if !host.IsLost() {
			if host.Lease, err = c.readLease(ctx, name); err != nil {
				return nil, err
			}
		}
		hosts[name] = host
	}
	return hosts, nil
}

// readHost reads the Node of a host. It ignores errors, because the user may lack the right to read Nodes.
func (c *cluster) readHost(ctx context.Context, name string) replace.Host {
	if !isHostName(name) {
		return replace.Host{IsMissing: true}
	}

	out, err := c.output(ctx, "get", "nodes", name, "--ignore-not-found", "--output=json")
	if err == nil && len(out) == 0 {
		return replace.Host{IsMissing: true}
	}

	var node corev1.Node
	if err != nil || json.Unmarshal(out, &node) != nil {
		return replace.Host{}
	}
	return replace.Host{Node: &node}
}

func (c *cluster) readLease(ctx context.Context, host string) (replace.Lease, error) {
	leases := *c
	leases.namespace = corev1.NamespaceNodeLease

	requestTime := time.Now()
	out, err := leases.output(ctx, "get", "leases.coordination.k8s.io", host, "--output=jsonpath={.spec.renewTime}")
	if err != nil && !isUnreadable(err) {
		return replace.Lease{}, err
	}
	return replace.Lease{RenewTime: string(out), RequestTime: requestTime, ResponseTime: time.Now()}, nil
}
