package commands

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// replay is a network of a million blocks whose node c executes one per second, and gets stuck after replayTime.
type replay struct {
	*model
	start time.Time
}

const replayTime = 2 * supervisor.ReadyTimeout

func (r replay) State() supervisor.State {
	s := r.model.State()
	s.Progress = "waiting for c"
	return s
}

func (r replay) watch(ctx context.Context, n watch.Network) *watch.Snapshot {
	s := r.model.watch(ctx, n)
	s.Status.Height = 1_000_000

	for i := range s.Status.ValidatorStatuses {
		v := &s.Status.ValidatorStatuses[i]
		v.Height, v.OldestBlock = s.Status.Height, 1
		if v.Name == "c" {
			v.Height = int64(min(time.Since(r.start), replayTime).Seconds())
			v.Voting = !strings.Contains(r.String(), "wiped [c]")
		}
		if polled := s.Polled.Nodes[i].Status; polled != nil {
			polled.Height = uint64(v.Height)
		}
	}
	return s
}

func TestNoLimitEndsDuringAReplay(t *testing.T) {
	for name, command := range map[string]func(*fixture) error{
		"wipe": func(f *fixture) error { return f.fault("wipe c") },
		"set":  func(f *fixture) error { return f.set(`{"name": "c", "stake": 2}`, admin.Settings{}) },
	} {
		simulate(t, func(f *fixture) {
			r := replay{f.model, time.Now()}
			f.env.network = r
			f.env.nodes.watch = r.watch
			f.env.nodes.poll = func(ctx context.Context, n watch.Network) *nodemonitor.Snapshot { return r.watch(ctx, n).Polled }

			err := command(f)
			if waited := time.Since(r.start).Round(time.Minute); err == nil || waited != replayTime+supervisor.ReadyTimeout {
				t.Errorf("%s has ended after %v with %v", name, waited, err)
			}
		})
	}
}
