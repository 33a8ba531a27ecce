package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
)

// ownNetwork needs no process, because it is hibernated: up stores it and exits, and test refuses it by its name.
const ownNetwork = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: own},
  spec: {hibernate: true, validators: [{name: alice, stake: 1}]}}`

// enterProject writes files, and enters the directory src next to them.
func enterProject(t *testing.T, files map[string]string) {
	t.Helper()

	project := filepath.Join(isolate(t), "project")
	t.Setenv(admin.DirEnv, "")

	must(t, os.MkdirAll(filepath.Join(project, "src"), 0o755))
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(project, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(project, name), []byte(text), 0o600))
	}
	t.Chdir(filepath.Join(project, "src"))
}

func TestSubdirectoryUsesTheProject(t *testing.T) {
	enterProject(t, map[string]string{"posnet.yaml": ownNetwork})

	for _, line := range []string{"up --plain --api-port=-1", "test --simulate"} { // the port keeps any other network from starting
		if got := transcript(t, line); !strings.Contains(got, "network own is hibernated") {
			t.Errorf("%s: got %s", line, got)
		}
	}
	for _, line := range []string{"up --api-port=-1 --reset", "up --api-port=-1 --spec logLevel:warn"} {
		if _, err := posnet(t.Context(), strings.Fields(line)...); usage.ExitCode(err) != usage.ExitUsage {
			t.Errorf("%s: got %v", line, err)
		}
	}

	if _, err := os.Stat(admin.DefaultDir); err == nil {
		t.Error("the subdirectory has got networks of its own")
	}
}

func TestSubdirectoryKeepsItsOwnChoice(t *testing.T) {
	for name, c := range map[string]struct{ file, flags, variable string }{
		"a stored network": {file: filepath.Join("src", admin.DefaultDir, "dev", state.StartFile)},
		"a repository":     {file: "src/.git"},
		"--dir":            {file: "unused", flags: "--dir other"},
		"POSNET_DIR":       {file: "unused", variable: "other"},
	} {
		t.Run(name, func(t *testing.T) {
			enterProject(t, map[string]string{"posnet.yaml": ownNetwork, c.file: "{}"})
			t.Setenv(admin.DirEnv, c.variable)

			for _, line := range []string{"up --api-port=-1 ", "test --simulate "} {
				if got := transcript(t, line+c.flags); strings.Contains(got, "network own") {
					t.Errorf("%s: got %s", line, got)
				}
			}
		})
	}
}

func TestMisnamedManifestSelectsNoOtherNetwork(t *testing.T) {
	for _, name := range []string{"posnet.yml", "posnet.json"} {
		enterProject(t, map[string]string{"src/" + name: ownNetwork})

		for _, line := range []string{"up --api-port=-1", "test --api-port=-1 -- true"} {
			_, err := posnet(t.Context(), strings.Fields(line)...)
			if usage.ExitCode(err) != usage.ExitUsage || !strings.Contains(err.Error(), name) {
				t.Errorf("%s next to %s: got %v", line, name, err)
			}
		}
	}
}
