package page_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// bundlePackage returns a script that sets the variable bundle to the npm package and the suite of test/javascript.
func bundlePackage(t *testing.T) string {
	t.Helper()
	suitetest.DependOnSources(t)

	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}
	esbuild := filepath.Join(root, "hack/page/node_modules/.bin/esbuild")
	if _, err := os.Stat(esbuild); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}

	dir := t.TempDir()
	entry := fmt.Appendf(nil, `export * as posnet from "posnet-client"; export { testClient } from %q;`,
		filepath.Join(root, "test/javascript/testdata/portable.cjs"))
	if err := os.WriteFile(filepath.Join(dir, "entry.js"), entry, 0o644); err != nil {
		t.Fatal(err)
	}

	for _, args := range [][]string{
		{"node", filepath.Join(root, "hack/page/pack.mjs"), "1.2.3", "."},
		{"npm", "install", "--offline", "--no-audit", "--prefix=.", "./posnet-client-1.2.3.tgz"},
		{esbuild, "entry.js", "--bundle", "--minify", "--global-name=bundle", "--outfile=bundle.js"},
	} {
		command := exec.CommandContext(t.Context(), args[0], args[1:]...)
		command.Dir = dir
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args[0], err, output)
		}
	}

	return string(read(t, filepath.Join(dir, "bundle.js")))
}

func TestPackageInBrowser(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	design, err := topologytest.Sample("dev")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	url := "http://" + inprocess.Start(t, design, 0).Nodes[0].Addresses().API

	app := httptest.NewServer(http.FileServer(http.Dir(t.TempDir()))) // an empty page of another origin
	t.Cleanup(app.Close)

	p := newTab(t)
	p.open(app.URL + "/")
	p.must(bundlePackage(t)+fmt.Sprintf(`
		const { posnet, testClient } = bundle, url = %q;
		const foreign = document.body.appendChild(document.createElement("iframe")).contentWindow.eval;
		const network = new posnet.Network(url);
		window.setTimeout = window.setInterval = () => {}; // fake timers that never advance
		await testClient({ posnet, network, url, foreign }).finally(() => network.close());`, url), nil)
}
