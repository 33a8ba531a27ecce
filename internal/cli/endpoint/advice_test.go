package endpoint

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/rpc/message"
)

func TestRemedy(t *testing.T) {
	halt := &message.Halt{Reason: message.HaltNoQuorum}
	faults := &message.FaultStatus{Active: []message.ActiveFault{{Fault: "stop a"}}}
	stopped := Controls{stopped: []string{"a", "b"}}
	tested := Controls{stopped: []string{"a"}, isTested: true}

	for name, tt := range map[string]struct {
		controls Controls
		status   message.Status
		want     string
	}{
		"the chain continues": {stopped, message.Status{Faults: faults}, ""},
		"manual":              {stopped, message.Status{BuilderRule: "manual"}, `"posnet mine"`},
		"manual and halted":   {stopped, message.Status{BuilderRule: "manual", Halt: halt}, `"posnet start a" and "posnet start b"`},
		"a fault":             {stopped, message.Status{Halt: halt, Faults: faults}, `"posnet fault clear"`},
		"an unknown cause":    {Controls{}, message.Status{Halt: halt}, ""},
		"halted by a test":    {tested, message.Status{Halt: halt}, ""},
		"manual in a test":    {tested, message.Status{BuilderRule: "manual"}, `"posnet mine"`},
	} {
		tt.controls.CommandLines = admin.LinesWith("posnet")

		got, isNeeded := tt.controls.Remedy(tt.status)
		if isNeeded != (tt.want != "") || !strings.HasSuffix(got, tt.want) {
			t.Errorf("%s: got %q, %v, want %q", name, got, isNeeded, tt.want)
		}
	}
}
