package main

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var repository = os.DirFS("../..")

// plant returns the findings of the real rules for one file. A tilde stands for the module.
func plant(t *testing.T, file, source string) string {
	rules, err := fs.ReadFile(repository, policyFile)
	if err != nil {
		t.Fatal(err)
	}

	source = "package p\n" + strings.ReplaceAll(source, "~/", modulePrefix)
	findings, err := checkTree(fstest.MapFS{policyFile: {Data: rules}, file: {Data: []byte(source)}})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(findings, "\n")
}

func TestPlantedImports(t *testing.T) {
	for _, c := range []struct{ file, source, want string }{
		{"internal/basics/pause/a.go", `import "~/node/types"`, `"node" is above "basics"`},
		{"internal/nettest/a.go", `import "~/internal/control/poll"`, `"control" is above "network tests"`},
		{"cmd/operator/a_windows.go", `import _ "~/internal/testkits/timingtest"`, "test kits"},
		{"node/engine/a.go", `import "~/internal/testkits/parttest"`, "test kits"},
		{"internal/localnet/a.go", `import "~/internal/testkits/freeport"`, "test kits"},
		{"internal/cli/test/a.go", `import "testing"`, "test kit"},
		{"internal/unlisted/a.go", `import "~/node/types"`, "to a layer"},
		{"node/ledger/a.go", `import "~/node/store"`, "may import only"},
		{"node/pool/a_test.go", `import "k8s.io/utils/ptr"`, "not a manifest"},
		{"controllers/a.go", `import "~/node"`, "in pods"},
		{"internal/localnet/a.go", `import "~/controllers/resources"`, "only the operator"},
		{"node/pool/a.go", `import wall "time"; var now = wall.Now`, "time.Now"},

		{"controllers/a.go", `import "~/node/genesis"`, ""},
		{"node/pool/a.go", `import "time"; var d = time.Second`, ""},
		{"node/config/a.go", `import "sigs.k8s.io/json"`, ""},
		{"node/ledger/a_test.go", `import ("os"; "~/internal/testkits/testchain")`, ""},
	} {
		got := plant(t, c.file, c.source)
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s with %s: got %q, want %q", c.file, c.source, got, c.want)
		}
	}
}

func TestCoresOfTheManualArePure(t *testing.T) {
	page, err := fs.ReadFile(repository, "docs/architecture.md")
	cores := regexp.MustCompile("(?m)^\\| `\\w+` in `([^`]+)`").FindAllSubmatch(page, -1)
	if len(cores) == 0 {
		t.Fatal("found no table of cores", err)
	}

	for _, core := range cores {
		for _, source := range []string{
			`import "net/http"`, `import "sync"`, `import "math/rand/v2"`, `import "time"; var _ = time.Now()`,
		} {
			if plant(t, string(core[1])+"/a.go", source) == "" {
				t.Errorf("%s may contain: %s", core[1], source)
			}
		}
	}
}

func TestStalePathOfEachListIsFound(t *testing.T) {
	suitetest.DependOnSources(t, "hack/layers")

	for policy, want := range map[string]int{
		`{layers: [a: node/pool], only: {node: node/pool$}, rules: [{in: [. !node/pool], deny: node net/http time.Now k8s.io}]}`: 0,

		`layers: [a: node/moved]`:                 1,
		`only: {node/moved: node}`:                1,
		`only: {node: node/moved}`:                1,
		`rules: [{in: [node !node/moved]}]`:       1,
		`rules: [{in: [node], deny: node/moved}]`: 1,
		`rules: [{in: [node$ docs]}]`:             2, // these directories are no packages
	} {
		tree := fstest.MapFS{policyFile: {Data: []byte(policy)}, "node/pool/a.go": {}, "docs/a.txt": {}}

		if findings, err := findStalePaths(tree); err != nil || len(findings) != want {
			t.Errorf("%s: got %q and %v, want %d findings", policy, findings, err, want)
		}
	}
}
