package testdriver

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/watch"
)

func TestHostOverload(t *testing.T) {
	start := time.Unix(1000, 0)

	for name, tt := range map[string]struct {
		delay  time.Duration
		silent string
		later  time.Duration
		want   string
	}{
		"short pause":         {delay: 5 * time.Second},
		"long pause":          {delay: 8 * time.Second, want: "posnet has waited for the processor for 8s"},
		"earlier pause":       {delay: 8 * time.Second, later: time.Minute},
		"silent stock node":   {silent: "bob", later: 10 * time.Second, want: "the stock node bob"},
		"silent earlier":      {silent: "bob", later: time.Minute},
		"silent node of user": {silent: "dave"},
	} {
		m := hostMonitor{programs: map[string]string{"dave": "mine"}}
		node := nodemonitor.Node{Node: conditions.Node{Name: tt.silent}, Unknown: tt.silent != ""}
		m.addDelay(delay{end: start, length: tt.delay})
		m.observe(&watch.Snapshot{Time: start, Polled: &nodemonitor.Snapshot{Nodes: []nodemonitor.Node{node}}})

		m.addDelay(delay{end: start.Add(tt.later)})
		got := m.describeOverload(start.Add(tt.later))
		if !strings.HasPrefix(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
