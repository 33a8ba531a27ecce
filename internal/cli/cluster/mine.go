package cluster

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/mining"
)

const (
	// miningPollInterval is shorter than the time between two reports of the operator.
	miningPollInterval = 250 * time.Millisecond
	// miningRenewInterval lets several renewals fail before the request expires.
	miningRenewInterval = mining.RequestTTL / 5
	// acceptTimeout is how long the operator may take for its first report. It needs one reconcile.
	acceptTimeout = 10 * time.Second
	// progressTimeout is how long a report may stay the same. An operator that runs gives up earlier.
	progressTimeout = 90 * time.Second
)

// Miner implements mine.Selector.
func (c *cluster) Miner(cmd *cobra.Command) (mining.Func, error) {
	return c.mine, c.selectNetwork(cmd.Context())
}

// Advancer implements mine.Selector.
func (*cluster) Advancer(*cobra.Command) (mining.AdvanceFunc, error) {
	return nil, errors.New("cannot advance the time in a cluster, where each node follows the clock of its host: " +
		"copy the accounts to a laptop with posnet fork, and advance there")
}

func (c *cluster) mine(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
	l := &miningLease{cluster: c, request: mining.Request{ID: rand.Text(), Blocks: blocks}}
	defer l.release(ctx)

	if err := l.acquire(ctx); err != nil {
		return err
	}
	return l.follow(ctx, report)
}

// miningLease keeps a request in the annotation of a network. Concurrent commands take turns.
type miningLease struct {
	cluster   *cluster
	request   mining.Request
	renewedAt time.Time // zero: there was no attempt to store it
}

// acquire stores the request when that of another command is gone or has expired.
func (l *miningLease) acquire(ctx context.Context) error {
	var other string
	var changedAt time.Time

	for ; ctx.Err() == nil; pause.For(ctx, miningPollInterval) {
		n, err := l.cluster.getNetwork(ctx)
		if err != nil {
			return err
		}
		if n.Status.NetworkID == "" {
			return fmt.Errorf("network %s has no chain yet: see %s", n.Name, l.cluster.advisedCommand("posnet", "status", n.Name))
		}

		if text := n.Annotations[v1alpha1.AnnotationMine]; text != other {
			other = text
			changedAt = time.Now()
		}
		if other != "" && time.Since(changedAt) < mining.RequestTTL {
			continue
		}

		l.request.NetworkID = n.Status.NetworkID
		l.renewedAt = time.Now()
		if err := l.cluster.annotate(ctx, n, v1alpha1.AnnotationMine, new(l.request.String())); !isConflict(err) {
			return err
		}
	}
	return ctx.Err()
}

// follow renews the request until the operator reports its result.
func (l *miningLease) follow(ctx context.Context, report func(mining.Progress)) error {
	var last v1alpha1.MiningStatus
	changedAt := time.Now()

	for failures := 0; pause.For(ctx, miningPollInterval); {
		n, err := l.cluster.getNetwork(ctx)
		if err != nil {
			if failures++; failures == maxPollFailures {
				return err
			}
			continue
		}
		failures = 0

		if s := n.Status.Mining; s != nil && s.ID == l.request.ID && *s != last {
			last = *s
			changedAt = time.Now()
			report(mining.Progress{Blocks: l.request.Blocks, Target: uint64(s.TargetHeight), Height: uint64(s.Height)})
		}

		if isFinished, err := checkMining(n, l.request, last, time.Since(changedAt)); isFinished || err != nil {
			return err
		}
		l.renew(ctx, n)
	}
	return ctx.Err()
}

// renew changes the request if that is due. After an error, the next call tries again.
func (l *miningLease) renew(ctx context.Context, n *v1alpha1.PosNetwork) {
	if time.Since(l.renewedAt) < miningRenewInterval {
		return
	}

	l.request.Renewals++
	if l.change(ctx, n, patchOperation{Op: "replace", Value: l.request.String()}) == nil {
		l.renewedAt = time.Now()
	}
}

// release deletes the request, also after Ctrl-C. If that fails, the request expires.
func (l *miningLease) release(ctx context.Context) {
	if l.renewedAt.IsZero() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), mining.RequestTTL)
	defer cancel()

	if n, err := l.cluster.getNetwork(ctx); err == nil && hasRequest(n, l.request) {
		_ = l.change(ctx, n, patchOperation{Op: "remove"})
	}
}

// patchOperation is a step of a JSON Patch.
type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value string `json:"value,omitempty"`
}

// change applies an operation to the annotation if that is still as in n. A resource version would conflict with each
// report of the operator.
func (l *miningLease) change(ctx context.Context, n *v1alpha1.PosNetwork, o patchOperation) error {
	o.Path = "/metadata/annotations/" + strings.ReplaceAll(v1alpha1.AnnotationMine, "/", "~1")
	patch, err := json.Marshal([]patchOperation{{Op: "test", Path: o.Path, Value: n.Annotations[v1alpha1.AnnotationMine]}, o})
	if err != nil {
		return err
	}

	_, err = l.cluster.output(ctx, "patch", networkResource, n.Name, fieldManager, "--type=json", "--patch="+string(patch))
	return err
}
