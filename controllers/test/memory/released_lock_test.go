package memory

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// The host of dave is gone, and so are his claim and his old pod. Only the lock of the release keeps a second process from starting.
func TestKeyLockOfReleaseIsKept(t *testing.T) {
	const claim, pod, keys, lostHost = "data-alpha-dave-0", "alpha-dave-0", "alpha-dave-keys", "games-dave"

	unlockings := map[string]func(*memoryCluster){
		"the user confirms": func(c *memoryCluster) {
			update(c, keys, &corev1.Secret{}, func(s *corev1.Secret) { delete(s.Annotations, v1alpha1.AnnotationKeyLock) })
		},
		"the host returns": func(c *memoryCluster) { c.cordon(lostHost) },
	}

	releasetest.Run(t, "lock", func(t *testing.T, fixture string) {
		for name, unlock := range unlockings {
			t.Run(name, func(t *testing.T) {
				c := newReleasedCluster(t, fixture)
				c.clock.SetTime(get(c, pod, &corev1.Pod{}).CreationTimestamp.Time)
				height := uint64(c.network().Status.Height)
				c.reconcile()

				createsClaimAfter := func(d time.Duration) bool {
					height++
					c.advance(d)
					c.poll(height, "dave")
					c.reconcile()
					return slices.Contains(c.created, claim)
				}

				if slices.Contains(c.created, claim) || createsClaimAfter(time.Hour) || createsClaimAfter(time.Hour) {
					t.Fatal("a second process can start")
				}
				c.wantCondition(v1alpha1.ConditionStalled, "True NodeLost")
				c.wantMention(v1alpha1.ConditionStalled, lostHost, keys)

				// If the operator removes the lock itself, the claim follows in the next reconcile.
				unlock(c)
				isCreatedAtOnce := createsClaimAfter(time.Second)
				if !isCreatedAtOnce && !createsClaimAfter(time.Second) {
					t.Fatal("the move does not continue")
				}
			})
		}
	})
}
