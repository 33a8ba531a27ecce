package memory

import (
	"maps"
	"testing"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/state"
)

// planTwins lets networks with other names plan from the state of alpha. They have no objects, so their rollouts never end.
func (c *memoryCluster) planTwins(names []string) {
	c.t.Helper()

	network := state.DecodeNetwork(get(c, alpha.Name, stored.Kind(v1alpha1.Kind)))
	steps := c.reconciler.StepsOf(network.Decoded)
	observed, err := steps.Observer.Observe(c.t.Context(), network)
	c.check(err)
	observed, outcome := steps.Bootstrapper.Run(c.t.Context(), observed)

	for _, name := range names {
		twin := network.Decoded.DeepCopy()
		twin.Name = name
		c.reconciler.StepsOf(twin).Planner.Plan(observed, outcome)
	}
}

func TestDeletedNetworkEndsItsTurnOfAnUpgrade(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	old := c.templates()
	c.restartOperator()
	c.reconciler.Settings.Image += "-upgraded"

	twins := []string{"one", "two", "three", "four", "five"}
	for range 2 {
		c.advance(time.Minute)
		c.poll(1)
		c.planTwins(twins)
		c.reconcile()
	}
	if !maps.Equal(c.templates(), old) {
		t.Fatal("a sixth network restarts a validator")
	}

	deleted := client.ObjectKey{Namespace: alpha.Namespace, Name: twins[0]}
	_, err := c.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: deleted})
	c.check(err)

	c.poll(1) // the networks share the monitor
	c.reconcile()
	if maps.Equal(c.templates(), old) {
		t.Error("the network still waits for the deleted one")
	}
}
