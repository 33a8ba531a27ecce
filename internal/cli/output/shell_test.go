package output

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestShellWords(t *testing.T) {
	suitetest.DependOnSources(t, "internal/cli/output")
	if _, err := exec.LookPath("bash"); err != nil {
		suitetest.SkipMissing(t, "bash is missing: install it")
	}

	words := []string{"a.yaml", "", "a b", "it's", "$(echo x)", "*", "~", "a\n", "'\x1b1\\", "网络", "\xff"}
	line := ShellWords(words...)
	out, err := exec.Command("bash", "-c", `printf '%s|' `+line).Output()

	if err != nil || string(out) != strings.Join(words, "|")+"|" || printable.Escape(line) != line {
		t.Errorf("the shell reads %q as %q: %v", line, out, err)
	}
}
