// Package miner serves the requests of kubectl posnet mine in the background.
package miner

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/internal/control/mining"
)

const (
	// SyncInterval is the time between two calls of Sync while a request runs. Each can cause a status write.
	SyncInterval = 500 * time.Millisecond
	// pollInterval limits the load that a tenant can cause. The nodes mine at their own speed.
	pollInterval = 200 * time.Millisecond
)

var errExpired = fmt.Errorf("the request was not renewed for %v", mining.RequestTTL)

// Miner serves the requests of one network. The zero value is ready. It must not be used concurrently.
type Miner struct {
	job *job // the newest; nil: there was none
}

// Sync starts, renews or ends the request in the annotation of a network, and returns the value of status.mining.
// It does not wait. The mining also ends with ctx, and soon after the last call. nodes are valid only with canSign.
func (m *Miner) Sync(ctx context.Context, n *v1alpha1.PosNetwork, nodes mining.Network, canSign bool) *v1alpha1.MiningStatus {
	text, isRequested := n.Annotations[v1alpha1.AnnotationMine]
	request, err := mining.ParseRequest(text)

	if m.job != nil && m.job.request.ID == request.ID {
		return m.job.update(request, nodes, canSign)
	}
	m.Cancel(errors.New("the request was withdrawn"))

	status := v1alpha1.MiningStatus{ID: request.ID, State: v1alpha1.MiningRunning}
	if stored := n.Status.Mining; stored != nil && stored.ID == request.ID {
		status = *stored // an earlier operator may have begun it
	}

	switch {
	case !isRequested:
		return nil
	case err != nil:
		finish(&status, err)
	case status.State != v1alpha1.MiningRunning:
	case !canSign:
		finish(&status, errors.New("the operator lacks the genesis or the authority's key: see the conditions"))
	case request.NetworkID != nodes.ID.String():
		finish(&status, fmt.Errorf("the request is for another chain than %s", nodes.ID.Short()))
	case m.job == nil || m.job.hasEnded(): // its last orders would replace the new ones
		m.job = &job{request: request, nodes: nodes, status: status}
		m.job.start(ctx)
	}
	return &status
}

// Cancel ends the request that runs, if there is one. It does not wait.
func (m *Miner) Cancel(cause error) {
	if m.job != nil {
		m.job.cancel(cause)
	}
}

func finish(s *v1alpha1.MiningStatus, err error) {
	s.State = v1alpha1.MiningSucceeded
	if err != nil {
		s.State = v1alpha1.MiningFailed
		s.Message = statustext.Normalize(err.Error())
	}
}

// job is the run for one request.
type job struct {
	request mining.Request
	cancel  context.CancelCauseFunc
	expiry  *time.Timer

	mu     sync.Mutex // guards the fields below
	nodes  mining.Network
	status v1alpha1.MiningStatus
}

func (j *job) start(ctx context.Context) {
	ctx, j.cancel = context.WithCancelCause(ctx)
	j.expiry = time.AfterFunc(mining.RequestTTL, func() { j.cancel(errExpired) })
	from := mining.Progress{Blocks: j.request.Blocks, Target: uint64(j.status.TargetHeight), Height: uint64(j.status.Height)}

	go func() {
		err := mining.Run(ctx, from, mining.Options{Network: j.network, Interval: pollInterval, Report: j.report})

		j.mu.Lock()
		defer j.mu.Unlock()
		finish(&j.status, err)
	}()
}

func (j *job) update(request mining.Request, nodes mining.Network, canSign bool) *v1alpha1.MiningStatus {
	if request != j.request {
		j.request = request
		j.expiry.Reset(mining.RequestTTL)
	}

	j.mu.Lock()
	defer j.mu.Unlock()

	if canSign { // the keys may be unreadable for one reconcile
		j.nodes = nodes
	}
	return new(j.status)
}

func (j *job) network() mining.Network {
	j.mu.Lock()
	defer j.mu.Unlock()

	return j.nodes
}

func (j *job) report(p mining.Progress) {
	j.mu.Lock()
	defer j.mu.Unlock()

	j.status.TargetHeight = int64(p.Target)
	j.status.Height = int64(p.Height)
}

func (j *job) hasEnded() bool {
	j.mu.Lock()
	defer j.mu.Unlock()

	return j.status.State != v1alpha1.MiningRunning
}
