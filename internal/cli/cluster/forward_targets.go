package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// maxForwardPods is the number of pods that are tried before the Service.
	maxForwardPods = 3
	// podForwardTimeout replaces forwardTimeout while there is another target to try.
	podForwardTimeout = 5 * time.Second
)

// forwardTarget is an argument of kubectl port-forward.
type forwardTarget struct {
	name    string
	timeout time.Duration // until the port works
}

// forwardTargets returns what to try, in this order, without a pod whose connection has just broken.
//
// The status knows of a frozen host within seconds, but its pods stay ready for almost a minute. The last resort is the
// Service, of which kubectl prefers a ready pod. It also serves users who may not read the network.
func (c *cluster) forwardTargets(ctx context.Context, broken string) (targets []forwardTarget) {
	if c.node != "" {
		return []forwardTarget{{name: "pod/" + podName(c.network, c.node), timeout: forwardTimeout}}
	}

	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()

	if n, err := c.getNetwork(ctx); err == nil {
		for _, name := range rankOnline(n.Status.ValidatorStatuses) {
			if pod := "pod/" + podName(c.network, name); pod != broken && len(targets) < maxForwardPods {
				targets = append(targets, forwardTarget{name: pod, timeout: podForwardTimeout})
			}
		}
	}

	// The Service NETWORK-api can lead to another network.
	return append(targets, forwardTarget{name: "service/" + c.network + "-nodes", timeout: forwardTimeout})
}

// rankOnline returns the nodes that are online: first one that votes from each host, then the other voters, then the rest.
func rankOnline(nodes []v1alpha1.ValidatorStatus) []string {
	var firstOfHost, voters, rest []string
	hosts := map[string]bool{}

	for _, v := range nodes {
		switch {
		case !v.Online:
		case !v.Voting:
			rest = append(rest, v.Name)
		case hosts[v.Host]:
			voters = append(voters, v.Name)
		default:
			hosts[v.Host] = true
			firstOfHost = append(firstOfHost, v.Name)
		}
	}

	return slices.Concat(firstOfHost, voters, rest)
}

// forwardToAny tries the targets until one works, and returns that target when its connection has ended.
func (c *cluster) forwardToAny(ctx context.Context, targets []forwardTarget, address string, onReady func()) (used string, err error) {
	for _, target := range targets {
		err = c.forwardOnce(ctx, target, address, func() {
			used = target.name
			onReady()
		})
		if used != "" || ctx.Err() != nil {
			break
		}
	}
	return used, err
}
