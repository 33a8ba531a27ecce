package peers

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
)

func TestReadiness(t *testing.T) {
	type update struct{ head, announced, confirmed uint64 }
	for name, c := range map[string]struct {
		alone   bool // no peers are configured
		updates []update
		after   time.Duration // since the last update
		want    string        // part of the error; empty: ready
	}{
		"alone":                        {alone: true},
		"just started":                 {want: "just started"},
		"a peer may still report":      {after: firstReportTimeout - 1, want: "just started"},
		"no peer is up":                {after: firstReportTimeout},
		"level":                        {updates: []update{{5, 5, 5}}},
		"ahead":                        {updates: []update{{6, 5, 5}}, after: time.Hour},
		"one block behind":             {updates: []update{{5, 6, 6}}},
		"one block behind for long":    {updates: []update{{5, 6, 6}}, after: lagGracePeriod + 1, want: "has block 5, its peers have block 6"},
		"behind, then caught up":       {updates: []update{{5, 6, 6}, {6, 6, 6}, {6, 7, 7}}, after: lagGracePeriod},
		"behind, never caught up":      {updates: []update{{5, 6, 6}, {6, 7, 7}}, after: lagGracePeriod + 1, want: "catching up"},
		"far behind, confirmed":        {updates: []update{{5, 5 + maxLag + 1, 5 + maxLag + 1}}, want: "catching up"},
		"at the greatest lag":          {updates: []update{{5, 5 + maxLag, 5 + maxLag}}},
		"level for long":               {updates: []update{{5, 5, 5}}, after: time.Hour},
		"far behind, announced":        {updates: []update{{5, 1 << 40, 5}}},
		"announced for long":           {updates: []update{{5, 1 << 40, 5}}, after: lagGracePeriod + 1, want: "catching up"},
		"the announcement was refuted": {updates: []update{{5, 1 << 40, 5}, {5, 5, 5}}, after: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := NewTracker(clock.System{})
				r := NewReadiness(tracker, !c.alone)
				for _, u := range c.updates {
					r.SetHeights(u.head, Heights{u.announced, u.confirmed})
					tracker.Report(key(1), &Status{})
				}
				time.Sleep(c.after)
				err := r.Check()
				if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			})
		})
	}
}

func TestReadyAfterCommit(t *testing.T) {
	r := NewReadiness(NewTracker(clock.System{}), false)
	r.SetHeights(5, Heights{5000, 5000})
	if r.CheckLag() == nil {
		t.Fatal("ready although the node is far behind")
	}
	if r.SetHead(5000); r.CheckLag() != nil {
		t.Error(r.CheckLag())
	}
}

// A node that gets blocks, but never all of them, is not ready either.
func TestNewReportsDoNotRestartTheGracePeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := NewReadiness(NewTracker(clock.System{}), false)
		r.SetHeights(5, Heights{6, 6})
		time.Sleep(lagGracePeriod + 1)

		if r.SetHeights(6, Heights{7, 7}); r.Check() == nil {
			t.Error("the node is ready")
		}
	})
}
