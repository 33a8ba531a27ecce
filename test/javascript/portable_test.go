package javascript_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// portableTest runs portable.cjs. LOAD is require or import, and fake timers start at BEFORE or AFTER.
const portableTest = `
test("portable", async () => {
  const { testPackage } = await LOAD("./portable.cjs");
  const { runInNewContext } = await LOAD("node:vm");
  // BEFORE
  const modules = [await LOAD("posnet-client"), await LOAD("posnet-client/testing")];
  // AFTER
  await testPackage(...modules, runInNewContext);
});
`

// writePortableTests writes a file for each time at which fake timers can start, and returns the names.
func writePortableTests(t *testing.T, dir string, r runner, load string) (names []string) {
	t.Helper()

	header, extension := r.imports, "mjs"
	if load == "require" {
		header, extension = r.requires, r.requireExtension
	}

	for _, moment := range []string{"NEVER", "BEFORE", "AFTER"} {
		name := fmt.Sprintf("%s-fake-%s.test.%s", load, strings.ToLower(moment), extension)
		write(t, dir, name, header+strings.NewReplacer("LOAD", load, "// "+moment, r.fakeTimers).Replace(portableTest))
		names = append(names, name)
	}

	return names
}

func TestPortable(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	const jestModules = "--experimental-vm-modules"
	for name, c := range map[string]struct {
		runner                  runner
		load, flag, nodeOptions string
	}{
		"node import":          {nodeTest, "import", "", ""},
		"node require":         {nodeTest, "require", "", "--no-experimental-require-module"},
		"vitest import":        {vitest, "import", "", ""},
		"vitest jsdom import":  {vitest, "import", "--environment=jsdom", ""},
		"vitest jsdom require": {vitest, "require", "--environment=jsdom", ""},
		"jest import":          {jest, "import", "", jestModules},
		"jest require":         {jest, "require", "", ""},
		"jest jsdom import":    {jest, "import", "--env=jsdom", jestModules},
		"jest jsdom require":   {jest, "require", "--env=jsdom", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newRunnerDirectory(t)

			args := append(strings.Fields(c.flag), writePortableTests(t, dir, c.runner, c.load)...)
			output := mustRun(t, dir, []string{"NODE_OPTIONS=" + c.nodeOptions}, c.runner.command(args...)...)
			c.runner.expectPassed(t, output, 3)
		})
	}
}

// The bundles run outside the project, where they cannot load the package.
func TestNodeBundles(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	for format, extension := range map[string]string{"cjs": ".cjs", "esm": ".mjs"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			dir, outside := newRunnerDirectory(t), t.TempDir()

			write(t, dir, "bundle.test.js", `
				import { mock, test } from "node:test";
				import { runInNewContext } from "node:vm";
				import * as posnet from "posnet-client";
				import { testPackage } from "./portable.cjs";
				const run = () => testPackage(posnet, require("posnet-client/testing"), runInNewContext);
				test("real timers", run);
				test("fake timers", () => (mock.timers.enable(), run()));`)

			warnings := mustRun(t, dir, nil, tool("esbuild"), "bundle.test.js", "--bundle", "--minify", "--platform=node",
				"--format="+format, "--outdir="+outside, "--out-extension:.js="+extension, "--log-level=warning")
			if warnings != "" {
				t.Error(warnings)
			}
			nodeTest.expectPassed(t, mustRun(t, outside, nil, nodeTest.command()...), 2)
		})
	}
}
