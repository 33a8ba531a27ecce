package gitops_test

import (
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

// helm is Helm 3, which applies client-side. "make e2e" has Helm 4.
type helm struct {
	env     *testEnv
	program programtest.Program
}

func newHelm(e *testEnv) helm {
	path := programtest.Program{Path: "bash"}.Run(e.Context(), root+"hack/tool.sh", "helm3")
	if path.Err != nil {
		e.Fatal(path)
	}
	return helm{e, e.program(strings.TrimSpace(path.Stdout))}
}

func (h helm) deploy(spec fields) error { return h.upgrade(fields{"spec": spec}) }

// upgrade takes the values of the chart: the network's spec, and further objects.
func (h helm) upgrade(chartValues fields) error {
	text, err := yaml.Marshal(chartValues)
	check(h.env.T, err)
	values := filepath.Join(h.env.TempDir(), "values.yaml")
	check(h.env.T, os.WriteFile(values, text, 0o600))

	return h.run("upgrade", "--install", networkName, "testdata/network", "--values", values)
}

// awaitSuccess does not wait, because the flag --wait of Helm 3 ignores custom resources.
func (helm) awaitSuccess() error { return nil }

func (h helm) rollBack() error { return h.run("rollback", networkName) }

func (h helm) run(args ...string) error {
	_, err := h.program.CombinedOutput(h.env.Context(), args...)
	return err
}
