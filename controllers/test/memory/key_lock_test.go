package memory

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

var keysOfD = resources.KeysName(alpha.Name, "d")

// loseHostDuringMove ends before the operator has seen the loss.
func (c *memoryCluster) loseHostDuringMove() {
	old := get(c, podOfD, &corev1.Pod{})
	c.drainD()
	c.wantMoveOfD()

	c.deleteHost("host-d")
	c.replacePod(old, func(*event.DeleteEvent) {})
}

func (c *memoryCluster) reconcileWithoutD(d time.Duration) (hasCreatedClaim bool) {
	c.advance(d)
	c.poll(c.lastPoll.Validators.Height, "d")
	c.reconcile()

	return slices.Contains(c.created, claimOfD)
}

func TestKeyStaysLockedUntilTheUserConfirms(t *testing.T) {
	editing := func(change func(*v1alpha1.PosNetworkSpec)) func(*memoryCluster) {
		return func(c *memoryCluster) { c.edit(change) }
	}

	for name, disturb := range map[string]func(*memoryCluster){
		"a new operator":          (*memoryCluster).restartOperatorInPlace,
		"a hibernation":           editing(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true }),
		"the field is turned off": editing(func(s *v1alpha1.PosNetworkSpec) { s.Disruption.ReplaceOnDrain = new(false) }),
		"an eviction by name":     func(c *memoryCluster) { c.endPodOfD(func(*event.DeleteEvent) {}) },
		"a deleted StatefulSet": func(c *memoryCluster) {
			c.remove("alpha-d", &appsv1.StatefulSet{})
			c.remove(podOfD, &corev1.Pod{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newHostedCluster(t)
			c.loseHostDuringMove()
			c.reconcileWithoutD(time.Second)

			disturb(c)
			for range 3 {
				if c.reconcileWithoutD(time.Hour) {
					t.Fatal("a second process can start")
				}
			}
			c.wantCondition(v1alpha1.ConditionStalled, "True NodeLost")

			update(c, keysOfD, &corev1.Secret{}, func(s *corev1.Secret) { delete(s.Annotations, v1alpha1.AnnotationKeyLock) })
			if !c.reconcileWithoutD(time.Second) {
				t.Error("the move does not continue")
			}
		})
	}
}

func TestKeyIsUnlockedIfItsHostReturns(t *testing.T) {
	c := newHostedCluster(t)
	c.loseHostDuringMove()
	c.cordon("host-d")

	if c.reconcileWithoutD(time.Minute) || c.reconcileWithoutD(31*time.Second) || !c.reconcileWithoutD(time.Second) {
		t.Error("the claim must wait until a silent kubelet would have been noticed, and no longer")
	}
}

// The operator has ended between the lock and the deletion, and the cordon has ended, too.
func TestKeyIsUnlockedIfTheMoveIsCalledOff(t *testing.T) {
	c := newHostedCluster(t)
	update(c, keysOfD, &corev1.Secret{}, func(s *corev1.Secret) { s.Annotations[v1alpha1.AnnotationKeyLock] = "host-d" })
	c.reconcile()

	if host := get(c, keysOfD, &corev1.Secret{}).Annotations[v1alpha1.AnnotationKeyLock]; host != "" {
		t.Errorf("the key is locked on %s", host)
	}
}
