package lab

import (
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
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

func TestSecondAssignmentLeavesTheFirstAlone(t *testing.T) {
	for language, lastSection := range map[string]string{"en": "## Marking guide", "zh": "## 评分参考"} {
		t.Chdir(t.TempDir())
		for _, servers := range []string{"1", "3"} {
			if _, err := execute(t, "init", "--servers", servers, "--lang", language); err != nil {
				t.Fatal(err)
			}
		}

		text := readFile(t, secondAssignmentFile)
		if !strings.Contains(text, lastSection) || !strings.Contains(text, "--peers") {
			t.Errorf("the assignment in %s is incomplete", language)
		}
		for _, unwanted := range []string{".md)", "../", "solution", "--each", "English", "简体中文"} {
			if strings.Contains(text, unwanted) {
				t.Errorf("the assignment in %s contains %q", language, unwanted)
			}
		}
	}
}

func TestWrongArgumentsOfTheSecondLab(t *testing.T) {
	t.Chdir(t.TempDir())

	for _, args := range []string{
		"init --servers 2", "check --servers 2 -- true", "check --servers 0 -- true", "check --servers 3",
		"check --servers 3 :1", "check --servers 3 :1 -- true", "check --servers 3 --span 10s -- true",
		"check :1/ws,ws://127.0.0.1:2/ws", "check :1 :2", "check :1 :2 :1", "check :1 :2 :3 -- true", "check :1 :2 :3 :4 :5 :6 :7 :8 :9 :10 :11",
	} {
		if _, err := execute(t, strings.Fields(strings.ReplaceAll(args, " :", " ws://127.0.0.1:"))...); usage.ExitCode(err) != usage.ExitUsage {
			t.Errorf("%s: got %v", args, err)
		}
	}
}
