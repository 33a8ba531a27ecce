package brokennode_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// defect is an entry of testdata/defects.yaml.
type defect struct{ Name, File, Before, Insert, Finding, UnitTests string }

func (d defect) variable() string { return "POSNET_DEFECT=" + d.Name }

func (d defect) effect() string { return "defect " + d.Name + " takes effect" }

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()

	text, err := os.ReadFile(path)
	check(t, err)

	return string(text)
}

func loadDefects(t *testing.T) (defects []defect) {
	check(t, yaml.UnmarshalStrict([]byte(readFile(t, "testdata/defects.yaml")), &defects))
	return defects
}

func root(t *testing.T) string {
	dir, err := suitetest.Root()
	check(t, err)

	return dir
}

var packageClause = regexp.MustCompile(`(?m)^package \w+$`)

// writeOverlay returns the flag with which the compiler reads the sources with all defects.
func writeOverlay(t *testing.T, defects []defect) string {
	const withImport = `$0; import "github.com/posnet/posnet/internal/defect"`

	sources := map[string]string{"internal/defect/defect.go": readFile(t, "testdata/defect.go")}
	for _, d := range defects {
		source, isRead := sources[d.File]
		if !isRead {
			source = packageClause.ReplaceAllString(readFile(t, filepath.Join(root(t), d.File)), withImport)
		}
		if n := strings.Count(source, d.Before); n != 1 {
			t.Fatalf("%s: %s has %q %d times instead of once: update defects.yaml", d.Name, d.File, d.Before, n)
		}

		code := strings.ReplaceAll(d.Insert, "BROKEN", fmt.Sprintf("defect.Applies(%q)", d.Name))
		sources[d.File] = strings.Replace(source, d.Before, code+"\n"+d.Before, 1)
	}

	dir := t.TempDir()
	replacements := map[string]string{}
	for file, source := range sources {
		path := filepath.Join(dir, strings.ReplaceAll(file, "/", "-"))
		check(t, os.WriteFile(path, []byte(source), 0o600))
		replacements[filepath.Join(root(t), file)] = path
	}

	overlay, err := json.Marshal(map[string]any{"Replace": replacements})
	check(t, err)
	path := filepath.Join(dir, "overlay.json")
	check(t, os.WriteFile(path, overlay, 0o600))

	return "-overlay=" + path
}

// buildNode returns the path of the node of a tree.
func buildNode(t *testing.T, tree string, flags ...string) string {
	path := filepath.Join(t.TempDir(), "node")
	args := append([]string{"build", "-C", tree, "-o", path}, flags...)
	programtest.Program{Path: "go"}.MustRun(t, append(args, "./cmd/node")...)

	return path
}
