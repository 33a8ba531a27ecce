package memory

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/observe"
	"github.com/posnet/posnet/controllers/write"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const claimOfD, podOfD = "data-alpha-d-0", "alpha-d-0"

var moveScenarios = []inputScenario{
	{
		name:  "a move waits only for a fault that endangers the quorum",
		start: newHostedCluster,
		needs: []string{"VotingGroups"},
		run: func(c *memoryCluster) {
			c.drainD()
			for _, fault := range []string{"disconnect a", "withhold a", "delay 5s a"} {
				c.orderFault(fault)
				c.wantNoMove()
			}

			c.orderFault("delay 10ms a")
			c.wantMoveOfD()
		},
	},
	{
		name:  "a move needs a host for both templates while the new one is in doubt",
		start: newHostedCluster,
		needs: []string{"Validators.Successor.Fits"},
		run: func(c *memoryCluster) {
			c.drainD()
			c.edit(func(spec *v1alpha1.PosNetworkSpec) {
				spec.Disruption.MinReadySeconds = 86400
				spec.Validators[3].Template = &v1alpha1.NodeTemplate{NodeSelector: map[string]string{"pool": "new"}}
			})
			c.reconcile()
			c.wantNoMove()

			update(c, "alpha-a-0", &corev1.Pod{}, func(p *corev1.Pod) { readyCondition(p).LastTransitionTime.Time = c.clock.Now() })
			c.reconciler.Sources.Hosts.Set(hosts.Host{Name: "host-e", Health: hosts.Ready, Labels: map[string]string{"pool": "new"}})
			c.wantMoveOfD()
		},
	},
	{
		name:  "a move keeps the last copy of a block",
		start: newHostedCluster,
		needs: []string{"Validators.OldestBlock", "Validators.Backfill"},
		run: func(c *memoryCluster) {
			oldest := uint64(61)
			c.editStatus = func(node string, s *message.Status) {
				s.EarliestHeight, s.Backfill = oldest, &message.Backfill{Obstacle: "the obstacle"}
				if node == "d" {
					s.EarliestHeight = 21
				}
			}
			c.poll(100)
			c.drainD()
			c.wantNoMove()

			c.reconcileAfter(5 * time.Second)
			c.wantMention(v1alpha1.ConditionDrainBlocked, "blocks 21 to 60", "the obstacle")

			oldest = 21
			c.poll(102)
			c.wantMoveOfD()
		},
	},
	{
		name:  "a removal does not wait for peers that lack space",
		start: newHostedCluster,
		needs: []string{"Validators.LacksSpace"},
		run: func(c *memoryCluster) {
			c.editStatus = func(node string, s *message.Status) {
				s.EarliestHeight, s.Backfill, s.Disk = 31, &message.Backfill{}, message.Disk{Size: 1 << 30, Free: 1 << 28}
				s.StartedAt = message.Timestamp(types.TimeOf(c.clock.Now().Add(-time.Hour)))
				s.Time = message.Timestamp(types.TimeOf(c.clock.Now()))
				if node == "d" {
					s.EarliestHeight = 21
				}
			}
			c.edit(removeD)
			c.chain = c.chain[:3]
			c.poll(100)
			c.reconcileAfter(time.Second)
			if !slices.ContainsFunc(c.events, func(e string) bool { return strings.Contains(e, "BlocksLost") }) {
				c.t.Fatalf("the Events are %v", c.events)
			}
		},
	},
	{
		name:  "the removal of an archive names its blocks",
		start: newHostedCluster,
		needs: []string{"Validators.IsArchive"},
		run: func(c *memoryCluster) {
			c.editStatus = func(node string, s *message.Status) {
				s.EarliestHeight = 21
				if node == "d" {
					s.Archive = &message.ArchiveStatus{}
				}
			}
			c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Storage.KeepBlocks = new(int64(1000)) })
			c.edit(removeD)
			c.chain = c.chain[:3]
			c.poll(100)
			c.reconcileAfter(time.Second)
			if !slices.ContainsFunc(c.events, func(e string) bool { return strings.Contains(e, "BlocksLost") }) {
				c.t.Fatalf("the Events are %v", c.events)
			}
		},
	},
	{
		name:  "a move keeps the last copy of events",
		start: newHostedCluster,
		needs: []string{"Validators.ExecutedFrom"},
		run: func(c *memoryCluster) {
			c.editStatus = othersHaveBackfilled(21)
			c.poll(100)
			c.drainD()
			c.wantNoMove()

			c.reconcileAfter(5 * time.Second)
			c.wantMention(v1alpha1.ConditionDrainBlocked, "events of blocks 21 to 60", "replace -n games alpha d --accept-risk")
		},
	},
	{
		name:  "a validator that was between two pods moves after the deletion of its host",
		start: newHostedCluster,
		needs: []string{placementField + "HasExited"},
		run: func(c *memoryCluster) {
			c.drainD()
			c.events = nil
			c.endPodOfD(reportExit)
			c.deleteHost("host-d")

			c.wantMoveOfD()
			c.wantNoWarning()
		},
	},
	{
		name:  "a host that is lost during a move needs the user",
		start: newHostedCluster,
		needs: []string{placementField + "IsKeyLocked", placementField + "Pod.Secret"},
		run: func(c *memoryCluster) {
			c.loseHostDuringMove()
			c.reconcileWithoutD(time.Minute)
			c.wantCondition(v1alpha1.ConditionStalled, "True NodeLost")
			c.wantMention(v1alpha1.ConditionStalled, "host-d", "secret -n games "+keysOfD+" "+v1alpha1.AnnotationKeyLock+"-")
		},
	},
	{
		name:  "a cordon warns if no budget holds up the drain",
		start: newHostedCluster,
		needs: []string{"LacksBudgets"},
		run: func(c *memoryCluster) {
			c.reconciler.Settings.NoDisruptionBudgets = true
			c.drainD()
			c.reconcile()
			c.wantWarning("VolumeAtRisk", "host-d")
		},
	},
	{
		name:  "a cordon warns if the manifest turns the budgets off",
		start: newHostedCluster,
		run: func(c *memoryCluster) {
			c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Disruption.PodDisruptionBudgets = new(false) })
			c.drainD()
			c.reconcile()
			c.wantWarning("VolumeAtRisk", "host-d")
		},
	},
	{
		name:  "a suspended network reports the hosts of its volumes",
		start: newHostedCluster,
		needs: []string{placementField + "IsLastHost"},
		run: func(c *memoryCluster) {
			names := []string{"a", "b", "c", "d"}
			c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Hibernate = true })
			c.reconcile()
			for _, name := range names {
				c.remove("alpha-"+name+"-0", &corev1.Pod{})
			}
			c.poll(1)
			c.reconcile()
			c.wantCondition(v1alpha1.ConditionReady, "True Hibernated")

			c.drainD()
			c.reconcile()
			c.wantCondition(v1alpha1.ConditionReady, "False VolumeAtRisk")
			c.wantWarning("VolumeAtRisk", "host-d")

			c.reconciler.Sources.Hosts.Replace(nil)
			c.reconcile()
			c.wantDeleted()
			c.wantCondition(v1alpha1.ConditionStalled, "True NodeLost")
			c.wantMention(v1alpha1.ConditionStalled, "start a new chain")
		},
	},
}

func (c *memoryCluster) deleteHost(name string) {
	c.reconciler.Sources.Hosts.Replace(slices.DeleteFunc(c.reconciler.Sources.Hosts.All(), func(h hosts.Host) bool { return h.Name == name }))
}

// restartOperatorInPlace keeps the hosts, the default and the height.
func (c *memoryCluster) restartOperatorInPlace() {
	old, height := c.reconciler, c.lastPoll.Validators.Height
	c.restartOperator()
	c.reconciler.Sources.Hosts.Replace(old.Sources.Hosts.All())
	c.reconciler.Settings.ReplaceOnDrain = old.Settings.ReplaceOnDrain
	c.poll(height)
}

func reportExit(e *event.DeleteEvent) {
	e.Object.(*corev1.Pod).Status = corev1.PodStatus{
		Phase:             corev1.PodSucceeded,
		ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}},
	}
}

// endPodOfD deletes the pod with some last event, and creates one that finds no host.
func (c *memoryCluster) endPodOfD(change func(*event.DeleteEvent)) {
	old := get(c, podOfD, &corev1.Pod{})
	c.remove(podOfD, &corev1.Pod{})
	c.replacePod(old, change)
}

func (c *memoryCluster) replacePod(old *corev1.Pod, change func(*event.DeleteEvent)) {
	deletion := event.DeleteEvent{Object: old.DeepCopy()}
	change(&deletion)
	c.reconciler.PodEvents().Delete(c.t.Context(), deletion, nil)
	c.createPendingPod(old)
}

func (c *memoryCluster) createPendingPod(old *corev1.Pod) {
	pod := old.DeepCopy()
	pod.ResourceVersion = ""
	pod.Spec.NodeName = ""
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/4 nodes are available"},
	}}

	c.check(c.client.Create(c.t.Context(), pod))
	c.reconciler.PodEvents().Create(c.t.Context(), event.CreateEvent{Object: pod}, nil)
}

// wantWarning checks the last Event.
func (c *memoryCluster) wantWarning(reason, fact string) {
	c.t.Helper()

	if !strings.HasSuffix(strings.Join(c.events, ", "), "Warning "+reason) || !strings.Contains(c.lastNote, fact) {
		c.t.Fatalf("the Events are %v, the last with %q; want %s with %q", c.events, c.lastNote, reason, fact)
	}
}

func (c *memoryCluster) wantNoWarning() {
	c.t.Helper()

	if strings.Contains(strings.Join(c.events, ", "), "Warning") {
		c.t.Fatalf("the Events are %v, the last with %q", c.events, c.lastNote)
	}
}

func TestDeletedHostNeedsAReportedExit(t *testing.T) {
	afterExit := func(change func(*event.DeleteEvent, *corev1.PodStatus)) func(*memoryCluster) {
		return func(c *memoryCluster) {
			c.endPodOfD(func(e *event.DeleteEvent) {
				reportExit(e)
				change(e, &e.Object.(*corev1.Pod).Status)
			})
		}
	}

	for name, endPod := range map[string]func(*memoryCluster){
		"a forced deletion":         func(c *memoryCluster) { c.endPodOfD(func(*event.DeleteEvent) {}) },
		"a gap in the watch":        afterExit(func(e *event.DeleteEvent, _ *corev1.PodStatus) { e.DeleteStateUnknown = true }),
		"a container that restarts": afterExit(func(_ *event.DeleteEvent, s *corev1.PodStatus) { s.Phase = corev1.PodRunning }),
		"no report of a kubelet":    afterExit(func(_ *event.DeleteEvent, s *corev1.PodStatus) { s.ContainerStatuses = nil }),
		"a container that runs":     afterExit(func(_ *event.DeleteEvent, s *corev1.PodStatus) { s.ContainerStatuses[0].State.Terminated = nil }),
		"the garbage collector": afterExit(func(_ *event.DeleteEvent, s *corev1.PodStatus) {
			s.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Reason: "DeletionByPodGC"}}
		}),
		"a later pod, with a copy of the annotation": func(c *memoryCluster) {
			c.endPodOfD(reportExit)
			c.reconcile()
			update(c, podOfD, &corev1.Pod{}, func(p *corev1.Pod) { p.Spec.NodeName = "host-d" })
			c.endPodOfD(func(*event.DeleteEvent) {})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newHostedCluster(t)
			c.drainD()
			endPod(c)
			c.deleteHost("host-d")

			c.wantNoMove()
			c.wantCondition(v1alpha1.ConditionStalled, "True NodeLost")
		})
	}
}

func TestReportedExitOutlastsTheOperator(t *testing.T) {
	c := newHostedCluster(t)
	c.drainD()
	c.endPodOfD(reportExit)
	c.reconcile()

	c.restartOperatorInPlace()
	c.deleteHost("host-d")
	c.wantMoveOfD()
}

func TestDrainIsBlockedUntilAVolumeIsFree(t *testing.T) {
	c := newHostedCluster(t)
	c.check(c.client.DeleteAllOf(t.Context(), &storagev1.StorageClass{}))
	c.addVolume("on-the-old-host", "host-d", corev1.VolumeAvailable)
	c.drainD()
	c.wantNoMove()

	budget := get(c, alpha.Name, &policyv1.PodDisruptionBudget{}).Spec
	if budget.MinAvailable.IntValue() != 4 || *budget.UnhealthyPodEvictionPolicy != policyv1.IfHealthyBudget {
		t.Errorf("the budget does not hold each pod: %+v", budget)
	}

	c.reconcileAfter(5 * time.Second)
	c.wantCondition(v1alpha1.ConditionDrainBlocked, "True DrainBlocked")
	c.wantCondition(v1alpha1.ConditionReady, "False DrainBlocked")
	c.wantWarning("DrainBlocked", "add a PersistentVolume")

	c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Disruption.MinReadySeconds++ })
	c.reconcile()
	c.wantCondition(v1alpha1.ConditionDrainBlocked, "True DrainBlocked")

	c.reconcileAfter(14 * time.Minute)
	c.wantNotStalled()
	c.restartOperatorInPlace()
	c.reconcileAfter(time.Minute)
	c.wantCondition(v1alpha1.ConditionStalled, "True DrainBlocked")

	c.addVolume("spare", "host-a", corev1.VolumeAvailable)
	c.advance(observe.StorageListAge)
	c.wantNoMove()
	c.wantMention(v1alpha1.ConditionDrainBlocked, "on-the-old-host")

	c.check(c.client.Delete(t.Context(), &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "on-the-old-host"}}))
	c.advance(observe.StorageListAge)
	c.reconciler.FreeVolumeTurn.Take("of another network", c.clock.Now())
	c.wantNoMove()

	c.reconcileAfter(write.BindingTime)
	c.wantDeleted(claimOfD, podOfD)
	c.wantCondition(v1alpha1.ConditionDrainBlocked, "False NotBlocked")
	c.wantNotStalled()
}

func TestPodAfterAMove(t *testing.T) {
	c := newHostedCluster(t)
	old := get(c, podOfD, &corev1.Pod{})
	c.events = nil
	c.drainD()
	c.wantMoveOfD()
	c.replacePod(old, reportExit)

	if c.reconcileWithoutD(5*time.Second) || !c.reconcileWithoutD(time.Second) {
		t.Error("the pod must stay pending for one retry of kubectl drain, and no longer")
	}

	c.restartOperatorInPlace()
	c.reconcileWithoutD(time.Second)
	c.wantNoWarning()

	c.reconcileWithoutD(2 * time.Minute)
	c.wantWarning("Unschedulable", "add a PersistentVolume")

	// The status still has the old host.
	c.addVolume("spare", "host-a", corev1.VolumeBound)
	update(c, claimOfD, &corev1.PersistentVolumeClaim{}, func(claim *corev1.PersistentVolumeClaim) {
		claim.Spec.VolumeName = "spare"
		claim.Status.Phase = corev1.ClaimBound
	})
	c.wantNoMove()
}

// After a move, the next drain evicts the operator, and its successor finds the move complete.
func TestSharedHostWarnsOnlyIfAMoveHelps(t *testing.T) {
	for name, tt := range map[string]struct {
		prepare func(*memoryCluster)
		warns   bool
	}{
		"a host is free":   {func(*memoryCluster) {}, true},
		"after a move":     {func(c *memoryCluster) { c.reconciler.Settings.ReplaceOnDrain = true }, false},
		"three hosts":      {func(c *memoryCluster) { c.deleteHost("host-d") }, false},
		"a tainted fourth": {func(c *memoryCluster) { c.cordon("host-d") }, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newHostedCluster(t)
			c.edit(raiseStakeOfD) // so that no single host has a third
			c.chain[3].Stake++
			c.chain[3].EffectiveStake++
			c.reconcileAfter(time.Second)
			c.wantCondition(v1alpha1.ConditionStakeConcentrated, "False StakeDistributed")

			c.events = nil
			tt.prepare(c)
			update(c, podOfD, &corev1.Pod{}, func(p *corev1.Pod) { p.Spec.NodeName = "host-a" })
			c.restartOperatorInPlace()
			c.reconcile()
			c.wantCondition(v1alpha1.ConditionStakeConcentrated, "True ThirdOnOneNode")

			if tt.warns {
				c.wantWarning("ThirdOnOneNode", "host-a")
			} else {
				c.wantNoWarning()
			}
		})
	}
}

func TestOperatorWithoutNodesWarnsOnce(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.DeleteVolumes)
	c.reconciler.Settings.ReplaceOnDrain = true
	c.reconcile()
	c.wantWarning("HostsUnknown", "readNodes")

	c.events = nil
	c.reconcileAfter(time.Second)
	c.wantNoWarning()
}

// othersHaveBackfilled lets d execute the blocks from 21 on. The others have backfilled those from a height to block 60.
func othersHaveBackfilled(oldest uint64) func(string, *message.Status) {
	return func(node string, s *message.Status) {
		s.EarliestHeight, s.Backfill = oldest, &message.Backfill{ExecutedFrom: 61}
		if node == "d" {
			s.EarliestHeight, s.Backfill.ExecutedFrom = 21, 21
		}
	}
}

// Kubernetes keeps only the first note of Events that differ in nothing else, so one Event must name the whole loss.
func TestRemovalNamesBlocksAndEvents(t *testing.T) {
	c := newHostedCluster(t)
	c.editStatus = othersHaveBackfilled(41)
	c.poll(100)
	c.reconcile()

	c.edit(removeD)
	c.chain = c.chain[:3]
	for range 4 {
		c.poll(100)
		c.reconcileAfter(30 * time.Second)
	}

	namesBoth := func(note string) bool {
		return strings.Contains(note, "loses blocks 21 to 40") && strings.Contains(note, "events of blocks 41 to 60")
	}
	if !slices.ContainsFunc(c.notes, namesBoth) {
		t.Errorf("the Events have the notes %q", c.notes)
	}
}

func TestRemovalOfASilentNodeNamesLostEvents(t *testing.T) {
	c := newHostedCluster(t)
	c.editStatus = othersHaveBackfilled(21)
	c.poll(100)
	c.reconcile()

	c.edit(removeD)
	c.chain = c.chain[:3]
	for range 4 {
		c.advance(time.Second)
		c.poll(100, "d")
		c.reconcile()
	}

	if !strings.Contains(strings.Join(c.notes, "\n"), "events of blocks 21 to 60 with d") {
		t.Errorf("the Events have the notes %q", c.notes)
	}
}
