package testreport

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

const (
	// evenMoments is the number of moments that are wide enough for a pointer. Each step can add one.
	evenMoments = 48
	// maxStates limits the different states of nodes that a moment lists.
	maxStates = 10

	// A moment also shows some of the events and log lines before and after it.
	entriesBefore = 3
	entriesAfter  = 2
)

// moment is a part of the timeline that the reader can select. It has whole periods of one step.
type moment struct {
	Left, Top, Width, Height float64 // in percent of the drawing

	Title      string
	Step       string
	Violation  string // the name of the check, if the first violation is in this moment
	IsSelected bool

	Facts     []string
	States    []nodeState
	MoreNodes int // in further states
	Events    []entry
	Logs      []entry
	MoreLogs  int // lines that were omitted

	from, to time.Time
	step     int
	periods  []period
}

// nodeState is what some nodes had in common.
type nodeState struct {
	names []string
	Text  string
}

func (s nodeState) Names() string { return testfault.ListNames(s.names) }

// entry is an event or a log line.
type entry struct {
	At, Text string
	isNearby bool // it is outside of the moment
	time     time.Time
	level    slog.Level
}

func (t *timeline) newEntry(at time.Time, text string) entry {
	return entry{At: formatDuration(at.Sub(t.begin)), Text: text, time: at}
}

// Class returns the classes of the entry in the page.
func (e entry) Class() string {
	switch {
	case e.isNearby:
		return "muted"
	case e.level >= slog.LevelWarn:
		return "within severe"
	}
	return "within"
}

// addMoments divides the timeline below top into moments, and selects that of the first violation or the last one.
func (t *timeline) addMoments(top float64) {
	size := (len(t.periods) + evenMoments - 1) / evenMoments
	for i, p := range t.periods {
		// The last periods of a step join the moment before them if they are too few for one of their own.
		step := t.stepAt(p.middle())
		hasRoom := i+size <= len(t.periods) && t.stepAt(t.periods[i+size-1].middle()) == step
		n := len(t.Moments)
		if n == 0 || t.Moments[n-1].step != step || len(t.Moments[n-1].periods) == size && hasRoom {
			t.Moments = append(t.Moments, moment{from: p.from, step: step})
		}

		m := &t.Moments[len(t.Moments)-1]
		m.periods = append(m.periods, p)
		m.to = p.Time.Time
	}
	if len(t.Moments) == 0 {
		return
	}

	var events []entry
	for _, e := range t.test.Status.Events {
		text := fmt.Sprintf("%s %s: %s, height %d", symbolOf(&e), cmp.Or(e.Node, "chain"), describeEvent(&e), e.Height)
		events = append(events, t.newEntry(e.Time.Time, text))
	}

	for i := range t.Moments {
		m := &t.Moments[i]
		left, width := t.span(m.from, m.to)
		m.Left, m.Width = 100*left/pageWidth, 100*max(1, width)/pageWidth
		m.Top, m.Height = 100*top/float64(t.Height), 100*(t.y-top)/float64(t.Height)

		m.Title = formatDuration(m.from.Sub(t.begin)) + " to " + formatDuration(m.to.Sub(t.begin))
		m.Step = t.test.Status.Steps[m.step].Name
		m.Facts = m.facts(t.test.Spec.Load != nil)
		m.addStates(t.lanes)
		m.Events = t.around(i, events)
	}

	selected := &t.Moments[len(t.Moments)-1]
	if c := FirstViolation(&t.test.Status); c != nil && c.Time != nil {
		selected = &t.Moments[t.momentAt(c.Time.Time)]
		selected.Violation = c.Name
	}
	selected.IsSelected = true
}

// stepAt returns the index of the last step that was requested by a time.
func (t *timeline) stepAt(at time.Time) int {
	steps := t.test.Status.Steps
	i := len(steps) - 1
	for i > 0 && steps[i].RequestTime.After(at) {
		i--
	}
	return i
}

// momentAt returns the index of the moment that includes a time, or of the nearest one.
func (t *timeline) momentAt(at time.Time) int {
	i, _ := slices.BinarySearchFunc(t.Moments, at, func(m moment, at time.Time) int { return m.to.Compare(at) })
	return min(i, len(t.Moments)-1)
}

// around returns the entries of a moment, and the nearest other ones. They are sorted by time.
func (t *timeline) around(index int, all []entry) []entry {
	first := func(index int) int {
		i, _ := slices.BinarySearchFunc(all, index, func(e entry, index int) int { return t.momentAt(e.time) - index })
		return i
	}
	from, to := first(index), first(index+1)

	var entries []entry
	for i := max(0, from-entriesBefore); i < min(len(all), to+entriesAfter); i++ {
		e := all[i]
		e.isNearby = i < from || i >= to
		entries = append(entries, e)
	}
	return entries
}

// facts describes the periods of a moment. Stake and latency are those of the worst one.
func (m *moment) facts(hasLoad bool) []string {
	var sum, weakest v1alpha1.TestSample
	won := map[string]int64{}
	share := func(s *v1alpha1.TestSample) float64 { return float64(s.ConnectedStake) / float64(s.TotalStake) }
	for _, p := range m.periods {
		sum.Height = p.Height
		sum.FailedRounds += p.FailedRounds
		sum.Committed += p.Committed
		sum.P50.Duration = max(sum.P50.Duration, p.P50.Duration)
		sum.P99.Duration = max(sum.P99.Duration, p.P99.Duration)

		for name, count := range p.Won {
			won[name] += count
		}
		if p.TotalStake > 0 && (weakest.TotalStake == 0 || share(&p.TestSample) < share(&weakest)) {
			weakest = p.TestSample
		}
	}

	var winners []string
	for _, name := range byCount(won) {
		winners = append(winners, fmt.Sprintf("%s %d", name, won[name]))
	}
	facts := []string{fmt.Sprintf("height %d", sum.Height), "no block"}
	if len(winners) > 0 {
		facts[1] = "won: " + testfault.ListNames(winners)
	}
	if sum.FailedRounds > 0 {
		facts = append(facts, fmt.Sprintf("failed rounds: %d", sum.FailedRounds))
	}

	if weakest.TotalStake > 0 {
		text := fmt.Sprintf("%d of %d stake connected", weakest.ConnectedStake, weakest.TotalStake)
		if !hasQuorum(&weakest) {
			text += ": no quorum"
		}
		facts = append(facts, text)
	}
	if hasLoad {
		load := v1alpha1.TestLoadStatus{Committed: sum.Committed, P50: sum.P50, P99: sum.P99}
		load.P50IsLowerBound = sum.Committed == 0
		load.P99IsLowerBound = sum.Committed == 0
		facts = append(facts, describeLoad(&v1alpha1.TestStepStatus{Load: &load}))
	}
	return facts
}

// addStates groups the nodes by their state.
func (m *moment) addStates(lanes []lane) {
	for i := range lanes {
		l := &lanes[i]
		text := m.stateOf(l)
		if text == "" && !l.isNode {
			continue
		}
		text = cmp.Or(text, "no fault")

		switch k := slices.IndexFunc(m.States, func(s nodeState) bool { return s.Text == text }); {
		case k >= 0:
			m.States[k].names = append(m.States[k].names, l.name)
		case len(m.States) < maxStates:
			m.States = append(m.States, nodeState{names: []string{l.name}, Text: text})
		default:
			m.MoreNodes++
		}
	}
}

// stateOf lists what applied to a node at any time of the moment.
func (m *moment) stateOf(l *lane) string {
	var parts []string
	for _, p := range l.penalties {
		if !p.from.After(m.to) && p.to.After(m.from) {
			parts = append(parts, strings.ToLower(string(p.state)))
		}
	}
	if text := l.bands[m.step].text; text != "" {
		parts = append(parts, text)
	}
	if slices.ContainsFunc(m.periods, func(p period) bool { return slices.Contains(p.Offline, l.name) }) {
		parts = append(parts, "no response")
	}
	return strings.Join(slices.Compact(parts), ", ")
}
