package screen

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
)

// unused turns a network into one with funded accounts, to which no client has sent a record.
func unused(s *watch.Snapshot) *watch.Snapshot {
	s.Head = message.Status{Step: idleStep}
	s.Manifest.Spec.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 10, Balance: 1_000_000}

	return s
}

// TestFirstScreen in cmd/posnet runs the commands.
func TestGuideFitsWithAnyNumberOfValidators(t *testing.T) {
	for validators := 1; validators <= 100; validators++ {
		s := unused(manyValidators(validators))
		s.Status.Height = int64(validators % 3) // some networks make blocks without records
		s.Status.Winners = s.Status.Winners[:s.Status.Height]

		text := ansi.Strip(sendMessages(newModel(nil), s).render())
		for _, want := range []string{"dev9", s.Nodes[0].URL(), "posnet send", "posnet mine", "/metrics", s.Nodes[0].Name, "BLOCKS"} {
			if !strings.Contains(text, want) {
				t.Fatalf("with %d validators, the screen lacks %q:\n%s", validators, want, text)
			}
		}
	}
}

func TestAdvisedProgram(t *testing.T) {
	for _, tt := range []struct {
		startedAs string
		isInPath  bool
		want      string
	}{
		{"bin/posnet", false, "bin/posnet"},
		{"/usr/bin/posnet", true, "posnet"},
		{"./own-program", false, "posnet"},
	} {
		if got := advisedProgram(tt.startedAs, tt.isInPath); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}
