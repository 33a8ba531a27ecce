package main

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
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
		{"controllers/testrun/a.go", `import "~/internal/control/poll"`, `"control" is above "network tests"`},
		{"cmd/operator/a_windows.go", `import _ "~/internal/testkits/timingtest"`, "test kits"},
		{"node/engine/a.go", `import "~/node/internal/parttest"`, "test kits"},
		{"devnet/a.go", `import "~/test/freeport"`, "test kits"},
		{"internal/cli/test/a.go", `import "testing"`, "test kit"},
		{"internal/unlisted/a.go", `import "~/node/types"`, "to a layer"},
		{"node/ledger/a.go", `import "~/node/store"`, "may import only"},
		{"node/pool/a_test.go", `import "k8s.io/utils/ptr"`, "not a manifest"},
		{"controllers/a.go", `import "~/node"`, "in pods"},
		{"devnet/a.go", `import "~/controllers/apply"`, "only the operator"},
		{"node/pool/a.go", `import wall "time"; var now = wall.Now`, "time.Now"},

		{"controllers/a.go", `import "~/node/genesis"`, ""},
		{"node/pool/a.go", `import "time"; var d = time.Second`, ""},
		{"node/config/a.go", `import "sigs.k8s.io/json"`, ""},
		{"node/ledger/a_test.go", `import ("os"; "~/test/testchain")`, ""},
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

// A rule for a package that has moved would guard nothing.
func TestGuardedPackagesExist(t *testing.T) {
	p, err := readPolicy(repository)
	if err != nil {
		t.Fatal(err)
	}

	lists := slices.Collect(maps.Keys(p.Only))
	for _, layer := range p.Layers {
		lists = slices.AppendSeq(lists, maps.Values(layer))
	}
	for _, r := range p.Rules {
		lists = append(lists, r.In...)
	}

	for pattern := range strings.FieldsSeq(strings.Join(lists, " ")) {
		if _, err := fs.Stat(repository, strings.Trim(pattern, "!$")); err != nil {
			t.Error(err)
		}
	}
}
