package testverdict

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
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

		"a third of the window":       {delay: 20 * time.Second / 3},
		"more than a third":           {delay: 20*time.Second/3 + 1, want: "posnet has waited"},
		"pause at the window's edge":  {delay: time.Hour, later: 20 * time.Second, want: "posnet has waited for the processor for 20s"},
		"pause before the window":     {delay: time.Hour, later: 20*time.Second + 1},
		"silent at the window's edge": {silent: "bob", later: 20 * time.Second, want: "the stock node bob"},
		"silent before the window":    {silent: "bob", later: 20*time.Second + 1},
	} {
		m := Host{Programs: map[string]string{"dave": "mine"}}
		node := nodemonitor.Node{Node: conditions.Node{Name: cmp.Or(tt.silent, "alice")}, Unknown: tt.silent != ""}
		m.AddDelay(start, tt.delay)
		m.AddPoll(start, []nodemonitor.Node{node})

		m.AddDelay(start.Add(tt.later), 0)
		got := m.Overload(start.Add(tt.later))
		if !strings.HasPrefix(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
