package cluster

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// runWithSidecars runs a command against pods whose first container is a sidecar, and returns its output.
func runWithSidecars(t *testing.T, m *memoryCluster, args ...string) string {
	t.Helper()

	c := m.connect()
	c.outputOf = func(cmd *exec.Cmd) ([]byte, error) {
		switch {
		case !slices.Contains(cmd.Args, "logs"):
			return m.output(cmd)
		case slices.Contains(cmd.Args, "--container=node"):
			return []byte("2026-01-01T00:00:00Z from the node\n"), nil
		}
		return []byte("2026-01-01T00:00:00Z from the sidecar\n"), nil
	}

	var out bytes.Buffer
	root := newRoot("kubectl-posnet", c)
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(args)
	if err := root.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}

	return out.String()
}

func TestLogsAreThoseOfTheNode(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memoryCluster) {
		if got := runWithSidecars(t, m, "logs"); strings.Count(got, "from the node") != len(m.pods) {
			t.Errorf("the logs are:\n%s", got)
		}
	})
}

func TestReportHasTheLogsOfTheNode(t *testing.T) {
	inMemory(t, func(t *testing.T, m *memoryCluster) {
		path := filepath.Join(t.TempDir(), "report.zip")
		runWithSidecars(t, m, "report", "--file", path)

		report, err := zip.OpenReader(path)
		if err != nil {
			t.Fatal(err)
		}
		defer report.Close()

		for _, name := range []string{"logs/alice.txt", "logs/alice-previous.txt"} {
			if got, err := fs.ReadFile(report, name); !bytes.Contains(got, []byte("from the node")) {
				t.Errorf("%s has %q, and the error %v", name, got, err)
			}
		}
	})
}
