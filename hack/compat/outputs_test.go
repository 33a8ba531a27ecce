package main

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	programFile = "cmd/posnet/main.go"
	reportFile  = "internal/report/report.go"
)

// outputsTree is a copy of testdata/outputs. It is compiled once: most edits only change what the check reads.
type outputsTree struct {
	source string
	module *module
	bin    *programs
	helps  map[string]string
}

func newOutputsTree(t *testing.T) *outputsTree {
	tree := &outputsTree{source: t.TempDir(), bin: newPrograms(t.TempDir())}
	must(t, os.CopyFS(tree.source, os.DirFS("testdata/outputs")))

	_, requirements, _ := strings.Cut(readFile(t, "hack/compat/go.mod"), "\n")
	tree.write(t, "go.mod", "module example.test/outputs\n"+requirements)
	tree.write(t, "go.sum", readFile(t, "hack/compat/go.sum"))

	var err error
	tree.module, err = loadModule(t.Context(), tree.source)
	must(t, err)
	must(t, tree.bin.copy(t.Context(), tree.source, "posnet"))

	commands := features{}
	must(t, commands.addCommand(t.Context(), tree.bin, "posnet"))
	tree.helps, err = commands.helpsWithOutput(t.Context(), tree.bin)
	must(t, err)
	return tree
}

func (tree *outputsTree) write(t *testing.T, path, text string) {
	must(t, os.WriteFile(filepath.Join(tree.source, path), []byte(text), 0o644))
}

func originalText(t *testing.T, path string) string {
	return readFile(t, "hack/compat/testdata/outputs/"+path)
}

// read returns the outputs with another text for a file. Without withSampler, a marshaler has no fields.
func (tree *outputsTree) read(t *testing.T, path, text string, withSampler bool) (features, error) {
	tree.write(t, path, text)
	defer tree.write(t, path, originalText(t, path))

	m := newModule(tree.module.listed)
	m.importer = tree.module.importer
	all, err := deriveOutputs(m, tree.helps)
	if err != nil {
		return nil, err
	}

	if withSampler {
		err = all.sampleMarshalers(t.Context(), tree.source, t.TempDir())
	}
	all.sampleCommands(t.Context(), tree.bin, t.TempDir(), "")

	f := features{}
	return f, errors.Join(err, f.addOutputs(all))
}

func (tree *outputsTree) check(t *testing.T, path string, withSampler bool, changes map[string]change) {
	read := func(t *testing.T, text string) *surface {
		f, err := tree.read(t, path, text, withSampler)
		must(t, err)
		return &surface{features: f}
	}
	checkChanges(t, originalText(t, path), read, changes)
}

func TestOutputs(t *testing.T) {
	tree := newOutputsTree(t)

	t.Run("fields", func(t *testing.T) { testOutputFields(t, tree) })
	t.Run("changes", func(t *testing.T) { testOutputChanges(t, tree) })
	t.Run("unknown", func(t *testing.T) { testUnknownOutputs(t, tree) })
}

func testOutputFields(t *testing.T, tree *outputsTree) {
	want := map[string]string{
		"send .": "object", "send .id": "string", "send .height": "number", "send .epoch": "number",
		"send .signers": "array", "send .signers[]": "object", "send .signers[].name": "string",
		"send .record": "object", "send .record.amount": "number", "send .record.stake": "number",
		"send .next": "absent,recursive",

		"fork .": "object", "fork .size": "number", "fork .count": "number",
		"fork .origin": "object", "fork .origin.Network": "string",

		"watch .": "object", "watch .winner": "string",
		"logs .": "object", "logs .msg": "string", "logs .node": "string",
		"save .": "object", "save .items": "array", "save .items[]": "object", "save .items[].kind": "string",
	}

	f, err := tree.read(t, programFile, originalText(t, programFile), true)
	must(t, err)

	got := map[string]string{}
	for name, attributes := range f {
		got[strings.TrimPrefix(name, "output posnet ")] = attributes["json"]
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the outputs\n%swant %v", f, want)
	}
}

func testOutputChanges(t *testing.T, tree *outputsTree) {
	tree.check(t, programFile, false, map[string]change{
		"new field":     {"Ignored int", "Fee int\nIgnored int", ""},
		"new key":       {`"size":`, `"name": "", "size":`, ""},
		"Go name":       {"Height ", "Block ", ""},
		"wider integer": {"Epoch uint64", "Epoch int", ""},
		"map to struct": {`map[string]string{"winner": "bob"}`, "struct{W string `json:\"winner\"`}{}", ""},
		"request":       {`"request"`, `"body"`, ""},

		"name":           {`"height"`, `"block"`, "send .height: removed"},
		"type":           {"Height  int", "Height string", `send .height: json changed from "number" to "string"`},
		"quoted number":  {`"height"`, `"height,string"`, "send .height: json changed"},
		"omitted field":  {`"height"`, `"height,omitempty"`, "send .height: json changed"},
		"null":           {"Height  int", "Height *int", "send .height: json changed"},
		"nested field":   {`json:"name"`, `json:"-"`, "send .signers[].name: removed"},
		"embedded field": {"\n\tschedule\n", "\nSchedule schedule\n", "send .epoch: removed"},
		"other value":    {"show(receipt{})", "show([]receipt{})", "send .: json changed"},
		"key":            {`"size"`, `"bytes"`, "fork .size: removed"},
		"type of key":    {"len(request)", "string(request)", "fork .size: json changed"},
		"key of callee":  {"\taddCount(result)", "", "fork .count: removed"},
		"result":         {"Network string", "Name string", "fork .origin.Network: removed"},
		"key of method":  {`"winner"`, `"validator"`, "watch .winner: removed"},
	})
	tree.check(t, reportFile, false, map[string]change{
		"key in other package": {`"node"`, `"source"`, "logs .node: removed"},
	})
	tree.check(t, reportFile, true, map[string]change{
		"new kind":           {`"stake"}`, `"stake", "fee"}`, ""},
		"field of marshaler": {`"stake"`, `"weight"`, "send .record.stake: removed"},
		"type of marshaler":  {`:%d`, `:"%d"`, "send .record.amount: json changed"},
	})
}

func testUnknownOutputs(t *testing.T, tree *outputsTree) {
	const ownMarshaler = "func (schedule) MarshalJSON() ([]byte, error) { return nil, nil }\nfunc newSend"

	for name, c := range map[string]change{
		"interface":          {"Height  int", "Height any", "cannot derive .height of posnet send"},
		"raw JSON":           {"Height  int", "Height json.RawMessage", "cannot derive .height of posnet send"},
		"private marshaler":  {"func newSend", ownMarshaler, "cannot derive . of posnet send"},
		"JSON as text":       {"show(receipt{})", `func() error { fmt.Println("{}"); return nil }()`, "prints nothing"},
		"computed name":      {`Use: "fork"`, "Use: os.Args[0]", "posnet fork -o json: declare the command"},
		"two commands":       {`Short: "Fork"`, `Short: (&cobra.Command{Use: "x"}).Use`, "a function of its own"},
		"missing in the run": {`"items": []any{item}`, `"other": item`, "cannot derive .other of posnet save"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := tree.read(t, programFile, strings.ReplaceAll(originalText(t, programFile), c.old, c.new), false)
			if err == nil || !strings.Contains(err.Error(), c.message) {
				t.Errorf("got the error %v, want %q", err, c.message)
			}
		})
	}
}
