package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A failed command before "> test.yaml" leaves an empty file. Its test must not count as passed.
func TestNamedFileWithoutObjectsFailsATest(t *testing.T) {
	const network = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: a}, spec: {validators: [{name: alice, stake: 1}]}}`
	const test = `{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: a}, spec: {network: a, steps: [{name: a, for: 1s}]}}`
	const conformance = "--conformance --node dave=./node"

	isolate(t)
	t.Setenv("PATH", "") // without kubectl, the plugin reaches no cluster
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("node", nil, 0o700))
	must(t, os.Mkdir("files", 0o700))
	write := func(name, text string) { must(t, os.WriteFile(filepath.Join("files", name), []byte(text), 0o600)) }
	write("network.yaml", network+"\n---\n"+test)

	run := func(root *cobra.Command, line string) error {
		root.SetArgs(strings.Fields(line))
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)

		return execute(t.Context(), root)
	}

	for _, content := range []string{"", "# a comment\n---\n", "{apiVersion: v1, kind: List, items: []}"} {
		write("empty.yaml", content)
		expectRefusal := func(root *cobra.Command, flags string) {
			err := run(root, "test -f files/network.yaml -f files/empty.yaml "+flags)
			if err == nil || !strings.Contains(err.Error(), "empty.yaml") {
				t.Errorf("%s %s with %q: got %v", root.Name(), flags, content, err)
			}
		}

		for _, flags := range []string{"--simulate", "--simulate --random", "--simulate --vary latency=1ms,2ms", "", conformance} {
			expectRefusal(newRoot("v1"), flags)
		}
		for _, flags := range []string{"", "--runs 1"} {
			expectRefusal(newPluginRoot("v1"), flags)
		}
	}

	for _, path := range []string{"files", "files/*.yaml"} {
		must(t, run(newRoot("v1"), "test --simulate -f "+path))
	}
}
