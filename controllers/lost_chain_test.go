package controllers_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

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

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	r.awaitCondition("alpha", v1alpha1.ConditionReady, "True Hibernated")
	for _, name := range []string{"alice", "bob"} {
		r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName("alpha", name))})
	}

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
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
