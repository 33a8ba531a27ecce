package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
)

func (c *memoryCluster) createOpenSnapshot(name string) *v1alpha1.PosSnapshot {
	s := &v1alpha1.PosSnapshot{Spec: v1alpha1.PosSnapshotSpec{Network: alpha.Name}}
	s.Namespace, s.Name = alpha.Namespace, name
	c.check(c.client.Create(c.t.Context(), s))

	return s
}

func (c *memoryCluster) markSaved(s *v1alpha1.PosSnapshot) {
	status := v1alpha1.PosSnapshotStatus{Hash: "x", NetworkID: c.network().Status.NetworkID}
	c.check(stored.ReplaceStatus(c.t.Context(), c.client, v1alpha1.SnapshotKind, s, status))
}

func newSuspendedCluster(t *testing.T) *memoryCluster {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	c.reconcileOften()
	for _, name := range []string{"a", "b", "c", "d"} {
		c.remove(resources.PodName(alpha.Name, name), &corev1.Pod{})
	}

	c.poll(1)
	c.reconcile()
	c.wantCondition(v1alpha1.ConditionReady, "True Hibernated")

	return c
}

func TestResetStallsIfNoNodeCanSaveItsSnapshot(t *testing.T) {
	for name, tt := range map[string]struct {
		resumes, hasSnapshot bool
		afterSnapshot        string
	}{
		"the edit resumes the network": {resumes: true, hasSnapshot: true, afterSnapshot: "before"},
		"it stays suspended":           {hasSnapshot: true, afterSnapshot: "before"},
		"the snapshot is missing":      {resumes: true, afterSnapshot: "before"},
		"the request does not name it": {hasSnapshot: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newSuspendedCluster(t)
			if tt.hasSnapshot {
				c.createOpenSnapshot("before")
			}
			c.requestReset()
			c.edit(func(s *v1alpha1.PosNetworkSpec) {
				s.Hibernate = !tt.resumes
				s.Reset.AfterSnapshot = tt.afterSnapshot
			})

			c.wantChainKept()
			c.wantCondition(v1alpha1.ConditionStalled, "True ResetBlocked")
			c.wantMention(v1alpha1.ConditionStalled, "PosSnapshot before", "resume")
		})
	}
}

func TestResetProceedsOnceItsSnapshotIsSaved(t *testing.T) {
	for name, isSuspended := range map[string]bool{"one edit saves, resets and suspends": false, "it was suspended before": true} {
		t.Run(name, func(t *testing.T) {
			c := newRunningCluster(t, v1alpha1.RetainVolumes)
			if isSuspended {
				c = newSuspendedCluster(t)
			}

			snapshot := c.createOpenSnapshot("before")
			old := c.requestReset()
			c.edit(func(s *v1alpha1.PosNetworkSpec) {
				s.Hibernate = true
				s.Reset.AfterSnapshot = snapshot.Name
			})
			c.wantChainKept()
			if !isSuspended {
				c.wantNotStalled()
			}

			c.markSaved(snapshot)
			c.reconcileOften()
			if status := c.network().Status; status.NetworkID == old {
				t.Fatalf("the reset has not begun: %+v", status.Conditions)
			}
		})
	}
}
