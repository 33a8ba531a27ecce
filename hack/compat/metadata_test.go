package main

import (
	"errors"
	"fmt"
	"testing"
)

const metadataSource = `package v1alpha1
	// AnnotationRun is "posnet.dev/run".
	const AnnotationRun = "posnet.dev/run"
	const AnnotationSeed = "report.posnet.dev/seed"
	const prefix = "report.posnet.dev/"
	const version = "posnet.dev/v1alpha1"
	const hint = "posnet.dev/run is invalid"`

func TestMetadataKeys(t *testing.T) {
	checkChanges(t, metadataSource, fileReader(keysFile, features.addMetadataKeys), map[string]change{
		"new key":          {"const hint", `const extra = "posnet.dev/extra"; const hint`, ""},
		"name of constant": {"AnnotationRun", "RunKey", ""},
		"API version":      {"/v1alpha1", "/v1", ""},

		"only mentioned": {`= "posnet.dev/run"`, `= "posnet.dev/state"`, "key posnet.dev/run: removed"},
		"prefix":         {"report.", "result.", "key report.posnet.dev/seed: removed"},
		"deleted":        {`const AnnotationSeed = "report.posnet.dev/seed"`, "", "key report.posnet.dev/seed: removed"},
	})
}

func TestUndeclaredMetadataKeys(t *testing.T) {
	for text, want := range map[string]error{
		"posnet.dev/role":        errKeyNotDeclared,
		"posnet.dev/network=":    errKeyNotDeclared,
		"report.posnet.dev/":     errKeyNotDeclared,
		"posnet.dev/v1alpha1":    nil,
		"remove posnet.dev/mine": nil,
	} {
		source := treeWith(t, "pods.go", fmt.Sprintf("package pods; var text = %q", text))
		if err := (features{}).addMetadataKeys(source); !errors.Is(err, want) {
			t.Errorf("%s: got the error %v, want %v", text, err, want)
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
