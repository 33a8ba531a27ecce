package apiserver

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// loseVolumes deletes claims while the network is hibernated, and resumes it.
func (r *testEnv) loseVolumes(network string, validators ...string) {
	r.t.Helper()

	r.edit(network, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	r.await(network, "it is suspended", func(n *v1alpha1.PosNetwork) bool { return n.Status.Phase == v1alpha1.PhaseHibernated })
	for _, name := range validators {
		r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName(network, name))})
	}

	r.edit(network, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
}

// A stake differs from that in the genesis, so the empty chain also has a change that waits for a block.
func TestEmptyNodesWaitForTheWayOutOfEachLoss(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	r.startRealTimeOperator()
	r.apply("alpha", twoValidators+activeBuilder+"  storage: {whenDeleted: Delete}\n")
	r.await("alpha", "there is a block", hasBlock)
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Stake++ })
	r.awaitReady("alpha")

	loseChain := func() {
		r.loseVolumes("alpha", "alice", "bob")
		r.awaitHold("alpha", "alice")
		r.awaitHold("alpha", "bob")
		r.awaitLoss("alpha")
	}

	loseChain()
	pod := r.pods("alpha")["alice"].UID
	s.followStatus("alpha", acknowledgeCommand)
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "False Acknowledged")
	head := r.awaitReady("alpha").Status
	if r.pods("alpha")["alice"].UID != pod {
		t.Error("the acknowledgement has restarted a pod")
	}

	t.Log("a backup with the volumes ends the second loss")
	backup := r.backUp()
	loseChain()
	r.backUpAndDelete()
	r.startRealTimeOperator()
	for _, o := range backup {
		r.restore(&o, o.GetName())
	}
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "False ChainContinued")
	r.await("alpha", "the chain grows", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && n.Status.Height > head.Height })
}

// The empty chain has bob again. So alice waits for him, and never becomes ready.
func TestLossAfterAValidatorOfTheGenesisHasLeft(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	s := r.newShell()
	r.startRealTimeOperator()
	r.apply("alpha", "  validators: [{name: alice, stake: 80}, {name: bob, stake: 20}]\n"+activeBuilder)
	lost := r.await("alpha", "there is a block", hasBlock).Status.NetworkID

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:1] })
	r.await("alpha", "bob has left", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && len(n.Status.ValidatorStatuses) == 1 })

	r.loseVolumes("alpha", "alice", "bob")
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "True ChainLost")
	r.awaitLoss("alpha")
	if messages := messagesOf(r.get("alpha")); strings.Contains(messages, "kubectl annotate") {
		t.Errorf("the status advises to keep a chain that cannot begin: %s", messages)
	}

	s.run(s.awaitAdvice("alpha", `(kubectl posnet reset -n \S+ alpha)`) + " --yes")
	n := r.awaitReady("alpha")
	if n.Status.NetworkID == lost || meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionChainLost) != nil {
		t.Errorf("the reset has left the loss: %s", formatStatus(n))
	}
}
