// Package javascript_test tests the npm package and the shop example with Node and real networks.
package javascript_test

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// commandTimeout fails a program that does not exit, such as after closing its client.
const commandTimeout = 2 * await.Timeout

var (
	tools   string // the absolute path of hack/page
	project string // an npm project that has only the package; each test works in a subdirectory
)

func TestMain(m *testing.M) {
	var err error
	if tools, err = filepath.Abs("../../hack/page"); err != nil {
		panic(err)
	}
	if project, err = os.MkdirTemp("", "posnet-npm-"); err != nil {
		panic(err)
	}

	if err := flag.Set("test.parallel", "4"); err != nil { // several tests wait for timeouts of the client
		panic(err)
	}

	code := m.Run()
	_ = os.RemoveAll(project)
	os.Exit(code)
}

// run returns the output of a command. The error contains it, too.
func run(dir string, env []string, args ...string) (string, error) {
	env = append([]string{"npm_config_offline=true", "npm_config_update_notifier=false", "NO_COLOR=1"}, env...)
	program := programtest.Program{Path: args[0], Dir: dir, Env: env, Timeout: commandTimeout, WaitDelay: 5 * time.Second}

	return program.CombinedOutput(context.Background(), args[1:]...)
}

func mustRun(t *testing.T, dir string, env []string, args ...string) string {
	t.Helper()

	output, err := run(dir, env, args...)
	check(t, err)

	return output
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(path...))
	check(t, err)

	return string(text)
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
}

var install = sync.OnceValue(func() error {
	if err := os.WriteFile(filepath.Join(project, "package.json"), []byte(`{"type":"module"}`), 0o644); err != nil {
		return err
	}
	if _, err := run(project, nil, "node", filepath.Join(tools, "pack.mjs"), "1.2.3", "."); err != nil {
		return err
	}

	_, err := run(project, nil, "npm", "install", "--no-audit", "./posnet-client-1.2.3.tgz")
	return err
})

// newDirectory returns a directory of the project with the files of testdata. It skips the test if a tool is missing.
func newDirectory(t *testing.T) string {
	t.Helper()

	suitetest.DependOnSources(t)
	if message := missingTool(); message != "" {
		suitetest.SkipMissing(t, message)
	}
	check(t, install())

	dir, err := os.MkdirTemp(project, "test-")
	check(t, err)
	check(t, os.CopyFS(dir, os.DirFS("testdata")))

	return dir
}

func tool(name string) string { return filepath.Join(tools, "node_modules/.bin", name) }

// newDesign returns the sample dev with data and with its first validators.
func newDesign(t *testing.T, validators int) *topologytest.Design {
	t.Helper()

	design, err := topologytest.Sample("dev")
	check(t, err)

	design.Spec.Validators = design.Spec.Validators[:validators]
	design.Spec.Ledger.MaxDataBytes = new(int32(64))
	design.Spec.Ledger.MaxUnsignedPerSecond = 1000

	return design
}

// addresses returns HOST:PORT of all nodes, separated by commas.
func addresses(network *inprocess.Network) string {
	var all []string
	for _, node := range network.Nodes {
		all = append(all, node.Addresses().API)
	}

	return strings.Join(all, ",")
}
