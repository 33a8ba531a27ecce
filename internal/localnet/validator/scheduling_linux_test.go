package validator

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestNodesThatShareCoresGetTimerSlack(t *testing.T) {
	const file = "/proc/self/timerslack_ns"
	suitetest.DependOnSources(t, "internal/localnet/validator")

	inherited, err := os.ReadFile(file)
	if err != nil {
		t.Skip("this kernel does not show the slack:", err)
	}

	for share, want := range map[hostShare]string{
		{nodes: 4, cores: 4}:  string(bytes.TrimSpace(inherited)),
		{nodes: 4, cores: 2}:  "1000000",
		{nodes: 16, cores: 2}: "4000000",
		{nodes: 50, cores: 2}: "4000000",
	} {
		var out strings.Builder
		cmd := exec.CommandContext(t.Context(), "cat", file)
		cmd.Stdout = &out

		if err := share.start(cmd, cmd.Start); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); err != nil || strings.TrimSpace(out.String()) != want {
			t.Errorf("%+v: the slack is %q (%v), want %s", share, &out, err, want)
		}
	}
}
