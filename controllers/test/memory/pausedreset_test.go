package memory

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestPausedResetHidesNoDamage(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.remove("alpha-authority", &corev1.Secret{})
	c.remove("alpha-genesis", &corev1.ConfigMap{})
	c.requestReset()
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Paused = true })
	c.reconcile()

	c.wantMention(v1alpha1.ConditionStalled, "alpha-authority")
}
