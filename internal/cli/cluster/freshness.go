package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

// renewalTimeout is how long a command waits for the operator to renew a status.
const renewalTimeout = converge.HeartbeatInterval + 5*time.Second

// staleError ends a command that cannot get a current status.
type staleError struct{ freshness.StaleError }

// Unwrap gives the error the exit code of an unknown result.
func (e staleError) Unwrap() error { return usage.Unknown(e.StaleError) }

// findStale returns the networks whose status may be outdated, by their titles. They have just been read.
func (c *cluster) findStale(ctx context.Context, networks ...v1alpha1.PosNetwork) freshness.StaleError {
	listPods := sync.OnceValues(func() ([]corev1.Pod, error) { return c.listPods(ctx) })
	stale, now := freshness.StaleError{}, time.Now()

	for _, n := range networks {
		podsOf := func(network string) (map[string]*corev1.Pod, bool) {
			pods, err := listPods()
			if c.allNamespaces {
				pods = slices.DeleteFunc(slices.Clone(pods), func(p corev1.Pod) bool { return p.Namespace != n.Namespace })
			}
			return podsByValidator(pods, network), err == nil // most commands do not require the right to list pods
		}

		if reason, isStale := c.statuses.Observe(now, podsOf, n)[n.Name]; isStale {
			stale[c.title(&n)] = reason
		}
	}

	return stale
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
			return networks, staleError{stale}
		}

		isLast = time.Now().After(deadline)
		later, err := c.networks(ctx)
		if err != nil {
			return networks, errors.Join(staleError{stale}, err)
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
			return "", usage.Unknown(context.Cause(ctx))
		}
		return check(n)
	})
}
