package testverdict

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestProgramCheck(t *testing.T) {
	responds := &message.Status{}

	for name, tt := range map[string]struct {
		dave   []*message.Status // at each poll; the stock node alice always responds
		passes bool
	}{
		"it responds":        {[]*message.Status{nil, responds}, true},
		"it responded once":  {[]*message.Status{responds, nil}, true},
		"it never responded": {[]*message.Status{nil, nil}, false},
	} {
		c := NewProgramCheck(map[string]string{"dave": "mine"})
		for _, status := range tt.dave {
			c.AddPoll(&nodemonitor.Snapshot{Nodes: []nodemonitor.Node{
				{Node: conditions.Node{Name: "alice", Status: responds}}, {Node: conditions.Node{Name: "dave", Status: status}},
			}})
		}

		status := &v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed}
		c.Finish(status, time.Unix(1000, 0))
		if (status.Verdict == v1alpha1.VerdictPassed) != tt.passes || len(status.Checks) != 1 {
			t.Errorf("%s: got %s with %+v", name, status.Verdict, status.Checks)
		}
	}
}
