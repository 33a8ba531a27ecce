package lab

import (
	"os"
	"strings"
	"testing"
)

// execute runs the command lab, and returns both of its outputs.
func execute(t *testing.T, args ...string) (string, error) {
	var out strings.Builder

	cmd := New()
	cmd.SilenceUsage = true
	cmd.SetArgs(args)
	cmd.SetOut(&out)
	cmd.SetErr(&out)

	err := cmd.ExecuteContext(t.Context())
	return out.String(), err
}

func readFile(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestInitNeedsNoRepository(t *testing.T) {
	for language, lastSection := range map[string]string{"en": "## Marking guide", "zh": "## 评分参考"} {
		t.Chdir(t.TempDir())
		if _, err := execute(t, "init", "--lang", language); err != nil {
			t.Fatal(err)
		}

		for name, want := range map[string]string{assignmentFile: lastSection, skeletonFile: "class Ledger:"} {
			if !strings.Contains(readFile(t, name), want) {
				t.Errorf("%s in %s lacks %q", name, language, want)
			}
		}

		both := readFile(t, assignmentFile) + readFile(t, skeletonFile)
		for _, unwanted := range []string{".md)", ".md#", "../", "docs/", "solution", "参考答案", "--each", "English", "简体中文"} {
			if strings.Contains(both, unwanted) {
				t.Errorf("the files in %s contain %q", language, unwanted)
			}
		}
	}
}

func TestInitWritesAllOrNothing(t *testing.T) {
	for _, name := range []string{assignmentFile, skeletonFile} {
		t.Chdir(t.TempDir())
		if err := os.WriteFile(name, []byte("my work"), 0o600); err != nil {
			t.Fatal(err)
		}

		if _, err := execute(t, "init"); err == nil || !strings.Contains(err.Error(), name+" already exists") {
			t.Errorf("with %s, got %v", name, err)
		}
		if files, _ := os.ReadDir("."); len(files) != 1 || readFile(t, name) != "my work" {
			t.Errorf("with %s, the directory has changed: %v", name, files)
		}

		if err := os.Rename(name, "mine"); err != nil {
			t.Fatal(err)
		}
		if _, err := execute(t, "init", "--lang", "de"); err == nil {
			t.Error("an unknown language was accepted")
		}
		if _, err := execute(t, "init"); err != nil {
			t.Errorf("after following the advice: %v", err)
		}
	}
}
