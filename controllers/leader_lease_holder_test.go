package controllers

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// heldLease is one that has not expired.
type heldLease struct {
	resourcelock.LeaseLock
	holder string
}

func (l *heldLease) Get(context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	renewed := metav1.NewTime(time.Now().Add(time.Hour))
	return &resourcelock.LeaderElectionRecord{HolderIdentity: l.holder, RenewTime: renewed, LeaseDurationSeconds: 35}, nil, nil
}

func TestLeaseOfADeletedPodIsShort(t *testing.T) {
	c := newMemoryCluster(t, v1alpha1.RetainVolumes)
	c.check(c.client.Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: "posnet-operator-runs"}}))

	for holder, want := range map[string]int{"posnet-operator-gone_1": 7, "posnet-operator-runs_1": 35, "laptop_1": 35} {
		for _, isUnreadable := range []bool{false, true} {
			lock := &heldLease{holder: holder}
			lock.LeaseMeta.Namespace = "system"
			c.connection.Decide = nil
			if isUnreadable {
				c.connection.Decide = func(memcluster.Request) memcluster.Outcome { return memcluster.Refused }
				want = 35
			}

			record, _, err := (&leaderLease{Interface: lock, pods: c.reconciler.apiReader}).Get(t.Context())
			if err != nil || record.LeaseDurationSeconds != want {
				t.Errorf("%s, unreadable %t: got %+v, %v", holder, isUnreadable, record, err)
			}
		}
	}
}
