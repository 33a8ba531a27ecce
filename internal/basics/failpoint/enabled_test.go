//go:build failpoints

package failpoint

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestMain also runs as the process under test, which hits each point three times.
func TestMain(m *testing.M) {
	if os.Getenv(EnvVar) == "" {
		os.Exit(m.Run())
	}
	disk := FileSystem(vfs.NewMem())
	for pass := range 3 {
		for _, at := range Points() {
			if at != DiskWrite {
				fmt.Println(pass+1, at)
				Hit(at)
			}
		}
		if _, err := disk.Create("file", vfs.WriteCategoryUnspecified); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	}
}

func runWithFailpoint(t *testing.T, trigger string) (output string, err error) {
	t.Helper()
	c := exec.Command(os.Args[0])
	c.Env = append(os.Environ(), EnvVar+"="+trigger)
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestKill(t *testing.T) {
	output, err := runWithFailpoint(t, "commit-stored:2:kill")
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
		t.Errorf("exit: %v", err)
	}
	want := `2 commit-stored
{"level":"WARN","msg":"failpoint","point":"commit-stored","hit":2,"action":"kill"}
`
	if !strings.HasSuffix(output, want) {
		t.Errorf("output: %s", output)
	}
}

func TestFaults(t *testing.T) {
	for trap, want := range map[string]string{
		"signed:2:full":   "write file: no space left on device",
		"disk:3:readonly": "write file: read-only file system",
	} {
		if output, err := runWithFailpoint(t, trap); err == nil || !strings.HasSuffix(output, want+"\n") {
			t.Errorf("%s: exit: %v, output: %s", trap, err, output)
		}
	}
}

func TestInvalidTriggers(t *testing.T) {
	for trap, want := range map[string]string{
		"signed":         `POSNET_FAILPOINT is "signed": it must be point:hit:action, such as "commit-stored:3:kill"`,
		"signed:0:kill":  `"0" must be an integer from 1`,
		"lunch:1:kill":   `the point must be one of ["sign" "sign-written"`,
		"signed:1:dance": `the action must be one of ["kill" "stop" "full" "readonly"]`,
	} {
		if output, err := runWithFailpoint(t, trap); err == nil || !strings.Contains(output, want) || strings.Count(output, "\n") != 1 {
			t.Errorf("%s: exit: %v, output: %s", trap, err, output)
		}
	}
}
