package cli

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

// oddTexts contain the characters that YAML, XML or a terminal forbids, or reads as something else than text.
func oddTexts() []string {
	var controls, upperControls []rune
	for r := range rune(0x20) {
		controls = append(controls, r)
		upperControls = append(upperControls, 0x80+r)
	}

	return []string{
		string(controls), string(upperControls), "a\x7fb", "a\u0085b", "a\u2028b\u2029", "\ufeffa", "\ufffe\uffff\U0010ffff",
		"\ta\n b", "]]></pre><!--",
	}
}

func TestNoCharacterCostsReport(t *testing.T) {
	t.Parallel()

	names := oddTexts()
	var steps []map[string]string
	for _, name := range names {
		steps = append(steps, map[string]string{"name": name, "until": "blocks >= 0"})
	}
	text, err := json.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": v1alpha1.TestKind,
		"metadata": map[string]any{"name": "names", "annotations": map[string]string{"note": strings.Join(names, "")}},
		"spec":     map[string]any{"network": "quickstart", "steps": steps},
	})
	must(t, err)

	dir := t.TempDir()
	file, page, junit := filepath.Join(dir, "test.json"), filepath.Join(dir, "report.html"), filepath.Join(dir, "report.xml")
	must(t, os.WriteFile(file, text, 0o600))

	for _, format := range []string{"", "json", "yaml"} {
		args := []string{"test", "-f", file, "-f", "../../config/samples/quickstart.yaml", "--simulate", "--report", page, "--junit", junit}
		if format != "" {
			args = append(args, "--output", format)
		}

		out, err := posnet(t.Context(), args...)
		if err != nil {
			t.Fatalf("--output=%s: %v", format, err)
		}

		if format == "" {
			if strings.ContainsAny(out, "\x1b\x7f\u009b") {
				t.Errorf("a name can control the terminal: %q", out)
			}
			continue
		}

		var test v1alpha1.PosTest
		if format == "json" {
			must(t, json.Unmarshal([]byte(out), &test))
		} else {
			must(t, yaml.Unmarshal([]byte(out), &test))
		}
		for i, name := range names {
			if got := test.Status.Steps[i].Name; got != name {
				t.Errorf("--output=%s has the name %q, want %q", format, got, name)
			}
		}
	}

	var report struct {
		Cases []struct{} `xml:"testsuite>testcase"`
	}
	text, err = os.ReadFile(junit)
	must(t, err)
	must(t, xml.Unmarshal(text, &report))
	if len(report.Cases) < len(names) {
		t.Errorf("the JUnit report has %d cases for %d steps", len(report.Cases), len(names))
	}

	text, err = os.ReadFile(page)
	must(t, err)
	if strings.Contains(string(text), "</pre><!--") {
		t.Error("a name has become markup")
	}
}

func TestNoCharacterCostsManifest(t *testing.T) {
	t.Parallel()

	want := strings.Join(oddTexts(), "")
	spec, err := json.Marshal(map[string]any{"template": map[string]any{"annotations": map[string]string{"note": want}}})
	must(t, err)

	file := filepath.Join(t.TempDir(), "network.yaml")
	if _, err := posnet(t.Context(), "init", "single", "--spec", string(spec), "-f", file); err != nil {
		t.Fatal(err)
	}

	objects, err := manifest.LoadObjects([]string{file})
	must(t, err)
	if got := objects.Networks[0].Spec.Template.Annotations["note"]; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
