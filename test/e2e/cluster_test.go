//go:build e2e

package e2e

import "testing"

// TestCluster runs all tests on one cluster, one at a time, so that none takes the processors from another.
func TestCluster(t *testing.T) {
	w := newSuite(t, clusterOptions{name: clusterName})

	w.run(t, "upgrade", testUpgrade) // needs a cluster without the CRDs
	if !w.run(t, "install", testInstall) {
		t.Fatal("all other tests need the operator")
	}
	w.run(t, "quickstart", testQuickstart)
	w.run(t, "kubectl", testKubectl)
	w.run(t, "records", testRecords)
	w.run(t, "rule", testRule)
	w.run(t, "pod", testPod)
	w.run(t, "stakes", testStakes)
	w.run(t, "rollout", testRollout)
	w.run(t, "stuck", testStuckRollout)
	w.run(t, "hibernate", testHibernate)
	w.run(t, "reset", testReset)
	w.run(t, "delete", testDelete)
	w.run(t, "isolation", testNetworkIsolation)
	w.run(t, "access", testDefaultAccess)
	w.run(t, "nodeport", testNodePort)
	w.run(t, "fork", testFork)
	w.withNamespace(t, "studies").run(t, "experiment", testExperiment)

	// These run the samples for Helm and of network tests, whose steps wait for minutes and have deadlines in real time.
	if !testing.Short() {
		w.withNamespace(t, "team").run(t, "helm", testHelm)

		samples := w.withNamespace(t, "samples")
		samples.run(t, "tests", testNetworkTests)
		samples.run(t, "penalties", testPenalties)
		samples.run(t, "byzantine", testByzantine)
		samples.run(t, "conformance", testConformance)
	}

	// These tests cordon the node or stop the operator.
	w.run(t, "eviction", testEviction)
	w.run(t, "operator", testOperator)
	w.run(t, "quorum", testQuorum)
	w.run(t, "maintenance", testMaintenance)
	w.run(t, "uninstall", testUninstall)

	w.run(t, "egress", testEgress) // last, so that it sees the traffic of all tests
}

// run runs a subtest and reports whether it has passed.
func (w *suite) run(t *testing.T, name string, test func(*testing.T, *suite)) bool {
	return t.Run(name, func(t *testing.T) {
		defer w.host.LogStep("%s has ended", t.Name())
		defer w.dumpIfFailed(t)

		test(t, w)
	})
}
