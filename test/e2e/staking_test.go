//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testPenalties runs the samples of slashing and jail.
func testPenalties(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")

	p := newPlugin(t, w)
	for _, sample := range []string{"double-sign", "downtime"} {
		file := w.host.SourcePath("config", "samples", "tests", sample+".yaml")
		if out := p.run(t, "test", "-f", file); !strings.Contains(out, "Passed: all steps passed") {
			t.Errorf("%s:\n%s", sample, out)
		}
		p.delete(t, file)
	}
}

// strictDowntime jails and slashes a validator that misses ten blocks in a row, as in a restart. A slow node misses
// single blocks, which must not count.
const strictDowntime = "{windowBlocks: 10, minSignedPercent: 10, slashPercent: 1}"

// testMaintenance rolls out and hibernates a network that jails and slashes after a second of downtime. Then it
// drains its node.
func testMaintenance(t *testing.T, w *suite) {
	n := w.create(t, "maintenance", specLines(
		"validators: [{name: node, stake: 1000000, replicas: 4}]",
		"staking: {downtime: "+strictDowntime+"}",
		`builder: {when: "true"}`,
		"consensus: {minBlockInterval: 100ms}",
	))
	n.checkUnpunished(t)

	before := n.podIncarnations(t)
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Builder.MaxRecords = 999 })
	n.checkUnpunished(t)
	for name, incarnation := range n.podIncarnations(t) {
		if incarnation == before[name] {
			t.Errorf("%s was not restarted", name)
		}
	}

	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	for _, validator := range []string{"node", "node-1", "node-2", "node-3"} {
		n.awaitPod(t, validator, "it is deleted", isPodGone)
	}
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	n.checkUnpunished(t)

	n.checkEvictionsDuringJail(t)
}

// checkEvictionsDuringJail evicts one of four equal validators, which is jailed. The quorum then needs all others.
func (n *network) checkEvictionsDuringJail(t *testing.T) {
	n.awaitEvictable(t)
	n.cordon(t, true)
	t.Cleanup(func() { n.cordon(t, false) })

	must(t, n.evict(t, "node-3"))
	n.await(t, "node-3 is jailed and has no weight", func(now *v1alpha1.PosNetwork) bool {
		v := now.Status.ValidatorStatuses[3]
		return v.Staking.State == v1alpha1.ValidatorJailed && v.EffectiveStake == 0
	})
	for _, validator := range []string{"node", "node-1", "node-2"} {
		n.checkRefused(t, validator, n.evict(t, validator))
	}

	n.cordon(t, false)
	n.awaitEvictable(t)
}

// checkUnpunished waits until absences have counted for a whole window again, and checks that nothing was burned.
func (n *network) checkUnpunished(t *testing.T) {
	t.Helper()

	n.awaitRunning(t)
	now := n.await(t, "absences count", func(now *v1alpha1.PosNetwork) bool {
		return !slices.ContainsFunc(now.Status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool {
			return v.Staking.Maintenance || v.Staking.CountedBlocks == 0
		})
	})

	if now = n.awaitHeight(t, now.Status.Height+20); now.Status.Staking.Burned > 0 {
		t.Fatalf("a validator was jailed: %+v", now.Status.ValidatorStatuses)
	}
}
