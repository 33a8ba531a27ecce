package memory

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func (c *memoryCluster) createOpenSnapshot(name string) *v1alpha1.PosSnapshot {
	s := &v1alpha1.PosSnapshot{Spec: v1alpha1.PosSnapshotSpec{Network: alpha.Name}}
	s.Namespace, s.Name = alpha.Namespace, name
	c.check(c.client.Create(c.t.Context(), s))

	return s
}

// markSaved plays the controller of snapshots. It returns the name of the ConfigMap.
func (c *memoryCluster) markSaved(s *v1alpha1.PosSnapshot) string {
	content := &corev1.ConfigMap{}
	content.Namespace, content.Name = s.Namespace, v1alpha1.SnapshotConfigMap(s.Name)
	content.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind(v1alpha1.SnapshotKind))}
	c.check(c.client.Create(c.t.Context(), content))

	chain := c.network().Status
	status := v1alpha1.PosSnapshotStatus{Hash: "x", NetworkID: chain.NetworkID, Height: chain.Height}
	c.check(stored.ReplaceStatus(c.t.Context(), c.client, v1alpha1.SnapshotKind, s, status))

	return content.Name
}

func (c *memoryCluster) requestResetAfter(snapshot string) {
	c.requestReset()
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset.AfterSnapshot = snapshot })
	c.setResetOwner("helm", metav1.ManagedFieldsOperationApply)
}

func newSuspendedCluster(t *testing.T) *memoryCluster {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.suspend()

	return c
}

func TestResetStallsIfNoNodeCanSaveItsSnapshot(t *testing.T) {
	suitetest.Long(t)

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

func TestSavedAccountsLoseTheirOwnerBeforeTheCommit(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	old := c.chainObjects()
	content := c.markSaved(c.createOpenSnapshot("before"))
	hasOwner := func() bool { return len(get(c, content, &corev1.ConfigMap{}).OwnerReferences) > 0 }
	c.requestResetAfter("before")

	c.rejectPods(mustSpecify)
	if c.wantChainKept(); !hasOwner() {
		t.Error("a reset that waits has taken the ConfigMap from its snapshot")
	}

	c.jobs.admit = nil
	c.server.Admit = func(e memcluster.Event) error {
		if e.Kind == "ConfigMap" && e.Old != nil && e.Old.GetName() == content {
			return apierrors.NewBadRequest("rejected by the test")
		}
		return nil
	}
	c.advance(repairTime)
	c.wantChainKept()

	c.server.Admit = nil
	if c.wantNewChain(old); hasOwner() {
		t.Error("a rollback would delete the accounts with their PosSnapshot")
	}
}

func TestResetWaitsUnlessItsSnapshotHasTheAccounts(t *testing.T) {
	for name, tt := range map[string]struct {
		age       time.Duration
		height    uint64
		isDeleted bool // the ConfigMap
		suspends  bool // so that no trial lets the status catch up with the height
		waits     bool
	}{
		"the same deployment":     {age: time.Second, height: 2},
		"an earlier deployment":   {age: time.Hour, height: 2, waits: true},
		"the status lags":         {age: time.Hour, height: 2, suspends: true, waits: true},
		"the chain has not grown": {age: time.Hour, height: 1},
		"the ConfigMap is gone":   {height: 1, isDeleted: true, waits: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newRunningCluster(t, v1alpha1.RetainVolumes)
			content := c.markSaved(c.createOpenSnapshot("before"))
			if tt.isDeleted {
				c.remove(content, &corev1.ConfigMap{})
			}

			c.advance(tt.age)
			c.poll(tt.height)
			c.lastPoll.Head = c.polledNode("a")
			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = tt.suspends })
			c.requestResetAfter("before")

			if !tt.waits {
				c.wantNewChain(c.chainObjects())
				return
			}
			c.wantChainKept()
			c.wantCondition(v1alpha1.ConditionStalled, "True ResetBlocked")
			c.wantMention(v1alpha1.ConditionStalled, content)
		})
	}
}
