package memory

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// runChain lets the nodes report a chain whose first block has a time, until the operator has nothing left to write.
func (c *memoryCluster) runChain(height uint64, firstBlock time.Time) {
	c.t.Helper()

	for range 3 {
		c.advance(time.Minute)
		c.poll(height)
		for i := range c.lastPoll.Nodes {
			if n := &c.lastPoll.Nodes[i]; n.Status != nil && height > 0 {
				n.OldestBlock = &message.Winner{Height: 1, Time: message.Timestamp(types.TimeOf(firstBlock))}
				n.Status.HeadTime = n.OldestBlock.Time
			}
		}
		c.reconcile()
	}
}

// newChainCluster returns a cluster whose chain has a height. Its first block has the time now.
func newChainCluster(t *testing.T, height uint64) *memoryCluster {
	c := newMemoryCluster(t, v1alpha1.RetainVolumes)
	c.reconcile()
	c.startPods("a", "b", "c", "d")
	c.runChain(height, now)

	return c
}

// restoreElsewhere returns another cluster with the network and its data an hour later, without owners and status.
func (c *memoryCluster) restoreElsewhere() *memoryCluster {
	next := newEmptyCluster(c.t.(*testing.T))
	next.clock.SetTime(c.clock.Now().Add(time.Hour))

	cluster, err := state.ReadCluster(c.t.Context(), c.client, c.network())
	c.check(err)
	backup := slices.DeleteFunc(cluster.View().Except(nil), func(o resources.Object) bool { return state.KindOf(o) == "StatefulSet" })
	old := c.network()
	backup = append(backup, &v1alpha1.PosNetwork{ObjectMeta: old.ObjectMeta, Spec: old.Spec})

	for _, saved := range backup {
		o := saved.DeepCopyObject().(client.Object)
		o.SetUID("")
		o.SetResourceVersion("")
		o.SetOwnerReferences(nil)
		if _, isSecret := o.(*corev1.Secret); isSecret { // two servers in memory count their UIDs alike
			o.GetAnnotations()[v1alpha1.AnnotationCreatedFor] = "an earlier network"
		}
		next.check(next.client.Create(c.t.Context(), o))
	}

	return next
}

func (c *memoryCluster) start() {
	c.t.Helper()
	c.reconcile()
	c.startPods("a", "b", "c", "d")
}

// dropChainRecord leaves the Secret as releases up to 0.6.0 write it.
func (c *memoryCluster) dropChainRecord() {
	update(c, "alpha-authority", &corev1.Secret{}, func(s *corev1.Secret) { delete(s.Annotations, v1alpha1.AnnotationChainRecord) })
}

// wantChainEvents compares all Events about the continuity of the chain.
func (c *memoryCluster) wantChainEvents(want ...string) {
	c.t.Helper()

	got := slices.DeleteFunc(slices.Clone(c.events), func(e string) bool { return !strings.Contains(e, " Chain") })
	if !slices.Equal(got, want) {
		c.t.Fatalf("the Events are %q, want %q", got, want)
	}
}

func (c *memoryCluster) wantLoss() {
	c.t.Helper()
	c.wantCondition(v1alpha1.ConditionChainLost, "True ChainLost")
	c.wantCondition(v1alpha1.ConditionReady, "False ChainLost")
	c.wantCondition(v1alpha1.ConditionStalled, "True ChainLost")
}

// acknowledgeLoss sets the annotation with which the message ends.
func (c *memoryCluster) acknowledgeLoss() {
	words := strings.Fields(meta.FindStatusCondition(c.network().Status.Conditions, v1alpha1.ConditionChainLost).Message)
	key, value, _ := strings.Cut(words[len(words)-1], "=")
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { metav1.SetMetaDataAnnotation(&n.ObjectMeta, key, value) })
}

func TestRestoreIsJudgedByItsBlocks(t *testing.T) {
	for release, prepare := range map[string]func(*memoryCluster){"this release": func(*memoryCluster) {}, "0.6.0": (*memoryCluster).dropChainRecord} {
		restore := func(t *testing.T, height uint64) *memoryCluster {
			original := newChainCluster(t, height)
			prepare(original)
			c := original.restoreElsewhere()
			c.start()
			return c
		}

		t.Run(release+" with data", func(t *testing.T) {
			c := restore(t, 20)
			c.runChain(20, now)
			c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
			c.wantChainEvents("Normal ChainContinued")
		})
		t.Run(release+" without data", func(t *testing.T) {
			c := restore(t, 20)
			c.runChain(30, c.clock.Now().Add(time.Second))
			c.wantLoss()
			c.wantChainEvents("Warning ChainLost")
			c.wantDeleted()
		})
		t.Run(release+" without data, and idle", func(t *testing.T) {
			c := restore(t, 20)
			c.runChain(0, now)
			c.wantLoss()
		})
		t.Run(release+" without blocks, twice", func(t *testing.T) {
			c := restore(t, 0)
			c.runChain(0, now)
			c.wantChainEvents()

			c = c.restoreElsewhere()
			c.start()
			c.runChain(0, now)
			c.runChain(5, c.clock.Now())
			c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
			c.wantChainEvents()
		})
	}
}

func TestFailedWriteMakesNoEvidenceOfBlocks(t *testing.T) {
	c := newChainCluster(t, 0).restoreElsewhere()
	isFirst := true
	c.connection.Decide = func(r memcluster.Request) memcluster.Outcome {
		if isFirst && r.IsWrite() && r.Kind == "Secret" {
			isFirst = false
			return memcluster.Conflict
		}
		return memcluster.Served
	}

	c.reconcile()
	c.start()
	c.runChain(0, now)
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
}

func TestLossStaysUntilItIsAcknowledged(t *testing.T) {
	c := newChainCluster(t, 20)
	begunAgain := c.clock.Now()
	c.runChain(30, begunAgain)
	c.wantLoss()

	t.Log("the operator restarts after a rollback, which has dropped the condition, and the first block is unknown")
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) {
		meta.RemoveStatusCondition(&n.Status.Conditions, v1alpha1.ConditionChainLost)
	})
	c.restartOperator()
	c.poll(5000)
	c.reconcile()
	c.wantLoss()

	t.Log("a backup of the new blocks is restored")
	c = c.restoreElsewhere()
	c.start()
	c.runChain(30, begunAgain)
	c.wantLoss()

	c.acknowledgeLoss()
	c.runChain(30, begunAgain)
	c.wantCondition(v1alpha1.ConditionChainLost, "False Acknowledged")
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
	c.wantChainEvents("Warning ChainLost")

	t.Log("the annotation does not hide the next loss")
	c.runChain(0, now)
	c.wantLoss()

	t.Log("the acknowledgement outlasts the annotation")
	c.acknowledgeLoss()
	c.runChain(0, now)
	update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) { delete(n.Annotations, v1alpha1.AnnotationAcknowledgedLoss) })
	c.runChain(3, c.clock.Now())
	c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
}
