package manual_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/blockbuilder"
)

var (
	// ruleRow is a table row whose last cell is a rule.
	ruleRow = regexp.MustCompile("(?m)^\\| [^|]+ \\| `(.+)` \\|$")
	// brokenRule is the invalid rule of bob in rules.md.
	brokenRule = regexp.MustCompile("`({when: .+})` for bob:")
)

func TestRulesCompile(t *testing.T) {
	for page, least := range map[string]int{"rules.md": 9, "teach.md": 3} {
		text, err := os.ReadFile(docsDir + page)
		if err != nil {
			t.Fatal(err)
		}
		rows := ruleRow.FindAllStringSubmatch(string(text), -1)
		if len(rows) < least {
			t.Errorf("%s has %d example rules, want at least %d", page, len(rows), least)
		}
		for _, row := range rows {
			rule := strings.ReplaceAll(row[1], `\|`, "|")
			if _, err := blockbuilder.Compile(rule); err != nil {
				t.Errorf("%s: %v", page, err)
			}
		}
	}
}

// TestRuleIsRefused runs the last command of rules.md, with the invalid rule in the manifest.
func TestRuleIsRefused(t *testing.T) {
	page := manualtest.Read(t, docsDir+"rules.md")
	spec := page.First("yaml", "").Code
	shown := page.First("console", "$ posnet up -f broken.yaml\n").Transcript()[0].Shown
	rule := brokenRule.FindStringSubmatch(page.Text)
	if rule == nil {
		t.Fatal("rules.md has no invalid rule")
	}
	const own = `{when: "pool.size >= 10"}`
	broken := strings.Replace(spec, own, rule[1], 1)
	if broken == spec {
		t.Fatalf("bob's rule in rules.md is not %s", own)
	}
	dir := t.TempDir()
	manifest := "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: broken}\n" + broken
	if err := os.WriteFile(filepath.Join(dir, "broken.yaml"), []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := programtest.Program{Path: buildPosnet(t), Dir: dir}.CombinedOutput(t.Context(), "up", "-f", "broken.yaml")
	if err == nil {
		t.Fatalf("posnet accepts an invalid rule:\n%s", out)
	}
	if !matchesShown(shown, out) {
		t.Errorf("the error in rules.md is\n%s\nwant\n%s", shown, out)
	}
}
