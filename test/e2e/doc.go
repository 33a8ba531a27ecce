// Package e2e contains the end-to-end tests. "make e2e" creates a kind cluster, installs the chart
// and runs the tests of TestCluster. They need Docker and the build tag e2e.
// The cluster resolves no outside names, so a test must load each image that it uses.
//
// KIND_NODE_IMAGE selects the node image. E2E_KEEP=1 keeps the cluster (posnet-e2e) and prints the
// path of its kubeconfig. -run 'TestCluster/(install|rollout)' selects tests; install is always
// required. -short, or "make e2e SHORT=1", omits the samples for Helm and of network tests.
//
// -run TestCluster/upgrade -upgrade-from f1d728b tests the upgrade from that release instead of the newest one.
//
// "make scenarios-kind" runs TestScenarios instead. With E2E_REUSE=1, it uses a cluster that was kept.
//
// "make e2e-hosts" runs TestHosts on a cluster with three workers (posnet-e2e-hosts). E2E_REUSE=1 works there too, until
// TestHosts/loss has killed a worker.
package e2e
