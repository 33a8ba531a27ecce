package controllers

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/posnet/posnet/controllers/internal/health"
)

const (
	// leaseName is the Lease for leader election.
	leaseName = "posnet-operator"
	// defaultLeaseDuration lets the leader outlast an outage of the API server of more than 20 seconds.
	defaultLeaseDuration = 35 * time.Second
	// leaseMargin is how much earlier than the end of its lease a leader gives up.
	leaseMargin = 5 * time.Second
)

// leaderLease shortens the wait for a lease that has already expired. client-go ignores the time of the last renewal.
// The pod that replaces the operator of a lost host would wait for the whole duration again.
type leaderLease struct {
	resourcelock.Interface // nil before connect
}

// connect creates the lock, which records its Events through the manager.
func (l *leaderLease) connect(m manager.Manager, o manager.Options) (err error) {
	config := *m.GetConfig() // the lock changes its timeout

	l.Interface, err = leaderelection.NewResourceLock(&config, m, leaderelection.Options{
		LeaderElection:          true,
		LeaderElectionID:        o.LeaderElectionID,
		LeaderElectionNamespace: o.LeaderElectionNamespace,
		RenewDeadline:           *o.RenewDeadline,
	})
	if err != nil {
		return fmt.Errorf("set up leader election: %w", err)
	}
	return nil
}

// Get implements resourcelock.Interface.
func (l *leaderLease) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	record, raw, err := l.Interface.Get(ctx)
	if err != nil {
		return nil, nil, err
	}

	record.LeaseDurationSeconds = health.LeaseWaitSeconds(record.RenewTime.Time, record.LeaseDurationSeconds, time.Now())
	return record, raw, nil
}
