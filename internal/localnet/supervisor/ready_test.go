package supervisor

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/watch"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/rpc/message"
)

func TestStartOutlastsAReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout, replay = 10 * time.Second, time.Minute
		start := time.Now()

		current := func() (s State) {
			s.Nodes = []watch.Node{{Target: poll.Target{Name: "a"}}, {Target: poll.Target{Name: "b"}}}
			return s
		}
		poll := func(State) *nodemonitor.Snapshot {
			replayed := uint64(min(time.Since(start), replay).Seconds())

			return &nodemonitor.Snapshot{Nodes: []nodemonitor.Node{
				{Node: conditions.Node{Name: "a", Status: &message.Status{Ready: true, Peers: 1, OnlineStake: 1, Height: 1_000_000}}},
				{Node: conditions.Node{Name: "b", Status: &message.Status{Peers: 1, Height: replayed}}},
			}}
		}

		err := pollUntilReady(t.Context(), readiness.NewWait(""), timeout, func(error) {}, current, poll)
		if waited := time.Since(start); !errors.As(err, new(overdueError)) || waited != replay+timeout {
			t.Errorf("b gets stuck after %v, and the wait has ended after %v with %v", replay, waited, err)
		}
	})
}
