package cli

import (
	"errors"
	"io"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

func TestFailedOutput(t *testing.T) {
	suitetest.Long(t)

	useOwnKeyStore(t)
	n := startNetwork(t, "pool.size >= 1 || idle >= duration('100ms')")
	t.Setenv("POSNET_URL", n.Nodes[0].Addresses().API)

	for _, command := range []string{
		"--help", "--version", "help send", "completion bash", "version -o json", "key", "key new mine", "key list",
		"key export mine", "mint mine 1", "send --from dev0 --to dev1 1", "balance dev0", "status", "watch",
		`call {"op":"pool"}`, "verify", "load --for 500ms", "snapshot save",
		"history dev0", "block",
	} {
		root := newRoot("v1")
		root.SetArgs(strings.Fields(command))
		root.SetOut(fullDisk{})
		root.SetErr(io.Discard)

		if err := execute(t.Context(), root); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("%s: got %v, want the error of the output", command, err)
		}
	}
}

func TestVersionWithCommit(t *testing.T) {
	build := &debug.BuildInfo{Settings: []debug.BuildSetting{
		{Key: "vcs.revision", Value: "0123456789abcdef"},
		{Key: "vcs.modified", Value: "true"},
	}}

	got := newVersionInfo("v1", build).String()
	if !strings.HasPrefix(got, "posnet v1 go") || !strings.HasSuffix(got, " commit 0123456789ab (modified)") {
		t.Errorf("got %q", got)
	}
}
