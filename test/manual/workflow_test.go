package manual_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

// applicationMakefile stands in for a suite that pays if it has attached to a network.
const applicationMakefile = `test:
	if [ -n "$$POSNET_URLS" ]; then posnet send --from dev0 --to dev1 5 --timeout 5m; else posnet version; fi
`

// TestWorkflow runs the commands of the workflow in test-your-app.md as a runner of GitHub does, and looks for what it uploads.
func TestWorkflow(t *testing.T) {
	t.Parallel()

	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Run  string
				With struct{ Path string }
			}
		}
	}
	dir := t.TempDir()
	text := manualtest.Read(t, docsDir+"test-your-app.md").First("yaml", "name: ").Code
	if err := yaml.Unmarshal([]byte(text), &workflow); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "Makefile"), []byte(applicationMakefile), 0o600); err != nil {
		t.Fatal(err)
	}

	runner := programtest.Program{Path: "bash", Dir: dir, Env: []string{"RUNNER_TEMP=" + t.TempDir(), "GITHUB_PATH=" + dir + "/path"}}
	runner.MustRun(t, "-ec", `mkdir tools "$0"; ln -s "$1" "$0/posnet"; tar -czf "tools/$0.tar.gz" "$0"; echo /bin >path`,
		"posnet_"+release.Version+"_linux_amd64", buildPosnet(t))

	var uploads []string
	for _, step := range workflow.Jobs["test"].Steps {
		runner.MustRun(t, "-ec", "PATH=$(tail -n 1 path):$PATH\n"+step.Run)
		uploads = append(uploads, strings.Fields(step.With.Path)...)
	}

	if len(uploads) == 0 {
		t.Error("the workflow uploads no report")
	}
	for _, name := range uploads {
		readText(t, filepath.Join(dir, name))
	}
}
