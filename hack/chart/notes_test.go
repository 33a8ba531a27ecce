package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

// indentedLine matches the lines of the notes that a user pastes into a shell.
var indentedLine = regexp.MustCompile(`(?m)^  .*\n`)

// recordingKubectl is a shell function that prints its arguments, and saves the manifest that it is given.
const recordingKubectl = `kubectl() { echo "$*"; if [ "$1" = apply ]; then cat > "$MANIFEST"; fi; }` + "\n"

// The commands of the notes create the network of the sample quickstart, in a namespace that the operator manages.
func TestNotes(t *testing.T) {
	enterRepository(t)
	sample := admit(t, "config/samples/quickstart.yaml")

	for values, watched := range map[string]string{
		"replicas=1":                   "",
		"watchNamespaces={games,labs}": "games",
		"watchNamespaces={2026}":       "2026",
		"watchNamespace=games,webhook.enabled=false,serviceMonitor.enabled=false": "games",
	} {
		t.Run(values, func(t *testing.T) {
			commands, manifest := paste(t, renderNotes(t, values))
			if len(commands) < 2 {
				t.Fatalf("the shell has run %q, want a command that creates a network, and others that use it", commands)
			}

			for _, command := range commands {
				_, rest, _ := strings.Cut(command, " --namespace ")
				if got, _, _ := strings.Cut(rest, " "); got != watched {
					t.Errorf("kubectl %s has the namespace %q, want %q", command, got, watched)
				}
			}

			got := admit(t, manifest)
			if got.GetName() != sample.GetName() || !reflect.DeepEqual(got.Object["spec"], sample.Object["spec"]) {
				t.Errorf("the notes create\n%s\nthe sample creates\n%s", asYAML(t, got), asYAML(t, sample))
			}
		})
	}
}

func renderNotes(t *testing.T, values string) string {
	t.Helper()

	out, err := runTool(t.Context(), "helm", "install", "posnet", chartDir, "--dry-run=client", "--set", values,
		"--kubeconfig", testkube.Shared().Kubeconfig(t))
	if err != nil {
		t.Fatal(err)
	}

	_, notes, _ := strings.Cut(out, "\nNOTES:\n")
	return notes
}

// paste runs the commands of the notes. It returns the arguments of each kubectl, and the file of the applied manifest.
func paste(t *testing.T, notes string) (commands []string, manifest string) {
	t.Helper()

	manifest = filepath.Join(t.TempDir(), "manifest.yaml")
	var errs strings.Builder
	shell := exec.CommandContext(t.Context(), "bash", "-e")
	shell.Env = append(os.Environ(), "MANIFEST="+manifest)
	shell.Stdin = strings.NewReader(recordingKubectl + strings.Join(indentedLine.FindAllString(notes, -1), ""))
	shell.Stderr = &errs

	out, err := shell.Output()
	if err != nil || errs.Len() > 0 {
		t.Fatalf("bash: %v: %s\nthe notes are\n%s", err, errs.String(), notes)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n"), manifest
}

// admit returns the object of a file as the API server would store it.
func admit(t *testing.T, file string) *unstructured.Unstructured {
	t.Helper()

	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	o := &unstructured.Unstructured{}
	if err := yaml.UnmarshalStrict(text, &o.Object); err != nil {
		t.Fatal(err)
	}

	c := testkube.Shared()
	o.SetNamespace(c.Namespace(t))
	if err := c.Client.Create(t.Context(), o, client.DryRunAll, client.FieldValidation("Strict")); err != nil {
		t.Fatal(err)
	}
	return o
}
