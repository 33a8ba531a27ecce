package main

import (
	"errors"
	"strings"
	"testing"
)

const metadataSource = `package labels
	// annotationRun is "posnet.dev/run".
	const annotationRun = "posnet.dev/run"
	const labelRole = "posnet.dev/role"
	const prefix = "report.posnet.dev/"
	const version = "posnet.dev/v1alpha1"
	const hint = "posnet.dev/run is invalid"
	var labelTest = v1alpha1.GroupVersion.Group + "/test"

	type Fact struct{ Label, Key string }
	var facts = []Fact{{"the seed", "seed"}, {Key: "logs"}}

	func annotate(f Fact) {
		set(prefix+f.Key, labels["posnet.dev/role"])
		set(prefix+"output", "")
		fail("remove " + "posnet.dev/run", prefix + "output" + " is too long")
	}`

func TestMetadataKeys(t *testing.T) {
	checkChanges(t, metadataSource, fileReader("labels.go", features.addMetadataKeys), map[string]change{
		"new key":          {"const hint", `const extra = "posnet.dev/extra"; const hint`, ""},
		"new row":          {`{Key:`, `{Key: "note"}, {Key:`, ""},
		"name of constant": {"annotationRun", "runKey", ""},
		"new prefix":       {`= "posnet.dev/run"`, `= group + "run"; const group = "posnet.dev/"`, ""},
		"other column":     {"the seed", "a seed", ""},
		"API version":      {"/v1alpha1", "/v1", ""},

		"only mentioned": {`= "posnet.dev/run"`, `= "posnet.dev/state"`, "key posnet.dev/run: removed"},
		"prefix":         {"report.", "result.", "key report.posnet.dev/seed: removed"},
		"suffix":         {`prefix+"output"`, `prefix+"text"`, "key report.posnet.dev/output: removed"},
		"after group":    {"/test", "/check", "key posnet.dev/test: removed"},
		"row":            {`"seed"`, `"random"`, "key report.posnet.dev/seed: removed"},
		"keyed row":      {`"logs"`, `"files"`, "key report.posnet.dev/logs: removed"},
	})
}

func TestUndeclaredMetadataKeys(t *testing.T) {
	for name, c := range map[string]change{
		"only read":    {old: `= "posnet.dev/role"`, new: `= "posnet.dev/kind"`},
		"computed":     {old: "f.Key", new: "name()"},
		"computed row": {old: `"logs"`, new: "name()"},
	} {
		source := treeWith(t, "labels.go", strings.ReplaceAll(metadataSource, c.old, c.new))
		if err := (features{}).addMetadataKeys(source); !errors.Is(err, errKeyNotDeclared) {
			t.Errorf("%s: got the error %v, want %v", name, err, errKeyNotDeclared)
		}
	}
}

func TestKeysOfTestsDoNotCount(t *testing.T) {
	for _, path := range []string{"labels_test.go", "test/labels.go", "internal/testkits/labels.go"} {
		if got := fileReader(path, features.addMetadataKeys)(t, metadataSource).features; len(got) > 0 {
			t.Errorf("%s adds the features\n%s", path, got)
		}
	}
}
