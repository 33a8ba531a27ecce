package commands

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// backfilling is a chain of 5000 blocks on which only c has those from 4001 to 4200. The others fetch them from the start,
// and c fetches them again after its wipe.
type backfilling struct {
	state     string // of all nodes; empty for a release without backfill
	perSecond int64
}

func (b backfilling) install(f *fixture) {
	start, poll := time.Now(), f.model.watch
	var wipedAt time.Time
	oldestSince := func(t time.Time) int64 { return max(4001, 4201-b.perSecond*int64(time.Since(t)/time.Second)) }

	f.env.nodes.watch = func(ctx context.Context, n watch.Network) *watch.Snapshot {
		s := poll(ctx, n)
		if wipedAt.IsZero() && !strings.Contains(f.model.String(), "wiped []") {
			wipedAt = time.Now()
		}

		s.Status.Height = 5000
		for i := range s.Status.ValidatorStatuses {
			v := &s.Status.ValidatorStatuses[i]
			v.Height, v.Backfill, v.OldestBlock = 5000, b.state, oldestSince(start)
			v.ExecutedFrom = 4201
			if v.Name == "c" && wipedAt.IsZero() {
				v.OldestBlock = 4001
			} else if v.Name == "c" {
				v.OldestBlock = oldestSince(wipedAt)
			}
		}
		return s
	}
}

func TestWipeKeepsTheLastCopy(t *testing.T) {
	const lost = "blocks 4001 to 4200"

	for name, tt := range map[string]struct {
		backfilling
		acceptsLoss bool
		minutes     int // until the command returns
		want        string
	}{
		"the others fetch the blocks":    {backfilling{"Active", 1}, false, 6, "restored"},
		"the flag does not end the wait": {backfilling{"Active", 1}, true, 6, "restored"},
		"they make no progress":          {backfilling{"Active", 0}, false, 1, "refused"},
		"the user accepts that":          {backfilling{"Active", 0}, true, 1, "lost"},
		"they omit their backfill":       {backfilling{}, false, 1, "refused"},
		"the user accepts that, too":     {backfilling{}, true, 1, "lost"},
	} {
		simulate(t, func(f *fixture) {
			tt.install(f)
			isWiped := func() bool { return strings.Contains(f.model.String(), "wiped [c]") }

			var announced []string
			start := time.Now()
			status, err := f.Faults.Wipe(f.t.Context(), "wipe c", livefault.WipeOptions{AcceptsLoss: tt.acceptsLoss, Progress: func(text string) {
				if !isWiped() {
					announced = append(announced, text)
				}
			}})
			isWarning := func(text string) bool { return strings.HasPrefix(text, "Warning") && strings.Contains(text, lost) }

			var got string
			switch isAnnounced := slices.ContainsFunc(announced, isWarning); {
			case err != nil && strings.Contains(err.Error(), lost) && !isWiped():
				got = "refused"
			case isAnnounced && strings.Contains(status.Message, lost) && !strings.Contains(status.Message, "restored"):
				got = "lost"
			case !isAnnounced && len(announced) > 1 && strings.Contains(status.Message, "restored"):
				got = "restored"
			}
			if minutes := int(time.Since(start) / time.Minute); got != tt.want || minutes != tt.minutes {
				t.Errorf("%s: got %q and %v after %d minutes, and first %q", name, status.Message, err, minutes, announced)
			}
		})
	}
}

// The node c has decided the blocks 8 to 11 alone, and the last one has given the others a quorum.
func TestWipeKeepsTheNewestBlocks(t *testing.T) {
	simulate(t, func(f *fixture) {
		start, poll := time.Now(), f.model.watch
		f.env.nodes.watch = func(ctx context.Context, n watch.Network) *watch.Snapshot {
			othersHeight := min(11, 7+int64(time.Since(start)/time.Second))
			if isWiped := strings.Contains(f.model.String(), "wiped [c]"); isWiped && othersHeight < 11 {
				t.Errorf("c is wiped while the others have %d blocks", othersHeight)
			}

			s := poll(ctx, n)
			s.Status.Height = 11
			for i := range s.Status.ValidatorStatuses {
				v := &s.Status.ValidatorStatuses[i]
				v.Height = othersHeight
				if v.Name == "c" {
					v.Height = 11
				}
			}
			return s
		}

		if _, err := f.Faults.Wipe(f.t.Context(), "wipe c", livefault.WipeOptions{}); err != nil {
			t.Error(err)
		}
	})
}

func TestWipeKeepsTheLastEvents(t *testing.T) {
	simulate(t, func(f *fixture) {
		poll := f.model.watch
		f.env.nodes.watch = func(ctx context.Context, n watch.Network) *watch.Snapshot {
			s := poll(ctx, n)
			s.Status.Height = 5000
			for i := range s.Status.ValidatorStatuses {
				v := &s.Status.ValidatorStatuses[i]
				v.Height, v.Backfill, v.OldestBlock, v.ExecutedFrom = 5000, "Idle", 4001, 4201
				if v.Name == "c" {
					v.ExecutedFrom = 4001
				}
			}
			return s
		}

		if _, err := f.Faults.Check(f.t.Context(), "wipe c"); err == nil {
			t.Error("the user is asked to confirm a wipe that is then refused")
		}
		_, err := f.Faults.Wipe(f.t.Context(), "wipe c", livefault.WipeOptions{})
		if err == nil || !strings.Contains(f.model.String(), "wiped []") {
			t.Errorf("got %v, and %s", err, f.model)
		}

		var announced string
		status, err := f.Faults.Wipe(f.t.Context(), "wipe c", livefault.WipeOptions{AcceptsLoss: true, Progress: func(text string) {
			if strings.Contains(f.model.String(), "wiped []") {
				announced += text
			}
		}})
		if err != nil || !strings.Contains(announced, "events of blocks 4001 to 4200") || strings.Contains(status.Message, "restored") {
			t.Errorf("got %q and %v, and first %q", status.Message, err, announced)
		}
	})
}

func TestWaitingWipeLetsTheUserClearFaults(t *testing.T) {
	simulate(t, func(f *fixture) {
		backfilling{"Active", 1}.install(f)

		done := make(chan error)
		go func() { done <- f.fault("wipe c") }()
		time.Sleep(time.Minute)

		f.must(f.Faults.Clear(f.t.Context(), ""))
		if state := f.model.String(); !strings.Contains(state, "wiped []") {
			t.Errorf("the faults have ended only after the wipe: %s", state)
		}
		f.must(<-done)
	})
}
