package prometheus_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// variableTests is a test file of promtool, and takes the queries of the variables namespace and network.
// Only the operator reports a hibernated network, and only the nodes report a network without an operator.
const variableTests = `
tests:
  - interval: 1m
    input_series:
      - {series: 'posnet_network_height{namespace="class", network="hibernated"}', values: "5"}
      - {series: 'posnet_chain_height{namespace="class", network="unmanaged", validator="alice"}', values: "5"}
      - {series: 'posnet_network_height{namespace="operator-only", network="other"}', values: "5"}
      - {series: 'posnet_chain_height{namespace="nodes-only", network="other", validator="alice"}', values: "5"}
    promql_expr_test:
      - expr: %q
        exp_samples:
          - {labels: '{namespace="class"}', value: 2}
          - {labels: '{namespace="operator-only"}', value: 1}
          - {labels: '{namespace="nodes-only"}', value: 1}
      - expr: %q
        exp_samples:
          - {labels: '{network="hibernated"}', value: 1}
          - {labels: '{network="unmanaged"}', value: 1}
`

func TestVariablesNeedOnlyNodesOrOperator(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		suitetest.SkipMissing(t, "promtool is not installed: on Debian, install the package prometheus")
	}

	queries := dashboardQueries(t, "class", "")
	tests := fmt.Appendf(nil, variableTests, queries["network.json, variable namespace"], queries["network.json, variable network"])

	file := filepath.Join(t.TempDir(), "tests.yaml")
	check(t, os.WriteFile(file, tests, 0o600))

	if output, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
}
