package javascript_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// One run of the compiler checks three files: a program, the comparison of the declarations with schemas and
// exports, and mistakes.ts, in which each marked line must be an error.
func TestTypes(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	write(t, dir, "asyncapi.json", read(t, "../../node/rpc/schemas/asyncapi.json"))
	write(t, dir, "complete.ts", mustRun(t, dir, nil, "node", "completeness.js"))

	output, _ := run(dir, nil, tool("tsc"), "--strict", "--module", "nodenext", "--skipDefaultLibCheck",
		"program.ts", "complete.ts", "mistakes.ts")

	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "mistakes.ts(") && !strings.HasPrefix(line, " ") {
			t.Error(line)
		}
	}
	for i, line := range strings.Split(read(t, dir, "mistakes.ts"), "\n") {
		rejected := strings.Contains(output, fmt.Sprintf("mistakes.ts(%d,", i+1))
		if rejected != strings.Contains(line, "// error") {
			t.Errorf("rejected is %v for: %s", rejected, line)
		}
	}

	urls := addresses(inprocess.Start(t, newDesign(t, 1), 0))
	program := fmt.Sprintf("import('./program.js').then(({ main }) => main(%q))", urls)
	if got, want := mustRun(t, dir, nil, "node", "--eval", program), "dev0 paid 5 for tea; balance 5\n"; got != want {
		t.Errorf("the program printed %q, want %q", got, want)
	}
}

// Unlike nodenext, node16 does not let a CommonJS file import the types of an ES module.
func TestTypesOfBothModuleKinds(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()
	dir := newDirectory(t)

	write(t, dir, "kinds.cts", read(t, dir, "kinds.ts"))
	for settings, compiler := range map[string]string{
		"--module node16":   "tsc",
		"--module preserve": "tsc",

		// This ignores the field exports. TypeScript 6 is the last that has it.
		"--module commonjs --moduleResolution node10 --ignoreDeprecations 6.0": "tsc6",
	} {
		command := []string{tool(compiler), "--strict", "--noEmit", "--skipDefaultLibCheck", "kinds.ts", "kinds.cts"}
		mustRun(t, dir, nil, append(command, strings.Fields(settings)...)...)
	}
}

// With two copies of the package, instanceof would miss its errors.
func TestRequireAndImportShareClasses(t *testing.T) {
	t.Parallel()

	mustRun(t, newDirectory(t), nil, "node", "--eval",
		`import("posnet-client").then((m) => assert.equal(m.RejectedError, require("posnet-client").RejectedError))`)
}

// The first program must also work on an old network, which has pruned its first blocks.
func TestReadme(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	program := manualtest.Read(t, project+"/node_modules/posnet-client/README.md").First("js", "").Code
	before, after, found := strings.Cut(program, "localhost:9000,localhost:9001")
	if !found {
		t.Fatalf("the README's program has other addresses:\n%s", program)
	}
	write(t, dir, "pay.mjs", before+addresses(inprocess.StartPruned(t, newDesign(t, 1)))+after)

	if got := mustRun(t, dir, nil, "node", "pay.mjs"); got != "50 invoice 7\n" {
		t.Errorf("the program printed %q", got)
	}
}

// A bundler for browsers must find neither modules of Node nor the libraries of the page.
func TestBrowserBundle(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	bundle := mustRun(t, dir, nil, tool("esbuild"), "--bundle", "program.ts")
	for text, want := range map[string]bool{"posnet/record/v1": true, "preact": false, "Sec-WebSocket": false} {
		if strings.Contains(bundle, text) != want {
			t.Errorf("the bundle contains %q: %v, want %v", text, !want, want)
		}
	}
}
