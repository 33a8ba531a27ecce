package javascript_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestMiningAndWaits(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	output := mustRun(t, newRunnerDirectory(t), []string{"POSNET_URLS="}, nodeTest.command("mining.test.js")...)
	nodeTest.expectPassed(t, output, 3)
}

func TestReadmeWithJest(t *testing.T) {
	t.Parallel()
	dir := newRunnerDirectory(t)

	write(t, dir, "payout.test.cjs", guideExample(t, "payout.test.cjs"))

	jest.expectPassed(t, mustRun(t, dir, nil, jest.command("payout.test.cjs")...), 1)
}

func TestAttach(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()
	dir := newRunnerDirectory(t)

	write(t, dir, "test.yaml", read(t, "../../config/samples/dev.yaml")+`---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: attach}
spec:
  network: dev
  steps:
    - {name: outage, stop: [alice], until: balance.dev1 > 1000000}
`)

	command := append([]string{"posnet", "test", "-f", "test.yaml", "--"}, nodeTest.command("attach.test.js")...)
	nodeTest.expectPassed(t, mustRun(t, dir, nil, command...), 2)
}

func TestIsolation(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("isolation.test.js")...), 2)
}

func TestSharedNetwork(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()
	dir := newRunnerDirectory(t)

	command := nodeTest.command("shared.test.js")
	nodeTest.expectPassed(t, mustRun(t, dir, nil, command...), 7)

	nodeTest.expectPassed(t, mustRun(t, dir, nil, underUp("dev", command...)...), 5)
}

// underUp returns a command that runs another one on the network of its directory.
func underUp(sample string, command ...string) []string {
	up := strings.Fields("posnet up --api-port=0 --p2p-port=0 --console-port=0 --metrics-port=0 --sample=" + sample + " --")
	return append(up, command...)
}

func TestAttachedSuitesEndAsTheyBegan(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()
	dir := newRunnerDirectory(t)

	nodeTest.expectPassed(t, mustRun(t, dir, nil, underUp("single", nodeTest.command("seed.test.js")...)...), 1)
	for range 2 {
		nodeTest.expectPassed(t, mustRun(t, dir, nil, underUp("single", nodeTest.command("project.test.js")...)...), 3)
	}

	output := mustRun(t, dir, nil, underUp("single", "posnet", "balance", "label:seed")...)
	if !slices.Contains(strings.Split(output, "\n"), "77") {
		t.Errorf("the suite without turns has lost its tokens:\n%s", output)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, ".posnet/*/checkpoints.d/*")); len(left) > 0 {
		t.Errorf("left over: %v", left)
	}
}

func TestConcurrentSuites(t *testing.T) {
	suitetest.FullOnly(t, "two test runners")
	t.Parallel()

	for _, r := range []runner{nodeTest, vitest} {
		r.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, underUp("single", r.command("concurrent.test.js")...)...), 8)
	}
}

func TestBetweenTurns(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("between.test.js")...), 9)
}

func TestHelperImportedByAHook(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("lateimport.test.js")...), 2)
}

func TestForgottenNetworkWithoutIsolation(t *testing.T) {
	suitetest.FullOnly(t, "waits ten seconds for further tests")
	t.Parallel()

	command := nodeTest.command("--test-isolation=none", "forgotten.test.js", "seed.test.js")
	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, command...), 2)
}

func TestSuiteNamedLikeAConcurrentTest(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with a network")
	t.Parallel()

	output, err := run(newRunnerDirectory(t), nil, nodeTest.command("names.test.js")...)
	if err == nil || !strings.Contains(output, "rename") {
		t.Errorf("the run has not failed with the remedy: %v\n%s", err, output)
	}
}

func TestCommandsHideNothing(t *testing.T) {
	suitetest.FullOnly(t, "waits half a minute for the timeout of set")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("commands.test.js")...), 6)
}

func TestBlocksOfAHookStay(t *testing.T) {
	suitetest.FullOnly(t, "two test runners")
	t.Parallel()

	for _, r := range []runner{nodeTest, vitest} {
		r.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, r.command("hooks.test.js")...), 11)
	}
}

func TestTimeoutWithTwoNetworks(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("twonetworks.test.js")...), 3)
}

func TestLeftoversOfATestStayOffTheChain(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("leftovers.test.js")...), 25)
}

func TestSecrets(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("secrets.test.js")...), 1)
}
