package memory

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

func (c *memoryCluster) history() *controllers.Steps { return c.reconciler.FindSteps(alpha) }

func newSettledCluster(t *testing.T) *memoryCluster {
	c := newHostedCluster(t)
	c.reconciler.Settings.ReplaceOnDrain = true
	for range 3 {
		c.reconcile()
	}

	if c.history().Settled == nil {
		t.Fatal("the network has not settled")
	}
	return c
}

func TestBlocksAndHeartbeatsReuseTheLastResult(t *testing.T) {
	c := newSettledCluster(t)
	built := c.history().Settled.Topology

	for _, height := range []uint64{1, 2, 3, 3} {
		c.advance(15 * time.Second)
		c.poll(height)
		c.reconcile()

		if s := c.network().Status; s.Height != int64(height) || !s.LastHeartbeatTime.Time.Equal(c.clock.Now()) {
			t.Errorf("the status has height %d and heartbeat %v, want %d and %v", s.Height, s.LastHeartbeatTime, height, c.clock.Now())
		}
		if settled := c.history().Settled; settled == nil || settled.Topology != built {
			t.Fatalf("the objects were built again at height %d", height)
		}
	}

	c.advance(state.SettledTime)
	c.poll(4)
	c.reconcile()
	if c.history().Settled.Topology == built {
		t.Error("the result has not expired")
	}
}

// describeWrites is the same for two clusters with other keys: the resource versions count the writes of each object.
func (c *memoryCluster) describeWrites() (facts []string) {
	n := c.network()
	cluster, err := state.ReadCluster(c.t.Context(), c.client, n)
	c.check(err)

	for _, o := range cluster.View().Objects {
		facts = append(facts, fmt.Sprintln(state.KindOf(o), o.GetLabels()[v1alpha1.LabelValidator], o.GetResourceVersion()))
	}
	for name, pod := range cluster.Pods {
		facts = append(facts, fmt.Sprintln("Pod", name, pod.ResourceVersion))
	}
	for _, condition := range n.Status.Conditions {
		facts = append(facts, fmt.Sprintln(condition.Type, condition.Status, condition.Reason))
	}
	slices.Sort(facts)

	return append(facts, fmt.Sprintln(n.ResourceVersion, n.Status.Phase, n.Status.Height, c.events, len(c.tracked.StakeChanges)))
}

func disturbances() map[string]func(*memoryCluster) {
	all := map[string]func(*memoryCluster){
		"an edit":  func(c *memoryCluster) { c.edit(func(s *v1alpha1.PosNetworkSpec) { s.LogLevel = "warn" }) },
		"a test":   func(c *memoryCluster) { c.startStep(v1alpha1.TestStep{Stop: []string{"d"}}) },
		"a cordon": func(c *memoryCluster) { c.cordon("host-d") },
		"a lost host": func(c *memoryCluster) {
			c.reconciler.Sources.Hosts.Set(hosts.Host{Name: "host-d", Health: hosts.Silent})
		},
		"a silent node":           func(c *memoryCluster) { c.poll(1, "b") },
		"late polls":              func(c *memoryCluster) { c.advance(time.Minute) },
		"a stake on the chain":    func(c *memoryCluster) { c.chain[0].EffectiveStake = 900 },
		"other keys on the chain": func(c *memoryCluster) { c.chain[3].Key = types.GenerateKey().Public() },
		"the role of a pod": func(c *memoryCluster) {
			update(c, "alpha-a-0", &corev1.Pod{}, func(p *corev1.Pod) { delete(p.Labels, v1alpha1.LabelRole) })
		},
	}

	for kind := range state.ObjectKinds() {
		all["the deletion of each "+state.KindOf(kind)] = func(c *memoryCluster) {
			c.check(c.client.DeleteAllOf(c.t.Context(), kind, client.InNamespace(alpha.Namespace)))
		}
	}
	return all
}

func TestSettledNetworkReactsLikeAnyOther(t *testing.T) {
	all := disturbances()

	for _, name := range suitetest.Sample(t, slices.Sorted(maps.Keys(all)), 5) {
		disturb := all[name]

		t.Run(name, func(t *testing.T) {
			run := func(reusesResult bool) (facts []string) {
				c := newSettledCluster(t)
				disturb(c)

				for range 3 {
					if !reusesResult {
						c.history().Settled = nil
					}
					c.reconcile()
					facts = append(facts, c.describeWrites()...)

					c.advance(15 * time.Second)
					c.poll(2)
				}
				return facts
			}

			if got, want := run(true), run(false); !slices.Equal(got, want) {
				t.Errorf("with reuse:\n%s\nwith whole reconciles:\n%s", got, want)
			}
		})
	}
}
