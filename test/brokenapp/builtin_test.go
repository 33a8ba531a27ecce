package brokenapp_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestBuiltIn runs an application that pays invoices under posnet test without a file.
func TestBuiltIn(t *testing.T) {
	suitetest.FullOnly(t, "the built-in faults take 40 seconds")

	const (
		passed = `^app\.exe passed\. The network passed its checks\.\n  \| PASS\n\n.*\n  Held +- +command .*; met the faults of "halt"`

		// The first halt has waited for the application, because it has met the first invoice.
		paidTwice = `^app\.exe failed with exit code 1\. The network passed its checks\.\n(  \|.*\n)*  \|.* the shop got .*\n(.*\n)*` +
			`  dev0 sent the same payment \d+ times \(50 tokens to dev1 with the data "<b>invoice 0"\): ` +
			`.*\d during "halt"[,\n](.*\n)*` +
			`replay: posnet test --command-timeout 2m0s -- \S*app\.exe'? -test\.run=TestInvoices -test\.count=1$`
	)
	type row struct {
		env  string
		code int
		want string
	}

	app := buildApp(t)
	runAll(t, map[string]row{
		"correct":                   {want: passed},
		"pays again":                {"DEFECT=pays-again-after-timeout", 1, paidTwice},
		"pays again, starts slowly": {"DEFECT=pays-again-after-timeout START_DELAY=15s", 1, paidTwice},
	}, func(t *testing.T, r row) {
		dir := t.TempDir()
		html, junit := filepath.Join(dir, "report.html"), filepath.Join(dir, "report.xml")
		args := []string{"--report", html, "--junit", junit, "--", app, "-test.run=TestInvoices", "-test.count=1"}
		testRun{args: args, env: strings.Fields(r.env)}.expect(t, r.code, r.want)

		if r.code != 0 {
			expectInFile(t, junit, `</properties>\s*<testcase name="command".*\s*<failure message="app.exe failed .*the shop got`)
			expectInFile(t, html, `(?s)app.exe failed .*the shop got .*&lt;b&gt;invoice 0.*Timeline.*<path class="record"`)
		}
	})
}

// TestRecordsOfOthersAreLeftOut lets the load, a probe and two steps send records next to one payment.
func TestRecordsOfOthersAreLeftOut(t *testing.T) {
	suitetest.FullOnly(t, "a probe under load")

	const spec = `load: {rate: 5}, steps: [
  {name: staking, delegate: [{account: dev2, validator: bob, amount: 5}], for: 2m, until: "true"},
  {name: unstaking, undelegate: [{account: dev2, validator: bob}], for: 2m, until: "true"},
  {name: probe, probe: bob, for: 2m, until: "true"}]`

	html := filepath.Join(t.TempDir(), "report.html")
	args := []string{"--report", html, "--", buildApp(t), "-test.run=TestPay"}
	testRun{network: "testdata/staking.yaml", spec: spec, args: args}.expect(t, 0, `, load: [\d.]+ per second`)

	expectInFile(t, html, `(?s)Records of the command: 1<.*<td>dev0</td><td>50 tokens to dev1</td>`)
}

func expectInFile(t *testing.T, path, want string) {
	t.Helper()

	text, err := os.ReadFile(path)
	check(t, err)
	if !regexp.MustCompile(want).Match(text) {
		t.Errorf("%s lacks %s:\n%s", path, want, text)
	}
}
