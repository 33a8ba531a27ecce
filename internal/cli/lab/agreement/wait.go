package agreement

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

const (
	// blockSize records start the builder, which may look at the pool only every builderInterval.
	blockSize       = 3
	builderInterval = 3 * time.Second

	pollInterval = 100 * time.Millisecond
	// restTime is how long right views must stay the same before they count.
	restTime = 400 * time.Millisecond

	// Mints that come too early start new races, and leave new records in the pools. So the pause before them doubles
	// from restTime to maxPause, which is twice the time that the assignment allows for passing on a record.
	maxPause = 4 * time.Second
	// maxNudges leaves four attempts with that pause.
	maxNudges = 8
	// maxTimeouts ends the wait for servers that never stop changing.
	maxTimeouts = 6
)

// goal returns what is still wrong with readable views.
type goal func([]view) *mistake

// effectTimeout is how long right servers can need for any effect.
func (s *session) effectTimeout() time.Duration { return builderInterval + s.options.Timeout }

// watch polls the servers for one goal.
type watch struct {
	*session
	goal goal

	polled, changed time.Time // when the latest views were requested, and when they last differed from those before
	mistake         *mistake
}

func (s *session) newWatch(g goal) *watch { return &watch{session: s, goal: g, changed: time.Now()} }

// poll reports whether the servers have reached the goal, and are at rest.
func (w *watch) poll(ctx context.Context) bool {
	earlier := w.views
	w.polled = time.Now()
	w.observe(ctx)
	if !slices.EqualFunc(w.views, earlier, view.isUnchanged) {
		w.changed = time.Now()
	}

	if w.mistake = findUnreadable(w.views); w.mistake == nil {
		w.mistake = w.goal(w.views)
	}
	return w.mistake == nil && w.rest() >= restTime
}

// rest returns for how long the views are known to be the same. A pause of the host after a poll does not count.
func (w *watch) rest() time.Duration { return w.polled.Sub(w.changed) }

// pause returns an error if the next poll is pointless.
func (w *watch) pause(ctx context.Context, deadline time.Time) error {
	if exit, hasEnded := w.findExit(); hasEnded {
		return exit
	}

	w.options.OnWait(w.subject+": waiting for the servers to agree", max(0, time.Until(deadline)))
	if !pause.For(ctx, pollInterval) {
		return ctx.Err()
	}
	return nil
}

// await waits for a goal that the servers must reach without further records.
func (s *session) await(ctx context.Context, timeout time.Duration, g goal) error {
	deadline := time.Now().Add(timeout)

	for w := s.newWatch(g); !w.poll(ctx); {
		if w.mistake != nil && w.polled.After(deadline) {
			return w.mistake
		}
		if w.polled.After(deadline.Add(timeout)) {
			return restless()
		}
		if err := w.pause(ctx, deadline); err != nil {
			return err
		}
	}

	return nil
}

// settle waits until the pools are empty, and all servers have one right chain, apart from duplicates.
func (s *session) settle(ctx context.Context) error {
	err := s.awaitSettled(ctx)

	// A duplicate in a pool can have been the only obstacle. From now on, the views omit those.
	isFirst := s.noteDuplicate()
	isInPool := slices.ContainsFunc(s.views, func(v view) bool { return len(withoutDuplicates(v)) < len(v.pool) })
	if err != nil && isFirst && isInPool {
		return s.awaitSettled(ctx)
	}
	return err
}

// awaitSettled adds mints whenever the servers have stopped, because fewer than three records wait forever, and so can chains of
// equal length.
func (s *session) awaitSettled(ctx context.Context) error {
	deadline := time.Now().Add(maxTimeouts * s.effectTimeout())
	var nudges []*merge
	defer func() { s.tellNudges(nudges) }()

	for w := s.newWatch(s.judgeSettled); !w.poll(ctx); {
		next, isOfUse := chooseNudge(s.views, len(nudges))

		switch {
		case w.polled.After(deadline):
			return cmp.Or(w.mistake, restless())
		case isOfUse && w.rest() >= next.pause:
			m := s.mints(next.server, next.mints)
			s.post(ctx, m)
			nudges = append(nudges, m)
			if err := judgeResponses(m); err != nil {
				return err
			}
			w.changed = time.Now()
		case w.mistake != nil && w.rest() >= s.effectTimeout():
			return w.mistake
		}

		if err := w.pause(ctx, w.changed.Add(s.effectTimeout())); err != nil {
			return err
		}
	}

	return nil
}

func restless() *mistake {
	return &mistake{problem: phrase.Of("the pools or the chains keep changing, although no record is sent"), hint: duplicateHint()}
}

// nudge is a request that makes a server build a block.
type nudge struct {
	server, mints int
	pause         time.Duration // for which the servers must have been at rest
}

// chooseNudge fills the fullest pool. If all are empty and the chains differ, it extends the longest one. Among equal
// servers, the turn decides.
func chooseNudge(views []view, turn int) (n nudge, isOfUse bool) {
	if turn == maxNudges || findUnreadable(views) != nil {
		return nudge{}, false
	}

	n = nudge{server: turn % len(views), pause: min(restTime<<turn, maxPause)}
	for server, v := range views {
		best := views[n.server]
		if cmp.Or(len(v.pool)-len(best.pool), len(v.chain)-len(best.chain)) > 0 {
			n.server = server
		}
	}

	waiting := len(views[n.server].pool)
	n.mints = max(1, blockSize-waiting)
	if isBlockDue := waiting >= blockSize; isBlockDue {
		n.pause += builderInterval
	}

	_, differ := firstDifference(views)
	return n, waiting > 0 || differ
}

// tellNudges sums up the requests of one wait, so that they do not bury the story.
func (s *session) tellNudges(nudges []*merge) {
	if len(nudges) == 0 {
		return
	}

	first, last := nudges[0].records[0], nudges[len(nudges)-1].records
	names := first.name
	if end := last[len(last)-1]; end != first {
		names += "…" + end.name
	}
	s.tell(phrase.Of("added %s, to empty the pools and to break ties", names))

	if i := slices.IndexFunc(nudges, func(m *merge) bool { return m.refusal != nil }); i >= 0 {
		s.tellSent(nudges[i])
	}
}
