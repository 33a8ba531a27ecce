package controllers

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/client"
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
// The pod that replaces the operator of a lost host would wait for the whole duration again. So would the operator of a
// new installation: helm uninstall removes the rights of the last leader before that can release its lease.
type leaderLease struct {
	resourcelock.Interface // nil before connect

	pods client.Reader
}

// connect creates the lock, which records its Events through the manager.
func (l *leaderLease) connect(m manager.Manager, o manager.Options) (err error) {
	config := *m.GetConfig() // the lock changes its timeout

	l.pods = m.GetAPIReader()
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
	if l.isDeletedPod(ctx, record.HolderIdentity) {
		record.LeaseDurationSeconds = health.AbandonedLeaseSeconds(record.LeaseDurationSeconds)
	}
	return record, raw, nil
}

// isDeletedPod reports whether another holder was a pod of the operator that is known to be gone.
func (l *leaderLease) isDeletedPod(ctx context.Context, holder string) bool {
	host, _, _ := strings.Cut(holder, "_") // a UUID follows
	if isPod := strings.Contains(host, "-operator-"); !isPod || holder == l.Identity() {
		return false
	}

	namespace, _, _ := strings.Cut(l.Describe(), "/")
	return apierrors.IsNotFound(l.pods.Get(ctx, client.ObjectKey{Namespace: namespace, Name: host}, &corev1.Pod{}))
}
