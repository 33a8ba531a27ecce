package memory

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
)

const nextChainOfAlpha = "alpha-next-chain"

// chainObjects returns the names of what belongs to one chain, by UID.
func (c *memoryCluster) chainObjects() map[apitypes.UID]string {
	cluster, err := state.ReadCluster(c.t.Context(), c.client, c.network())
	c.check(err)

	objects := map[apitypes.UID]string{}
	for _, o := range cluster.View().Objects {
		if slices.Contains([]string{"Secret", "ConfigMap", "PersistentVolumeClaim", "StatefulSet"}, state.KindOf(o)) && o.GetName() != appEnvOfAlpha {
			objects[o.GetUID()] = o.GetName()
		}
	}
	for _, pod := range cluster.Pods {
		objects[pod.UID] = pod.Name
	}
	return objects
}

func (c *memoryCluster) requestReset() (id string) {
	id = c.network().Status.NetworkID
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset = &v1alpha1.Reset{NetworkID: id} })

	return id
}

// reconcileOften suffices for a whole reset.
func (c *memoryCluster) reconcileOften() {
	for range 6 {
		c.reconcile()
	}
}

func (c *memoryCluster) wantChainKept() {
	c.t.Helper()

	before, id := c.chainObjects(), c.network().Status.NetworkID
	maps.DeleteFunc(before, func(_ apitypes.UID, name string) bool { return name == nextChainOfAlpha })
	c.reconcileOften()

	if after := c.chainObjects(); !maps.Equal(before, after) || c.network().Status.NetworkID != id {
		c.t.Fatalf("the chain had the objects %v\nand now has %v", before, after)
	}
}

// wantNewChain completes a reset, and starts its pods.
func (c *memoryCluster) wantNewChain(old map[apitypes.UID]string) {
	c.t.Helper()

	c.reconcileOften()
	for uid, name := range c.chainObjects() {
		if old[uid] != "" || name == nextChainOfAlpha {
			c.t.Fatalf("%s remains", name)
		}
	}

	c.chain = nil
	c.startPods("a", "b", "c", "d")
	c.poll(0)
	c.reconcile()
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")

	if s := c.network().Status; s.Height != 0 || s.NetworkID != c.statefulSet("a").Annotations[v1alpha1.AnnotationNetworkID] {
		c.t.Fatalf("the status is not that of the new chain: %+v", s)
	}
}

func (c *memoryCluster) wantResetState(want v1alpha1.ResetState) {
	c.t.Helper()

	if n := c.network(); !reset.HasState(n, want) {
		c.t.Fatalf("the reset is %+v, want %s", n.Status.Reset, want)
	}
}

func TestResetActsOnce(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	service := get(c, "alpha-api", &corev1.Service{}).UID
	c.events = nil

	first := c.requestReset()
	c.wantNewChain(c.chainObjects())
	c.wantResetState(v1alpha1.ResetComplete)
	c.wantChainKept()

	c.requestReset()
	c.wantNewChain(c.chainObjects())
	if !slices.Equal(c.events, []string{"Normal Reset", "Normal Reset"}) || get(c, "alpha-api", &corev1.Service{}).UID != service {
		t.Errorf("the Service is replaced, or the Events are wrong: %v", c.events)
	}

	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset = nil })
	c.wantChainKept()

	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset = &v1alpha1.Reset{NetworkID: first} }) // a reverted commit
	c.wantChainKept()
	c.wantResetState(v1alpha1.ResetComplete)

	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset.NetworkID = strings.Repeat("0", 64) })
	c.wantChainKept()
	c.wantResetState(v1alpha1.ResetIgnored)
	c.wantWarning("ResetIgnored", "status.networkId")
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
}

func TestNewNetworkIgnoresACopiedRequest(t *testing.T) {
	c := newMemoryCluster(t, v1alpha1.RetainVolumes)
	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Reset = &v1alpha1.Reset{NetworkID: strings.Repeat("0", 64), Snapshot: "of-another-namespace"}
	})

	c.wantNewChain(nil)
	c.wantResetState(v1alpha1.ResetIgnored)
}

func TestRequestOfANewNetworkSparesItsRestoredChain(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	old := c.chainObjects()
	id := c.requestReset()
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { n.Status = v1alpha1.PosNetworkStatus{} })

	c.reconcileOften()
	if status := c.network().Status; status.NetworkID != id || !maps.Equal(old, c.chainObjects()) {
		t.Fatalf("the restored chain is deleted: %+v", status.Reset)
	}
	c.wantResetState(v1alpha1.ResetComplete)
	c.wantWarning("ResetIgnored", "spec.reset")

	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset = nil }) // as the Warning advises
	c.reconcile()
	c.requestReset()
	c.wantNewChain(old)
}

func TestResetDeletesNothingUnlessItCanSucceed(t *testing.T) {
	editing := func(change func(*v1alpha1.PosNetworkSpec)) func(*memoryCluster) {
		return func(c *memoryCluster) { c.edit(change) }
	}

	for name, tt := range map[string]struct {
		prepare func(*memoryCluster)
		reason  string
	}{
		"a pause":               {editing(func(s *v1alpha1.PosNetworkSpec) { s.Paused = true }), "Paused"},
		"an invalid rule":       {editing(func(s *v1alpha1.PosNetworkSpec) { s.Builder.When = "(" }), "InvalidSpec"},
		"an invalid pod":        {editing(func(s *v1alpha1.PosNetworkSpec) { s.Template.PriorityClassName = "?" }), "InvalidSpec"},
		"its snapshot":          {editing(func(s *v1alpha1.PosNetworkSpec) { s.Reset.Snapshot = "x" }), "WaitingForSnapshot"},
		"a snapshot to save":    {editing(func(s *v1alpha1.PosNetworkSpec) { s.Reset.AfterSnapshot = "x" }), "WaitingForSnapshot"},
		"the ledger's snapshot": {editing(func(s *v1alpha1.PosNetworkSpec) { s.Ledger.Snapshot = "x" }), "WaitingForSnapshot"},
		"a rejected Secret":     {func(c *memoryCluster) { c.rejected = nextChainOfAlpha }, "ObjectRejected"},
		"a claim without labels": {func(c *memoryCluster) {
			update(c, claimOfD, &corev1.PersistentVolumeClaim{}, func(claim *corev1.PersistentVolumeClaim) { claim.Labels = nil })
		}, "NameConflict"},
		"a pod without labels and StatefulSet": {func(c *memoryCluster) {
			update(c, podOfD, &corev1.Pod{}, func(p *corev1.Pod) { p.Labels = nil })
			c.remove("alpha-d", &appsv1.StatefulSet{})
		}, "NameConflict"},
		"a name of another network": {func(c *memoryCluster) {
			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators = append(s.Validators, v1alpha1.Validator{Name: "x-y"}) })
			other := c.network()
			other.Name, other.UID, other.Spec.Storage.WhenDeleted = "alpha-x", "other", v1alpha1.DeleteVolumes
			c.check(c.client.Create(c.t.Context(), resources.KeysSecret(other, "y", config.Keys{})))
		}, "NameConflict"},
		"a snapshot is being taken": {func(c *memoryCluster) {
			s := &v1alpha1.PosSnapshot{Spec: v1alpha1.PosSnapshotSpec{Network: alpha.Name}}
			s.Namespace, s.Name = alpha.Namespace, "x"
			c.check(c.client.Create(c.t.Context(), s))
		}, "WaitingForSnapshot"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newRunningCluster(t, v1alpha1.RetainVolumes)
			c.requestReset()
			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.LogLevel, s.Validators[3].Stake = "debug", 4 }) // for the next chain
			tt.prepare(c)

			c.wantChainKept()
			c.wantResetState(v1alpha1.ResetWaiting)
			c.wantCondition(v1alpha1.ConditionReady, "False "+tt.reason)
			if len(c.tracked.StakeChanges) > 0 {
				t.Errorf("the old chain gets %v", c.tracked.StakeChanges)
			}

			c.reconcileAfter(reset.StallTime + time.Second)
			if n := c.network(); meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionStalled) == n.Spec.Paused {
				t.Errorf("only a pause may hold up a reset without a stall: %v", n.Status.Conditions)
			}
		})
	}
}

func TestResetRepairs(t *testing.T) {
	suitetest.Long(t)

	for name, damage := range map[string]func(*memoryCluster){
		"lost keys": func(c *memoryCluster) { c.remove("alpha-b-keys", &corev1.Secret{}) },
		"only volumes are left": func(c *memoryCluster) {
			c.remove("alpha-authority", &corev1.Secret{})
			c.remove("alpha-genesis", &corev1.ConfigMap{})
			for _, set := range alphaSets {
				c.remove(set, &appsv1.StatefulSet{})
			}
		},
		"a locked key": (*memoryCluster).loseHostDuringMove,
		"a lost host": func(c *memoryCluster) {
			c.deleteHost("host-d")
			c.mayForce = podOfD
			c.t.Cleanup(func() {
				if c.mayForce != "" {
					c.t.Error("the pod waits for its kubelet")
				}
			})
		},
		"faults and a divergence": func(c *memoryCluster) {
			c.orderFault("disconnect a")
			update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { n.Annotations[v1alpha1.AnnotationAcknowledgedDivergence] = "9" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newHostedCluster(t)
			damage(c)
			c.reconcile()

			c.reconciler.Settings.ReplaceOnDrain = false
			c.requestReset()
			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset.Snapshot = "coming" })
			c.reconcile()
			c.wantNotStalled()

			c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset.Snapshot = "" })
			old, status := c.chainObjects(), c.network().Status
			c.reconcile()

			// The commit is lost, so the reset begins again. A stall would make its command or deployment fail meanwhile.
			update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { n.Status = status })
			c.reconcile()
			c.wantResetState(v1alpha1.ResetWaiting)
			c.wantNotStalled()

			c.wantNewChain(old)
			if left := c.network().Annotations; left[v1alpha1.AnnotationFaults]+left[v1alpha1.AnnotationAcknowledgedDivergence] != "" {
				t.Errorf("the new chain has %v", left)
			}
		})
	}
}

// No node may start next to an object of the old chain, and the request is no longer needed.
func TestResetWaitsForEachDeletion(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	setFinalizers := func(all ...string) {
		claim := get(c, claimOfD, &corev1.PersistentVolumeClaim{})
		claim.Finalizers = all
		c.check(c.client.Update(t.Context(), claim))
	}
	setFinalizers("example.com/backup")
	c.remove(claimOfD, &corev1.PersistentVolumeClaim{})
	c.clock.SetTime(get(c, claimOfD, &corev1.PersistentVolumeClaim{}).DeletionTimestamp.Add(time.Hour))

	old := c.chainObjects()
	c.requestReset()
	c.reconcile()
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Reset = nil })
	c.reconcileOften()
	if left := c.chainObjects(); len(left) != 2 {
		t.Fatalf("there is more than the claim and the next chain: %v", left)
	}

	c.advance(reset.StallTime - time.Second)
	c.reconcile()
	c.wantNotStalled()

	c.advance(time.Second)
	c.reconcile()
	c.wantMention(v1alpha1.ConditionStalled, claimOfD, "example.com/backup")

	setFinalizers()
	c.wantNewChain(old)
}

func TestEditKeepsAnEmptyChainAfterAReset(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.requestReset()
	c.reconcileOften()
	c.poll(0)

	c.edit(removeD)
	c.wantChainKept()
}

func TestPreparedChainAloneDeletesNothing(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	status := c.network().Status
	c.requestReset()
	c.reconcile()
	get(c, nextChainOfAlpha, &corev1.Secret{})

	// The write of the status has failed, or a tool has replaced it.
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { n.Status, n.Spec.Reset = status, nil })
	c.wantChainKept()
}

func TestPodsRequireTheGenesisAfterAReset(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	mounts := func(genesis *corev1.ConfigMap) bool {
		return !slices.ContainsFunc(c.statefulSet("a").Spec.Template.Spec.Volumes[0].ConfigMap.Items, func(item corev1.KeyToPath) bool {
			_, exists := genesis.Data[item.Key]
			return !exists
		})
	}

	cached := get(c, "alpha-genesis", &corev1.ConfigMap{})
	c.requestReset()
	c.wantNewChain(c.chainObjects())

	for range 2 {
		if mounts(cached) || !mounts(get(c, "alpha-genesis", &corev1.ConfigMap{})) {
			t.Fatal("a kubelet would mount the old genesis, or refuse the new one")
		}

		c.remove("alpha-genesis", &corev1.ConfigMap{})
		c.reconcile()
	}
}

func TestResetEndsARunningTest(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.startStep(v1alpha1.TestStep{Stop: []string{"d"}})
	c.requestReset()
	c.wantNewChain(c.chainObjects())

	if verdict := get(c, "test", &v1alpha1.PosTest{}).Status.Verdict; verdict != v1alpha1.VerdictError {
		t.Errorf("the verdict is %q", verdict)
	}
}
