package manual_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// TestSnapshotCommands runs the commands of snapshots.md up to the first fork, which names a remote node. It follows
// a balance that differs from the initial one, so a chain that ignores the snapshot fails.
func TestSnapshotCommands(t *testing.T) {
	t.Parallel()

	page := manualtest.Read(t, docsDir+"snapshots.md")
	example := page.First("yaml", manifestStart)

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()

	if err := os.WriteFile(filepath.Join(s.dir, "beta.yaml"), []byte(example.Code), 0o600); err != nil {
		t.Fatal(err)
	}
	s.execute("up")
	s.execute("send --from dev0 --to dev1 7")

	var balances []string
	for _, c := range page.PosnetCommands() {
		if strings.HasPrefix(c.Line, "fork ") {
			break
		}

		checkOutput(t, c, s.execute(c.Line))
		balances = append(balances, strings.TrimSpace(withoutTransientNotes(s.execute("balance dev1"))))
	}

	const saved, changed = "1000007", "1500007"
	if want := []string{saved, saved, saved, saved, changed, saved, saved}; !slices.Equal(balances, want) {
		t.Errorf("after checkpoint, mine, revert, save, send, reset and up, dev1 has %v, want %v", balances, want)
	}
}
