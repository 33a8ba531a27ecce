package javascript_test

import (
	"path/filepath"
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

	program, _, _ := strings.Cut(strings.Split(read(t, "../../client/js/README.md"), "```js\n")[2], "```")
	write(t, dir, "payout.test.cjs", program)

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
	nodeTest.expectPassed(t, mustRun(t, dir, nil, command...), 8)

	up := strings.Fields("posnet up --api-port=0 --p2p-port=0 --console-port=0 --metrics-port=0 --")
	nodeTest.expectPassed(t, mustRun(t, dir, nil, append(up, command...)...), 5)
}

func TestLeftoversOfATestStayOffTheChain(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with several networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("leftovers.test.js")...), 25)
}

func TestOlderProgram(t *testing.T) {
	t.Parallel()

	program, err := filepath.Abs("../../posnettest/testdata/old-posnet")
	check(t, err)
	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), []string{"PROGRAM=" + program}, nodeTest.command("older.test.js")...), 1)
}

func TestSecrets(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	nodeTest.expectPassed(t, mustRun(t, newRunnerDirectory(t), nil, nodeTest.command("secrets.test.js")...), 1)
}
