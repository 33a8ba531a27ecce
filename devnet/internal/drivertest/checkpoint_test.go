//go:build unix

package drivertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/test/await"
)

// busyScript is a program whose child never lets its files rest. So many files keep a copy from fitting into a time slice.
const busyScript = `#!/bin/sh
data=$(dirname "$4")/` + state.DataDir + `
mkdir -p "$data" && cd "$data" || exit
for file in $(seq 300); do : >"$file"; done
while :; do echo >>count; done &
wait
`

func TestSaveKeepsBusyProcesses(t *testing.T) {
	suitetest.FullOnly(t, "a process runs at full speed for a second")
	suitetest.DependOnSources(t, "devnet/internal/drivertest")

	// A parallel test that forks could inherit the open file, which then cannot be run. So another process writes it.
	program := filepath.Join(t.TempDir(), "node")
	if err := exec.Command("sh", "-c", `printf %s "$1" >"$2" && chmod +x "$2"`, "sh", busyScript, program).Run(); err != nil {
		t.Fatal(err)
	}

	s := supervise(t, twoValidators, map[string]string{"a": program})
	awaitWrite := func() {
		count := filepath.Join(s.Dir.NodeDir("a"), state.DataDir, "count")
		s.must(os.RemoveAll(count))
		await.NoError(t, "the program writes", func() error {
			_, err := os.Stat(count)
			return err
		})
	}

	before := s.awaitPIDs()
	awaitWrite()
	s.save("busy")

	if after := s.awaitPIDs(); !slices.Equal(after, before) {
		t.Errorf("the processes %v were replaced by %v", before, after)
	}
	awaitWrite()
	s.revert("busy")
}
