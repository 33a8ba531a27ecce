package cli

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestCommandsDeclareResults(t *testing.T) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		walk(root, nil, func(cmd *cobra.Command, _ []string) {
			flag := cmd.Flag("output")
			if flag == nil {
				return
			}
			if _, ok := flag.Value.(interface{ ResultTypes() []reflect.Type }); !ok {
				t.Errorf("%s does not declare its result: make --output an output.Format", cmd.CommandPath())
			}
		})
	}
}

// A command that encodes its result itself could print something other than it declares.
func TestOnlyFormatEncodesResults(t *testing.T) {
	encoding := regexp.MustCompile(`\bjson\.(Marshal|MarshalIndent|NewEncoder)\(`)
	otherUses := map[string]string{
		"test/effect.go":            "the inputs of a run, to hash them",
		"test/build.go":             "a request to another build",
		"test/run_case.go":          "the response to it",
		"local/up_command.go":       "a variable for the helpers of the command",
		"chain/proof.go":            "a file",
		"chain/requests.go":         "a request",
		"cluster/cluster.go":        "a request",
		"cluster/edit.go":           "a request",
		"cluster/experiment_run.go": "a request",
		"test/generator.go":         "the value of a flag",
		"cluster/fault.go":          "a request",
		"cluster/fork.go":           "a request",
		"cluster/mine.go":           "a request",
		"cluster/nettest_apply.go":  "a request",
		"cluster/reset.go":          "a request",
		"local/snapshot.go":         "MarshalJSON of a declared result",
		"shrink/changes.go":         "a manifest",
		"shrink/fields.go":          "a manifest",
		"test/builtin.go":           "a manifest",
	}

	top, _ := filepath.Glob("*.go") // the patterns are valid
	nested, _ := filepath.Glob("*/*.go")
	for _, path := range append(top, nested...) {
		if filepath.Dir(path) == "output" || strings.HasSuffix(path, "_test.go") {
			continue
		}

		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if encoding.Match(source) && otherUses[filepath.ToSlash(path)] == "" {
			t.Errorf("%s encodes JSON: print results with output.Format, or add the file to otherUses", path)
		}
	}
}
