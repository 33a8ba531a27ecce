package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// yamlInputs are parts of a spec, in one line. Each has an error, or else a pattern for the value that is read.
var yamlInputs = []struct{ spec, wantError, wantValue, wantWarning string }{
	{spec: `builder: {when: ! (pool.size < 2)}`, wantError: `YAML reads "!" as a tag`},
	{spec: `builder: {when: !true }`, wantError: `as a tag`},
	{spec: `builder: {when: &true }`, wantError: `as an anchor`},
	{spec: `builder: {when: false}`, wantError: `write it in quotes`},
	{spec: `builder: {when: "true", when: "false"}`, wantError: `already set`},
	{spec: `builder: {maxRecords: 010}`, wantError: `YAML reads it as 8`},
	{spec: `builder: {maxRecords: 3.000}`, wantError: `YAML reads it as 3`},
	{spec: `builder: {maxRecords: 1,000}`, wantError: `without commas`},
	{spec: `builder: {<<: {maxRecords: 010}}`, wantError: `YAML reads it as 8`},
	{spec: `template: {nodeSelector: {ssd: yes}}`, wantError: `write it in quotes`},
	{spec: `api: {allowedHosts: ! [example.org]}`, wantError: `as a tag`},
	{spec: `template: {labels: {on: a}}`, wantError: `reads the key on as true`},

	{spec: `builder: {when: "! (pool.size < 2)"}`, wantValue: `when: '! \(pool.size < 2\)'`},
	{spec: `builder: {when: pool.size > 1 && !(height < 2)} # why`, wantValue: `when: pool.size > 1 && !\(height < 2\)`},
	{spec: `"builder": {"maxRecords": 1000.0, "maxBytes": null}`, wantValue: `maxRecords: 1000\n`},
	{spec: `builder: {maxRecords: 007}`, wantValue: `maxRecords: 7\n`},
	{spec: `builder: {maxRecords: 1_000, maxBytes: 1e6}`, wantValue: `maxBytes: 1000000\s+maxRecords: 1000\n`},
	{spec: `builder: {maxRecords: &n 0x1000, maxBytes: *n}`, wantValue: `maxBytes: 4096\s+maxRecords: 4096\n`},
	{spec: `console: {guestsClosed: yes}`, wantValue: `guestsClosed: true`},
	{spec: `builder: !limits {maxRecords: 5}`, wantValue: `maxRecords: 5\n`, wantWarning: `Warning: .*"!limits" as a tag`},
}

// yamlEntrance is a command that reads the YAML of a user. SPEC stands for an input; the files contain it.
type yamlEntrance struct {
	newRoot func(string) *cobra.Command
	line    string
	// nextError ends the command after it has accepted an input. Without one, the command prints the network.
	nextError string
	// runsNetwork says that the command would start a network. It gets only the inputs that it must reject.
	runsNetwork bool
}

var yamlEntrances = []yamlEntrance{
	{newRoot: newRoot, line: "up -f network.yaml -o yaml"},
	{newRoot: newRoot, line: `up --spec {"hibernate":true} --spec SPEC -o yaml`},
	{newRoot: newRoot, line: "init --spec SPEC -f -"},
	{newRoot: newRoot, line: "set SPEC", nextError: "no network is running"},
	{newRoot: newRoot, line: "test -f network.yaml --simulate --random", runsNetwork: true},
	{newRoot: newRoot, line: "test -f step.yaml --simulate", runsNetwork: true},
	{newRoot: newRoot, line: "test -f plain.yaml --simulate --spec SPEC", runsNetwork: true},
	{newRoot: newRoot, line: "test -f network.yaml --conformance --node alice=PROGRAM", runsNetwork: true},
	{newRoot: newPluginRoot, line: "test -f network.yaml", nextError: "the files contain no PosTest"},
	{newRoot: newPluginRoot, line: "test -f step.yaml", nextError: "install kubectl"},
}

const (
	networkBeforeSpec = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: net}
spec:
  hibernate: true
  validators: [{name: alice, stake: 1}]
  `
	stepBeforeSpec = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: edit}
spec:
  network: net
  steps:
  - name: edit
    for: 1s
    apply:
      `
)

func TestEveryEntranceReadsYAMLAlike(t *testing.T) {
	suitetest.Long(t)

	isolate(t)
	must(t, os.WriteFile("plain.yaml", []byte(networkBeforeSpec), 0o600))

	for _, input := range yamlInputs {
		must(t, os.WriteFile("network.yaml", []byte(networkBeforeSpec+input.spec), 0o600))
		must(t, os.WriteFile("step.yaml", []byte(stepBeforeSpec+input.spec), 0o600))

		for _, e := range yamlEntrances {
			if e.runsNetwork && input.wantError == "" {
				continue
			}

			wantError, wantOutput := input.wantError, `\A\z`
			switch {
			case wantError != "":
			case e.nextError != "":
				wantError = e.nextError
			default:
				wantOutput = input.wantValue
			}

			out, warnings, failure := e.run(t, input.spec)
			isErrorRight := strings.Contains(failure, wantError) && (failure == "") == (wantError == "")
			if !isErrorRight || !regexp.MustCompile(wantOutput).MatchString(out) {
				t.Errorf("%s, with %s: got the error %q, want %q; want %s in:\n%s",
					e.line, input.spec, failure, wantError, wantOutput, out)
			}
			if !regexp.MustCompile(input.wantWarning).MatchString(warnings) {
				t.Errorf("%s, with %s: got the warnings %q, want %s", e.line, input.spec, warnings, input.wantWarning)
			}
		}

		// posnet reset --snapshot needs a running network before it calls this.
		if _, err := manifest.LoadSnapshot("network.yaml"); err == nil || !strings.Contains(err.Error(), input.wantError) {
			t.Errorf("as a snapshot, %s: got the error %v, want %q", input.spec, err, input.wantError)
		}
	}
}

func (e yamlEntrance) run(t *testing.T, spec string) (out, warnings, failure string) {
	args := strings.Fields(e.line)
	if i := slices.Index(args, "SPEC"); i >= 0 {
		args[i] = spec
	}
	if i := slices.Index(args, "alice=PROGRAM"); i >= 0 {
		program, err := os.Executable() // it must exist, and never starts
		must(t, err)
		args[i] = "alice=" + program
	}

	var stdout, stderr strings.Builder
	root := e.newRoot("v1")
	root.SetArgs(args)
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	if err := execute(t.Context(), root); err != nil {
		failure = err.Error()
	}

	return stdout.String(), stderr.String(), failure
}

// yamlDecoders has the files that may decode YAML, with the text that they decode. The package document is the parser.
var yamlDecoders = map[string]string{
	"internal/manifest/edit.go":         "settings, whose spelling it checks",
	"internal/manifest/kinds.go":        "manifests, whose spelling it checks",
	"internal/manifest/step_setting.go": "a test with the values of --step, whose spelling it keeps for the validation",
	"internal/manifest/setting.go":      "values of --vary, whose spelling it keeps for edit.go",
	"internal/manifest/snapshot.go":     "snapshots, whose accounts are one string",
	"internal/manifest/schema.go":       "the embedded CRDs",
	"internal/cli/local/snapshot.go":    "a snapshot that it has just encoded",
	"internal/cli/test/builtin.go":      "an embedded sample",
	"internal/cli/test/conformance.go":  "an embedded sample",
	"internal/cli/test/files.go":        "an embedded sample",
}

// Any other decoder would accept values that YAML does not read as they are written.
func TestOnlyManifestDecodesYAML(t *testing.T) {
	tree := os.DirFS("../..")
	skipped := []string{"hack", "test", "internal/testkits", "internal/manifest/document"}

	var found []string
	must(t, fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains(skipped, name) || isForeignDir(entry):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}

		source, err := fs.ReadFile(tree, name)
		if err == nil && decodesYAML(t, source) {
			found = append(found, name)
		}
		return err
	}))

	for _, name := range found {
		if yamlDecoders[name] == "" {
			t.Errorf("%s decodes YAML: use internal/manifest, and add the command to yamlEntrances", name)
		}
	}
	if !slices.Contains(found, "internal/manifest/kinds.go") || !slices.Contains(found, "internal/manifest/schema.go") {
		t.Errorf("the check finds only the decoders in %q", found)
	}
}

// isForeignDir reports whether a directory has no sources of the product. Other tests may be changing it.
func isForeignDir(entry fs.DirEntry) bool {
	isHidden := entry.Name() != "." && strings.HasPrefix(entry.Name(), ".")
	isOutput := slices.Contains([]string{"bin", "dist", "node_modules", "testdata", "__pycache__"}, entry.Name())

	return entry.IsDir() && (isHidden || isOutput)
}

// decodesYAML reports whether a file calls document.Parse, or uses a YAML library for more than encoding.
func decodesYAML(t *testing.T, source []byte) bool {
	if text := string(source); !strings.Contains(text, "yaml") && !strings.Contains(text, "document") {
		return false
	}

	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	must(t, err)

	libraries := map[string]bool{"yaml": true}
	for _, spec := range file.Imports {
		if spec.Name != nil && strings.Contains(spec.Path.Value, "yaml") {
			libraries[spec.Name.Name] = true
		}
	}

	for node := range ast.Preorder(file) {
		selector, isSelector := node.(*ast.SelectorExpr)
		if !isSelector {
			continue
		}

		library, _ := selector.X.(*ast.Ident)
		isEncoder := selector.Sel.Name == "Marshal" || selector.Sel.Name == "JSONToYAML"
		isParser := library.String() == "document" && strings.HasPrefix(selector.Sel.Name, "Parse")
		if isParser || (libraries[library.String()] && !isEncoder) {
			return true
		}
	}

	return false
}
