package apiserver

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
)

// awaitNewPod returns the successor of a pod.
func (r *testEnv) awaitNewPod(old *corev1.Pod) (p *corev1.Pod) {
	r.t.Helper()
	await.NoError(r.t, "there is a new pod "+old.Name, func() error {
		if p = r.pods(old.Labels[v1alpha1.LabelNetwork])[old.Labels[v1alpha1.LabelValidator]]; p == nil || p.UID == old.UID {
			return fmt.Errorf("the status is %s", formatStatus(r.get(old.Labels[v1alpha1.LabelNetwork])))
		}
		return nil
	})

	return p
}

func (r *testEnv) awaitHeld(network string) {
	r.t.Helper()
	await.NoError(r.t, "all StatefulSets hold their pods", func() error {
		for name := range r.pods(network) {
			if !resources.IsHeld(r.statefulSet(network, name)) {
				return fmt.Errorf("that of %s does not", name)
			}
		}
		return nil
	})
}

func hasPhase(phase v1alpha1.Phase) func(*v1alpha1.PosNetwork) bool {
	return func(n *v1alpha1.PosNetwork) bool { return isObserved(n) && n.Status.Phase == phase }
}

func TestBlockedRolloutSparesTheOthers(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+idleBuilder)
	r.awaitReady("alpha")
	r.awaitHeld("alpha")

	r.kubelet.InjectFaults(faults{MissingImage: upgradedImage})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })

	for _, interruption := range []struct {
		name       string
		begin, end func()
	}{
		{
			"a stop",
			func() {
				r.setFaults("alpha", "stop alice")
				r.awaitDeleted(r.pods("alpha")["alice"])
			},
			func() { r.setFaults("alpha") },
		},
		{
			"a wait for the scheduler",
			func() {
				r.kubelet.InjectFaults(faults{MissingImage: upgradedImage, Unschedulable: true})
				r.delete(r.pods("alpha")["alice"])
				r.await("alpha", "alice waits", func(n *v1alpha1.PosNetwork) bool {
					return strings.Contains(formatStatus(n), "pod alpha-alice-0 cannot be scheduled")
				})
			},
			func() { r.kubelet.InjectFaults(faults{MissingImage: upgradedImage}) },
		},
		{
			"a hibernation",
			func() {
				r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
				r.await("alpha", "the network hibernates", hasPhase(v1alpha1.PhaseHibernated))
			},
			func() { r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false }) },
		},
	} {
		r.await("alpha", "only dave fails before "+interruption.name, func(n *v1alpha1.PosNetwork) bool {
			return isObserved(n) && n.Status.OnlineStake == 80 && hasCondition(n, v1alpha1.ConditionStalled, "True RolloutBlocked: dave")
		})

		before := r.pods("alpha")["alice"]
		interruption.begin()
		interruption.end()
		if got := r.awaitNewPod(before).Spec.Containers[0].Image; got != image {
			t.Fatalf("after %s, alice has the image %s", interruption.name, got)
		}
	}

	r.await("alpha", "the status has the images of the pods", func(n *v1alpha1.PosNetwork) bool {
		v := n.Status.ValidatorStatuses
		return v[0].Image == image && v[3].Image == upgradedImage && n.Status.NetworkID == r.genesisOf("alpha").Network().String()
	})
}

// kubectl rollout restart statefulset annotates all templates at once.
func TestForeignRestartTakesTurns(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+idleBuilder+"  disruption: {allowQuorumLoss: false}\n")
	r.awaitReady("alpha")
	r.awaitHeld("alpha")
	before, recorder := r.pods("alpha"), r.watchPods("alpha")

	const restart = `{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"2030-01-01T00:00:00Z"}}}}}`
	patch := client.RawPatch(apitypes.MergePatchType, []byte(restart))
	for name := range before {
		if err := r.client.Patch(t.Context(), r.statefulSet("alpha", name), patch); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range before {
		r.awaitNewPod(p)
	}

	r.awaitReady("alpha")
	if _, minRunning := recorder.result(t, 0); minRunning != 3 {
		t.Errorf("%d validators ran at the least, want 3", minRunning)
	}
}

func TestPauseBetweenRestarts(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+idleBuilder+"  disruption: {minReadySeconds: 3600}\n")
	r.awaitReady("alpha")
	before := r.pods("alpha")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "True Reconciling: waiting for bob to be ready for 1h0m0s")
	r.stop()
	r.startOperator()
	r.clock.AwaitPoll(t)
	r.reconcile("alpha")
	if resources.IsHeld(r.statefulSet("alpha", "bob")) || !resources.IsHeld(r.statefulSet("alpha", "alice")) {
		t.Error("a new operator has ended the pause")
	}
	r.assertPodsUnchanged("alpha", before, "bob")

	r.clock.Step(2 * time.Hour)
	r.reconcile("alpha")
	r.awaitImage("alpha", "alice", upgradedImage)
}

func TestHibernationWithRejectedTemplate(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitReady("alpha")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Template.Labels = map[string]string{"owner": "ann@example.com"} })
	r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True ObjectRejected: ann@example.com")

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate, s.Paused = true, true })
	r.await("alpha", "the network is only paused", hasPhase(v1alpha1.PhasePaused))

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	r.await("alpha", "the network hibernates", hasPhase(v1alpha1.PhaseHibernated))
	if pods := r.pods("alpha"); len(pods) > 0 {
		t.Errorf("the phase is Hibernated with %d pods", len(pods))
	}

	r.awaitEvent("alpha", "Normal Hibernated")
	if events := strings.Join(r.events("alpha"), "\n"); strings.Contains(events, "ChainPaused") {
		t.Errorf("there was no restart, but the Events are\n%s", events)
	}
}
